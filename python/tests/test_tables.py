"""Tests loading and reading DataFrames and Arrow tables."""

import subprocess
import sys
from datetime import datetime

import numpy as np
import pandas as pd
import polars as pl
import pyarrow as pa
import pytest
from qdrant_client import models

import grapedb

ROWS = {"id": ["doc-1", "7"], "embedding": [[1.0, 0.0], [0.0, 1.0]], "year": [1979, None], "seen": [datetime(2026, 3, 4), None]}


def stored(client, name):
    return [point.model_dump() for point in client.scroll(name, with_vectors=True)[0]]


@pytest.mark.parametrize("table", [pd.DataFrame(ROWS).astype({"year": "Int64"}).set_index("id"), pl.DataFrame(ROWS), pa.table(ROWS)])
def test_every_kind_of_table_gives_the_same_points(table, grape_client):
    assert grape_client.load_table("films", table, create=True) == (2, 0, 0)
    points = grape_client.retrieve("films", ["doc-1", 7], with_vectors=True)
    assert [(point.vector, point.payload) for point in points] == [
        ([1, 0], {"id": "doc-1", "year": 1979, "seen": "2026-03-04T00:00:00"}),
        ([0, 1], {"year": None, "seen": None}),
    ]


def test_filter_is_read_as_columns(grape_client):
    grape_client.load_table("films", pa.table(ROWS), create=True)
    frame = grape_client.to_pandas("films", models.Filter(must=[models.HasIdCondition(has_id=["doc-1"])]), fields=["year"])
    assert frame.drop(columns="vector").to_dict("records") == [{"id": "doc-1", "year": 1979}]
    assert np.stack(frame["vector"]).tolist() == [[1, 0]]
    assert grape_client.to_polars("films").schema["vector"] == pl.Array(pl.Float32, 2)
    assert grape_client.to_arrow("films", "year > 3000", with_vectors=False).to_pydict() == {"id": []}


@pytest.mark.parametrize("read", ["to_pandas", "to_arrow"])
def test_awkward_payloads_survive_a_round_trip(read, grape_client):
    for name in ("source", "target"):
        vectors = dict.fromkeys(["", "text"], models.VectorParams(size=2, distance="Dot"))
        grape_client.create_collection(name, vectors, sparse_vectors_config={"words": models.SparseVectorParams()})
    payloads = [
        {"id": "other", "text": "a", "mixed": "1", "tags": ["xy"], "meta": {"a": 1}, "big": 2**62 + 1, "flag": True, "payload": 1},
        {"id": 5, "text": "b", "mixed": 1, "tags": "xy", "meta": {"b": {}}, "big": None, "flag": 1, "payload": 2},
    ]
    vector = {"": [3, 4], "text": [1, 2], "words": models.SparseVector(indices=[3], values=[0.5])}
    grape_client.upsert("source", [models.PointStruct(id=2**63 + n, vector=vector, payload=each) for n, each in enumerate(payloads)])

    grape_client.load_table("target", getattr(grape_client, read)("source"))
    assert repr(stored(grape_client, "target")).count("True") == 1
    assert stored(grape_client, "target") == stored(grape_client, "source")


def test_changed_table_replaces_and_deletes_under_its_shard_key(grape_client):
    frame = pd.DataFrame({"id": [1, 2], "text": ["red grapes", "green grapes"]})
    options = {"text_column": "text", "model": "bm25", "create": True, "delete_missing": True}
    grape_client.load_table("notes", frame, shard_key="7", **options)
    grape_client.load_table("notes", frame, shard_key=7, **options)
    assert grape_client.load_table("notes", frame[:1], shard_key="7", **options) == (0, 1, 1)
    rows = grape_client.to_pandas("notes", with_vectors=False)
    assert set(zip(rows["id"], rows["shard_key"], strict=True)) == {(1, "7"), (1, 7), (2, 7)}


def test_invalid_rows_are_named_and_the_others_are_loaded(grape_client):
    frame = pd.DataFrame({"id": [1, 2, 3], "vector": [np.ones(2), np.array([np.nan, 1]), np.ones(2)]})
    with pytest.raises(grapedb.RejectedRows, match="loaded 2 rows.*row 1") as rejection:
        grape_client.load_table("points", frame, create=True)
    assert list(rejection.value.reasons) == [1]
    assert grape_client.count("points").count == 2


def test_ambiguity_names_the_argument_that_settles_it(grape_client):
    with pytest.raises(grapedb.GrapeError, match="the table.* vector_column"):
        grape_client.load_table("points", pa.table({"a": [[1, 2]], "b": [[3, 4]]}), create=True)
    with pytest.raises(TypeError, match="DataFrame"):
        grape_client.load_table("points", ROWS)


def test_only_tables_need_arrow(grape_node):
    script = "import sys, grapedb; sys.modules['pyarrow'] = None; c = grapedb.connect(sys.argv[1]); print(c.info().title); c.to_arrow('x')"
    result = subprocess.run([sys.executable, "-c", script, grape_node.path], capture_output=True, text=True, check=False)
    assert result.stdout
    assert "pip install 'pyarrow" in result.stderr
