"""Two ways to run requests on one collection: over REST, and in Qdrant Edge."""

import shutil
import tempfile

import httpx
import qdrant_edge as edge


class Rejected(Exception):
    """The engine refused a request as invalid."""


class RestEngine:
    """A collection of Grape, or of a Qdrant server."""

    def __init__(self, url: str, name: str):
        self.http = httpx.Client(base_url=f"{url}/collections", timeout=120)
        self.name = name

    def send(self, method: str, path: str, body: dict | None = None):
        response = self.http.request(method, f"/{self.name}{path}", json=body, params={"wait": "true"})
        if response.status_code in (400, 404, 422):
            raise Rejected(response.text)
        return response.raise_for_status().json()["result"]

    def create(self, schema: dict):
        self.send("PUT", "", schema)

    def drop(self):
        self.send("DELETE", "")

    def create_index(self, field: str, schema: dict):
        self.send("PUT", "/index", {"field_name": field, "field_schema": schema})

    def write(self, operation: dict):
        self.send("POST", "/points/batch", {"operations": [operation]})

    def read(self, kind: str, body: dict):
        result = self.send("POST", "/facet" if kind == "facet" else f"/points/{kind}", body)
        return result[{"count": "count", "facet": "hits"}.get(kind, "points")]


class EdgeEngine:
    """A shard of Qdrant's own engine, in this process."""

    def create(self, schema: dict):
        self.directory = tempfile.mkdtemp()
        dense = {name: dense_params(params) for name, params in schema["vectors"].items()}
        sparse = {
            name: edge.EdgeSparseVectorParams(modifier=edge.Modifier.Idf if params.get("modifier") else None)
            for name, params in schema["sparse_vectors"].items()
        }
        self.shard = edge.EdgeShard.create(self.directory, edge.EdgeConfig(dense, sparse, wal_enabled=False))

    def drop(self):
        self.shard.close()
        shutil.rmtree(self.directory)

    def create_index(self, field: str, schema: dict):
        self.shard.update(edge.UpdateOperation.create_field_index(field, index_params(schema)))

    def write(self, operation: dict):
        self.call(self.shard.update, update(*only(operation)))

    def read(self, kind: str, body: dict):
        where = optional(to_filter, body.get("filter"))
        if kind == "count":
            return self.call(self.shard.count, edge.CountRequest(True, where))
        if kind == "facet":
            hits = self.call(self.shard.facet, edge.FacetRequest(body["key"], body["limit"], True, where)).hits
            return [{"value": hit.value, "count": hit.count} for hit in hits]
        selectors = {"with_payload": payload_selector(body["with_payload"]), "with_vector": body.get("with_vector", False)}
        if kind == "scroll":
            request = edge.ScrollRequest(body.get("offset"), body["limit"], where, **selectors)
            return [from_point(point) for point in self.call(self.shard.scroll, request)[0]]
        request = edge.QueryRequest(offset=body.get("offset", 0), **stage(body), **selectors)
        return [from_point(hit) | {"score": hit.score} for hit in self.call(self.shard.query, request)]

    @staticmethod
    def call(method, request):
        try:
            return method(request)
        except Exception as error:  # Edge has no exception types of its own.
            raise Rejected(str(error)) from error


def only(tagged: dict) -> tuple:
    (item,) = tagged.items()
    return item


def optional(convert, value):
    return None if value is None else convert(value)


def camel(name: str) -> str:
    return name.title().replace("_", "")


def dense_params(params: dict):
    multi = edge.MultiVectorConfig(edge.MultiVectorComparator.MaxSim) if "multivector_config" in params else None
    return edge.EdgeVectorParams(params["size"], getattr(edge.Distance, params["distance"]), multivector_config=multi)


def index_params(schema: dict):
    options = {name: value for name, value in schema.items() if name != "type"}
    if "tokenizer" in options:
        options["tokenizer"] = getattr(edge.TokenizerType, camel(options["tokenizer"]))
    if "scoring" in options:
        options["scoring"] = edge.TextScoringParams(edge.TextScoringType.Bm25)
    return getattr(edge, camel(schema["type"]) + "IndexParams")(**options)


def vector(value):
    return edge.SparseVector(**value) if isinstance(value, dict) else value


def vectors(point: dict) -> dict:
    return {name: vector(value) for name, value in point["vector"].items()}


def from_point(point) -> dict:
    named = {
        name: {"indices": value.indices, "values": value.values} if isinstance(value, edge.SparseVector) else value
        for name, value in (point.vector or {}).items()
    }
    point_id = point.id if isinstance(point.id, int) else str(point.id)
    return {"id": point_id, "payload": point.payload, "vector": named, "order_value": point.order_value}


def payload_selector(selector):
    if isinstance(selector, bool):
        return selector
    mode, paths = only(selector)
    return getattr(edge.PayloadSelector, camel(mode))(paths)


def update(kind: str, body: dict):
    operations = edge.UpdateOperation
    condition = optional(to_filter, body.get("update_filter"))
    if kind == "upsert":
        points = [edge.Point(point["id"], vectors(point), point["payload"]) for point in body["points"]]
        return operations.upsert_points(points, condition, getattr(edge.UpdateMode, camel(body.get("update_mode", "upsert"))))
    if kind == "update_vectors":
        return operations.update_vectors([edge.PointVectors(point["id"], vectors(point)) for point in body["points"]], condition)
    method = "delete_points" if kind == "delete" else kind
    arguments = [body[member] for member in ("payload", "key", "keys", "vector") if member in body]
    if "filter" in body:
        return getattr(operations, method + "_by_filter")(to_filter(body["filter"]), *arguments)
    return getattr(operations, method)(body["points"], *arguments)


def to_filter(clauses: dict):
    def convert(name: str, value):
        if name == "min_should":
            return edge.MinShould([condition(each) for each in value["conditions"]], value["min_count"])
        return [condition(each) for each in value]

    return edge.Filter(**{name: convert(name, value) for name, value in clauses.items()})


def condition(tree: dict):
    match tree:
        case {"key": key, **tests}:
            name, test = only(tests)
            return edge.FieldCondition(key, **{name: field_test(name, test)})
        case {"is_empty": {"key": key}}:
            return edge.IsEmptyCondition(key)
        case {"is_null": {"key": key}}:
            return edge.IsNullCondition(key)
        case {"has_id": ids}:
            return edge.HasIdCondition(set(ids))
        case {"has_vector": name}:
            return edge.HasVectorCondition(name)
        case {"nested": {"key": key, "filter": inner}}:
            return edge.NestedCondition(key, to_filter(inner))
    return to_filter(tree)


def field_test(name: str, test):
    match name:
        case "match":
            kind, operand = only(test)
            return getattr(edge, "Match" + camel(kind))(operand)
        case "range":
            return (edge.RangeDateTime if any(isinstance(bound, str) for bound in test.values()) else edge.RangeFloat)(**test)
        case "values_count":
            return edge.ValuesCount(**test)
        case "geo_radius":
            return edge.GeoRadius(edge.GeoPoint(**test["center"]), test["radius"])
        case "geo_bounding_box":
            return edge.GeoBoundingBox(edge.GeoPoint(**test["top_left"]), edge.GeoPoint(**test["bottom_right"]))
    return test


def stage(body: dict) -> dict:
    return {
        "limit": body["limit"],
        "query": query(body["query"], body.get("using")),
        "prefetches": [edge.Prefetch(**stage(inner)) for inner in body.get("prefetch", [])],
        "filter": optional(to_filter, body.get("filter")),
        "score_threshold": body.get("score_threshold"),
    }


def query(tree: dict, using: str | None):
    def pairs(context: list) -> list:
        return [edge.ContextPair(vector(pair["positive"]), vector(pair["negative"])) for pair in context]

    match tree:
        case {"nearest": target}:
            return edge.Query.Nearest(vector(target), using)
        case {"recommend": {"positive": positive, "negative": negative, "strategy": strategy}}:
            examples = edge.RecommendQuery([vector(each) for each in positive], [vector(each) for each in negative])
            return getattr(edge.Query, "Recommend" + camel(strategy))(examples, using)
        case {"discover": {"target": target, "context": context}}:
            return edge.Query.Discover(edge.DiscoverQuery(vector(target), pairs(context)), using)
        case {"context": context}:
            return edge.Query.Context(edge.ContextQuery(pairs(context)), using)
        case {"text": words}:
            return edge.TextQuery(using, words)
        case {"order_by": {"key": key, "direction": direction}}:
            return edge.OrderBy(key, getattr(edge.Direction, camel(direction)))
        case {"rrf": options}:
            return edge.Fusion.Rrf(**options)
        case {"fusion": "dbsf"}:
            return edge.Fusion.Dbsf()
    return edge.Formula(expression(tree["formula"]), tree["defaults"])


def expression(term):
    if not isinstance(term, dict):
        return edge.Expression.Variable(term) if isinstance(term, str) else edge.Expression.Constant(term)
    operator, operand = only(term)
    if operator == "must":
        return edge.Expression.Condition(to_filter(term))
    build = getattr(edge.Expression, camel(operator))
    return build([expression(each) for each in operand] if isinstance(operand, list) else expression(operand))
