"""Tests Grape's own methods, and text ids."""

import time
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime, timedelta, timezone
from importlib import metadata
from uuid import NAMESPACE_URL, uuid5

import pytest
from qdrant_client import models
from qdrant_client.http.exceptions import UnexpectedResponse

import grapedb

VECTORS = models.VectorParams(size=2, distance=models.Distance.DOT)
# The oldest client puts a name into its URLs unescaped.
NAME = "films" if metadata.version("qdrant-client").startswith("1.17.") else "@films #1 {x} 100%"


def point(point_id, **payload):
    return models.PointStruct(id=point_id, vector=[1, 2], payload=payload)


def payloads(client, name=NAME):
    return [each.payload for each in client.scroll(name, limit=100)[0]]


@pytest.fixture
def client(grape_client):
    grape_client.create_collection(NAME, VECTORS)
    return grape_client


def test_points_expire(client):
    now = datetime.now(timezone.utc)
    client.upsert(NAME, [point(1, until=now - timedelta(hours=1)), point(2, until=now + timedelta(hours=1))])
    assert client.get_expiry(NAME) is None
    client.set_expiry(NAME, "until")
    assert client.get_expiry(NAME) == "until"
    assert [each.id for each in client.scroll(NAME)[0]] == [2]
    client.set_expiry(NAME, None)
    assert client.get_expiry(NAME) is None


def test_only_one_of_two_writers_of_a_version_succeeds(client):
    assert client.get_point(NAME, "job") is None
    assert [client.compare_and_upsert(NAME, point("job", owner=None), if_version=0) for _ in range(2)] == [True, False]
    version = client.get_point(NAME, "job").version
    assert [client.compare_and_set(NAME, "job", {"owner": name}, if_version=version) for name in ("ann", "bob")] == [True, False]
    assert payloads(client) == [{"id": "job", "owner": "ann"}]


def test_concurrent_increments_are_all_counted(client):
    client.upsert(NAME, [point(1, title="x"), point(2)])
    with ThreadPoolExecutor(4) as threads:
        list(threads.map(lambda _: client.increment(NAME, 1, "views"), range(20)))
    client.increment(NAME, models.Filter(must=[models.HasIdCondition(has_id=[2])]), "views", 0.5)
    client.append(NAME, [1, 2], "tags", ["new"])
    assert payloads(client) == [{"title": "x", "views": 20, "tags": ["new"]}, {"views": 0.5, "tags": ["new"]}]
    with pytest.raises(UnexpectedResponse, match="title"):
        client.increment(NAME, 1, "title")


def test_server_copies_undrops_and_purges(monkeypatch):
    monkeypatch.setenv("GRAPE_API_KEY", "of another server")
    with grapedb.start() as node, grapedb.connect(node.url, headers={"Authorization": f"Bearer {node.api_key}"}, trust_env=False) as client:
        client.create_collection(NAME, VECTORS)
        client.upsert(NAME, [point(1, year=1979), point(2, year=2016)])
        client.copy_collection(NAME, "-old", where="year < 2000")
        client.delete_collection("-old")
        (dropped,) = client.list_dropped_collections()
        assert (dropped.name, dropped.points, dropped.kept_until - dropped.dropped_at) == ("-old", 1, timedelta(days=1))
        client.undrop_collection("-old", new_name="back")
        assert payloads(client, "back") == [{"year": 1979}]

        client.delete_collection("back")
        client.purge("back")
        assert client.list_dropped_collections() == []
        with pytest.raises(grapedb.GrapeError, match="check the spelling"):
            client.purge("bakc")


@pytest.mark.parametrize("prefer_grpc", [False, True])
def test_text_ids_name_the_same_point_in_every_method(prefer_grpc, grape_client):
    with grapedb.connect(grape_client.node.path, prefer_grpc=prefer_grpc) as client:
        client.create_collection(NAME, VECTORS)
        given = point("a")
        client.upsert(NAME, [given, point("7")])
        assert (given.id, given.payload) == ("a", {})
        client.upsert(NAME, models.Batch(ids=["b", 8], vectors=[[1, 0], [0, 1]]))
        client.upload_points(NAME, iter([point("c")]), wait=True)
        client.upload_collection(NAME, [[9, 9], [1, -1]], ids=iter(["d", "007"]), wait=True)
        client.set_payload(NAME, {"seen": True}, ["a"])
        client.delete(NAME, ["b"])
        client.batch_update_points(NAME, [models.DeleteOperation(delete=models.PointIdsList(points=["c"]))])

        (found,) = client.retrieve(NAME, ["a", "b", "c"])
        assert (found.id, found.payload) == (str(uuid5(NAMESPACE_URL, "a")), {"id": "a", "seen": True})
        assert client.query_points(NAME, "a", limit=1).points[0].payload == {"id": "d"}
        assert client.count(NAME, models.Filter(must=[models.HasIdCondition(has_id=["007", 7, "8"])])).count == 3
        with pytest.raises(ValueError, match="rename"):
            client.upsert(NAME, [point("e", id=5)])


def test_texts_and_shard_keys_are_not_taken_for_ids(grape_client):
    grape_client.create_collection(NAME, VECTORS, sharding_method=models.ShardingMethod.CUSTOM)
    for key in ("ann", "bob"):
        grape_client.create_shard_key(NAME, key)
        selector = models.ShardKeyWithFallback(target=key, fallback="ann")
        grape_client.upsert(NAME, [point("a", owner=key)], shard_key_selector=selector)
    assert grape_client.get_point(NAME, "a", shard_key="bob").payload["owner"] == "bob"
    with pytest.raises(ValueError, match="shard_key"):
        grape_client.get_point(NAME, "a")


def test_earlier_time_is_read_copied_and_rewound_to(client):
    client.upsert(NAME, [point("a", n=1), point("b", n=1)])
    last = client.history(NAME).latest
    while (before := client.history(NAME).latest) == last:
        time.sleep(0.1)
    client.delete(NAME, ["a"])

    assert client.history(NAME, since=before).changes[-1].deleted == 1
    assert client.to_arrow(NAME, at=before.astimezone().replace(tzinfo=None)).num_rows == 2
    assert client.rewind(NAME, before, dry_run=True) == (1, 0, 0, 0, None)
    assert client.history(NAME, since=timedelta(hours=1)).changes
    assert client.rewind(NAME, before, where="n = 1").undo_time > before
    assert client.count(NAME).count == 2
    with pytest.raises(grapedb.GrapeError, match="reaches from"):
        client.copy_collection(NAME, "old", at="2 hours ago")
