"""Qdrant's Python client, over REST and gRPC, synchronous and asynchronous."""

import asyncio
import math
import warnings

import grpc
import pytest
from qdrant_client import AsyncQdrantClient, QdrantClient, models
from qdrant_client.http.exceptions import UnexpectedResponse

REJECTED = (UnexpectedResponse, grpc.RpcError)
WINES = [
    (1, [1.0, 0.0], {"shop": "north", "year": 2019, "note": "dry red wine", "code": "parseURL"}),
    (2, [0.8, 0.5], {"shop": "north", "year": 2021, "note": "sweet red wine, very red", "code": "HTTPServer"}),
    (3, [0.0, 1.0], {"shop": "south", "year": 2023, "note": "white wine", "offers": [{"t": "red apple"}, {"t": "green pear"}]}),
]


class Blocking:
    """Gives an asynchronous client the interface of the synchronous one."""

    def __init__(self, runner: asyncio.Runner, options: dict):
        self.runner = runner
        self.client = AsyncQdrantClient(**options)

    def __getattr__(self, method: str):
        return lambda *args, **kwargs: self.runner.run(getattr(self.client, method)(*args, **kwargs))


@pytest.fixture(params=["sync", "async"])
def connect(request, protocol):
    clients = []
    with asyncio.Runner() as runner:

        def connect_to(node):
            options = node.options(protocol)
            clients.append(QdrantClient(**options) if request.param == "sync" else Blocking(runner, options))
            return clients[-1]

        yield connect_to
        for client in clients:
            client.close()


@pytest.fixture
def client(connect, nodes, name):
    """A client of the last node, for a collection that was filled through the first."""
    writer = connect(nodes[0])
    writer.create_collection(
        name,
        models.VectorParams(size=2, distance=models.Distance.DOT),
        sparse_vectors_config={"words": models.SparseVectorParams(modifier=models.Modifier.IDF)},
    )
    writer.upsert(name, [models.PointStruct(id=key, vector=vector, payload=payload) for key, vector, payload in WINES])
    return connect(nodes[-1])


def ids(points) -> list:
    return [point.id for point in points]


def where(key: str, match) -> models.Filter:
    return models.Filter(must=[models.FieldCondition(key=key, match=match)])


def test_version_check_prints_no_warning(nodes, protocol):
    with warnings.catch_warnings():
        warnings.simplefilter("error")
        assert QdrantClient(**nodes[0].options(protocol)).info().version.startswith("1.21.")


def test_points_are_written_read_and_deleted(client, name):
    client.set_payload(name, {"sold": True}, points=[1])
    client.delete(name, where("shop", models.MatchValue(value="south")))
    client.create_payload_index(name, "shop", models.PayloadSchemaType.KEYWORD)

    (point,) = client.retrieve(name, [1, 3], with_vectors=True)
    assert (point.vector, point.payload["sold"]) == ([1.0, 0.0], True)
    assert ids(client.query_points(name, [0.0, 1.0]).points) == [2, 1]
    assert client.scroll(name, limit=1)[1] == 2
    assert client.count(name).count == 2
    assert [(hit.value, hit.count) for hit in client.facet(name, "shop").hits] == [("north", 2)]
    assert ids(client.query_points_groups(name, "shop", [1.0, 0.0]).groups[0].hits) == [1, 2]


def test_snapshots_work_with_default_arguments(client, name):
    snapshot = client.create_snapshot(name)

    assert [each.name for each in client.list_snapshots(name)] == [snapshot.name]
    assert client.delete_snapshot(name, snapshot.name)
    assert client.create_snapshot(name, wait=False) is None


def test_text_is_ranked_by_its_index(client, name):
    index = models.TextIndexParams(type="text", scoring=models.TextScoringParams(type="bm25"))
    client.create_payload_index(name, "note", index)
    unnormalized = models.TextQueryInput(query="red", scoring=models.Bm25Scoring(bm25=models.Bm25Params(k=0, b=0)))

    assert ids(client.query_points(name, models.TextQuery(text="RED"), using="note").points) == [2, 1]
    hits = client.query_points(name, models.TextQuery(text=unnormalized), using="note").points
    assert [hit.score for hit in hits] == pytest.approx([math.log(1.6)] * 2)
    assert client.get_collection(name).payload_schema["note"].params.scoring


def test_text_conditions_follow_their_indexes(client, name):
    def matching(key: str, match) -> list:
        return ids(client.scroll(name, where(key, match))[0])

    assert matching("note", models.MatchText(text="RED")) == [1, 2]
    assert matching("note", models.MatchText(text="win")) == []
    assert matching("note", models.MatchSubstring(substring="ite w")) == [3]

    client.create_payload_index(name, "code", models.TextIndexParams(type="text", tokenizer=models.TokenizerType.CODE))
    client.create_payload_index(name, "offers[].t", models.TextIndexParams(type="text", nested="offers"))
    assert matching("code", models.MatchText(text="server")) == [2]
    assert matching("offers[].t", models.MatchText(text="red pear")) == []
    assert matching("offers[].t", models.MatchText(text="green pear")) == [3]
    assert client.get_collection(name).payload_schema["offers[].t"].params.nested == "offers"


def test_fusion_is_weighted_and_reports_its_inputs(client, name):
    prefetch = [models.Prefetch(query=[1.0, 0.0], limit=1), models.Prefetch(query=models.SampleQuery(sample="random"))]
    fusion = models.DbsfQuery(dbsf=models.Dbsf(weights=[3, 1]))

    first, second, _ = client.query_points(name, fusion, prefetch=prefetch, with_prefetch_scores=True).points

    assert (first.id, first.score, second.score) == (1, 2, 0.5)
    assert [entry.score for entry in first.prefetch] == [1, None]
    assert second.prefetch[0] is None


def test_formulas_have_max_min_and_acosh(client, name):
    capped = models.MinExpression(min=["year", 2021])
    formula = models.FormulaQuery(formula=models.MaxExpression(max=[capped, models.AcoshExpression(acosh=2)]))

    hits = client.query_points(name, formula, prefetch=models.Prefetch(query=[1.0, 0.0])).points

    assert [hit.score for hit in hits] == [2021, 2021, 2019]


def test_faulty_query_of_a_batch_fails_alone(client, name):
    requests = [models.QueryRequest(query=9), models.QueryRequest(query=[1.0, 0.0], limit=1), models.QueryRequest(query=[1.0])]

    unknown, good, short = client.query_batch_points(name, requests, on_error=models.BatchErrorMode("fail_query"))

    assert (unknown.error.code, unknown.error.point_id) == ("point_not_found", 9)
    assert (ids(good.points), good.error) == ([1], None)
    assert short.error.code == "bad_request"
    with pytest.raises(REJECTED):
        client.query_batch_points(name, requests)


def test_tenant_filter_can_be_required(client, name):
    client.create_payload_index(name, "shop", models.KeywordIndexParams(type="keyword", is_tenant=True))
    client.update_collection(name, strict_mode_config=models.StrictModeConfig(enabled=True, require_tenant_filter=True))

    with pytest.raises(REJECTED, match="tenant filter"):
        client.query_points(name, [1.0, 0.0])
    assert client.count(name, where("shop", models.MatchValue(value="north"))).count == 2
    assert client.get_collection(name).config.strict_mode_config.require_tenant_filter


def test_hints_are_echoed(connect, nodes, name):
    client = connect(nodes[0])
    client.create_collection(
        name,
        models.VectorParams(size=2, distance=models.Distance.DOT, datatype=models.Datatype.TURBO16),
        hnsw_config=models.HnswConfigDiff(indexing_effort="high"),
        id_tracker=models.IdTrackerParams(memory="cold"),
        rescoring_strategy=models.RescoringStrategy("by_segment"),
    )

    config = client.get_collection(name).config
    assert (config.params.vectors.datatype, config.params.id_tracker.memory) == ("turbo16", "cold")
    assert (config.hnsw_config.ef_construct, config.rescoring_strategy) == (200, "by_segment")
