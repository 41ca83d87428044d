"""Generates a schema, and writes and reads for it. The values are few, so that conditions often match."""

import random
import uuid

WORDS = ["red", "Red", "green", "apple", "app", "pear", "wine", "dry", "parseURL", "http_server", "2024", "é"]
DATES = ["2020-01-01T00:00:00Z", "2022-06-15T12:30:00+02:00", "2024-02-29", "2024-02-29T00:00:00.5Z"]
IDS = [*range(36), *(str(uuid.UUID(int=(2**128 - 1) // n, version=4)) for n in range(1, 5))]
ALL = len(IDS) * 4
FIELDS = {
    "tag": "keyword",
    "n": "integer",
    "x": "float",
    "flag": "bool",
    "day": "datetime",
    "at": "geo",
    "text": "text",
    "info.tag": "keyword",
    "parts[].n": "integer",
    "parts[].text": "text",
}


class Generator:
    def __init__(self, seed: int, is_recent: bool = True):
        """`is_recent` permits what Qdrant added or changed after release 1.19."""
        self.random = random.Random(seed)
        self.is_recent = is_recent
        distances = ["Cosine", "Dot", "Euclid", "Manhattan"]
        self.schema = {
            "vectors": {
                "dense": {"size": self.random.randint(2, 5), "distance": self.pick(distances)},
                "multi": {"size": 2, "distance": self.pick(distances[:2]), "multivector_config": {"comparator": "max_sim"}},
            },
            "sparse_vectors": {"sparse": {"modifier": "idf"} if self.chance(0.5) else {}},
        }
        self.indexes = {field: self.index(field, kind) for field, kind in FIELDS.items() if self.chance(0.6)}

    def pick(self, choices):
        return self.random.choice(list(choices))

    def recent(self, *choices) -> list:
        return list(choices) if self.is_recent else []

    def chance(self, probability: float) -> bool:
        return self.random.random() < probability

    def some(self, low: int, high: int, make) -> list:
        return [make() for _ in range(self.random.randint(low, high))]

    def index(self, field: str, kind: str) -> dict:
        index = {"type": kind}
        if kind == "text":
            tokenizer = self.pick(["word", "whitespace", "prefix", *self.recent("code")])
            index |= {"tokenizer": tokenizer, "lowercase": self.chance(0.7), "phrase_matching": True}
            index |= {"scoring": True} if self.is_recent else {}
        return index | {"nested": "parts"} if self.is_recent and field.startswith("parts") and self.chance(0.5) else index

    # Data

    def scalar(self, kind: str):
        match kind:
            case "keyword":
                return self.pick(WORDS[:6])
            case "integer":
                return self.random.randint(-2, 4)
            case "float":
                return self.random.randint(-2, 4) + 0.25  # Differences: "Numbers"
            case "bool":
                return self.chance(0.5)
            case "datetime":
                return self.pick(DATES)
            case "geo":
                return {"lat": self.random.uniform(-20, 20), "lon": self.random.uniform(-20, 20)}
        return self.words(1, 5)

    def words(self, low: int, high: int) -> str:
        return self.pick([" ", " ", ", "]).join(self.some(low, high, lambda: self.pick(WORDS)))

    def value(self, kind: str):
        def element():
            if self.chance(0.85):
                return self.scalar(kind)
            return self.pick([None, None, "other", 7, True, {"k": 1}])

        if self.chance(0.7):
            return element()
        # In 1.19, a null within an array does not make a field null.
        return [each for each in self.some(0, 3, element) if self.is_recent or each is not None]

    def members(self, *names: str) -> dict:
        return {name: self.value(FIELDS[name]) for name in names if self.chance(0.75)}

    def payload(self) -> dict:
        payload = self.members("tag", "n", "x", "flag", "day", "at", "text")
        if self.chance(0.6):
            payload["info"] = self.members("tag", "n")
        if self.chance(0.6):
            payload["parts"] = self.some(0, 3, lambda: self.members("n", "text"))
        return payload

    def vector(self, name: str):
        def components(count: int) -> list[float]:
            return [self.random.uniform(-1, 1) for _ in range(count)]

        if name == "sparse":
            indices = sorted(self.random.sample(range(8), self.random.randint(1, 3)))
            return {"indices": indices, "values": components(len(indices))}
        size = self.schema["vectors"][name]["size"]
        return components(size) if name == "dense" else self.some(1, 3, lambda: components(size))

    def vectors(self) -> dict:
        return {name: self.vector(name) for name in ("dense", "multi", "sparse") if self.chance(0.8)}

    def points(self, count: int) -> list[dict]:
        return [{"id": self.pick(IDS), "vector": self.vectors(), "payload": self.payload()} for _ in range(count)]

    # Filters

    def filter(self, depth: int = 0, fields: dict = FIELDS) -> dict:
        def conditions() -> list:
            return self.some(1, 2, lambda: self.condition(depth, fields))

        names = self.random.sample(["must", "should", "must_not", "min_should"], self.pick([1, 1, 1, 2]))
        return {
            name: {"conditions": conditions() + conditions(), "min_count": 2} if name == "min_should" else conditions() for name in names
        }

    def condition(self, depth: int, fields: dict) -> dict:
        key = self.pick(fields)
        is_outermost = fields is FIELDS
        match self.random.randrange(14):
            case 0 if depth < 2:
                return self.filter(depth + 1, fields)
            case 1 if is_outermost:
                return {"nested": {"key": "parts", "filter": self.filter(2, {"n": "integer", "text": "text"})}}
            case 2 if is_outermost:
                return self.pick([{"has_id": self.random.sample(IDS, 9)}, {"has_vector": self.pick(["dense", "sparse"])}])
            case 3 | 4 if is_outermost:  # Differences: "Indexes within `nested`"
                return {self.pick(["is_empty", "is_null"]): {"key": key}}
            case 5 if "[]" not in key and is_outermost:  # Differences: "Tests of arrays of objects"
                return {"key": key, self.pick(["is_empty", "is_null"]): self.chance(0.7)}
            case 6:
                return {"key": key, "values_count": {self.pick(["gt", "gte", "lt", "lte"]): self.random.randint(0, 2)}}
        # In 1.19, a text condition without an index matches substrings.
        if fields[key] == "text" and not self.is_recent and (key if is_outermost else f"parts[].{key}") not in self.indexes:
            return self.condition(depth, fields)
        test = self.test(fields[key])
        # Differences: "Indexes within `nested`", and Differences: "Tests of arrays of objects"
        while not is_outermost and test.get("match", {}).keys() & {"except", "text"}:
            test = self.test(fields[key])
        return {"key": key} | test

    def test(self, kind: str) -> dict:
        operand = self.scalar(kind)
        bounds = {self.pick(["gt", "gte", "lt", "lte"]): operand}
        listed = {self.pick(["any", "except"]): [operand, self.scalar(kind)]}
        match kind:
            case "keyword":
                return {"match": self.pick([{"value": operand}, listed, *self.recent({"substring": operand[1:]}), {"prefix": operand[:2]}])}
            case "integer":
                return self.pick([{"match": {"value": operand}}, {"match": listed}, {"range": bounds}])
            case "bool":
                return {"values_count": {"gt": 1}}  # Edge's binding would match a boolean as an integer.
            case "geo":
                box = {"top_left": operand, "bottom_right": {"lat": -25, "lon": 25}}
                return self.pick([{"geo_radius": {"center": operand, "radius": 1_500_000}}, {"geo_bounding_box": box}])
            case "text":
                return {"match": {self.pick(["text", "text_any", "phrase", *self.recent("substring")]): self.words(1, 2)}}
        return {"range": bounds}

    # Requests

    def write(self, existing: list) -> dict:
        listed = self.random.sample(existing, min(3, len(existing)))  # Differences: "Failed writes"
        selector = {"points": listed} if listed and self.chance(0.4) else {"filter": self.filter()}
        condition = {"update_filter": self.filter()} if self.chance(0.3) else {}
        mode = self.pick(["upsert", "upsert", "insert_only", "update_only"])
        key = {"key": self.pick(["info", "parts[]", "parts[0]", "extra.inner"])} if self.chance(0.4) else {}
        changed = [{"id": each, "vector": {"dense": self.vector("dense")}} for each in listed]
        paths = self.random.sample([*FIELDS, "info", "parts"], 2)
        return self.pick(
            [
                *[{"upsert": {"points": self.points(12), "update_mode": mode} | condition}] * 3,
                {"update_vectors": {"points": changed} | condition} if listed else {"delete": selector},
                {"delete": selector},
                {"set_payload": selector | {"payload": {"n": self.value("integer")} | self.members("tag")} | key},
                {"overwrite_payload": selector | {"payload": self.payload()}},
                {"delete_payload": selector | {"keys": paths}},
                {"clear_payload": selector},
                {"delete_vectors": selector | {"vector": [self.pick(["dense", "multi", "sparse"])]}},
            ]
        )

    def indexed(self, *kinds: str) -> list[str]:
        return [field for field, index in self.indexes.items() if index["type"] in kinds]

    def read(self) -> tuple[str, dict]:
        where = {"filter": self.filter()} if self.chance(0.7) else {}
        paths = self.random.sample([*FIELDS, "tag[]", "info", "n.x"], 2)
        page = where | {"with_payload": self.pick([True, {"include": paths}, {"exclude": paths}])}
        match self.random.randrange(10):
            case 0:
                return "count", where
            case 1 if self.indexed("keyword", "integer", "bool"):
                return "facet", where | {"key": self.pick(self.indexed("keyword", "integer", "bool")), "limit": ALL, "exact": True}
            case 2 | 3 | 4:
                return "scroll", page | {"limit": self.pick([5, ALL]), "offset": self.pick([0, 0, *IDS[-6:]])}
        ranking = self.ranking()
        is_paged = self.chance(0.5) and "order_by" not in ranking["query"]  # Differences: "Pages of `order_by`"
        return "query", page | ranking | ({"limit": 4, "offset": self.random.randint(0, 3)} if is_paged else {"limit": ALL})

    def ranking(self) -> dict:
        match self.random.randrange(8):
            case 0 if self.is_recent and self.indexed("text"):
                return {"query": {"text": self.words(1, 3)}, "using": self.pick(self.indexed("text"))}
            case 1 if self.indexed("integer", "float", "datetime"):
                key = self.pick(self.indexed("integer", "float", "datetime"))
                return {"query": {"order_by": {"key": key, "direction": self.pick(["asc", "desc"])}}}
            case 2:
                return {"query": {"rrf": {"k": self.pick([2, 60]), "weights": [1, self.pick([1, 0.5])]}}} | self.prefetches()
            case 3 if self.schema["vectors"]["dense"]["distance"] in ("Cosine", "Dot"):  # Differences: "DBSF"
                return {"query": {"fusion": "dbsf"}} | self.prefetches()
            case 4:
                return {"query": {"formula": self.term(0), "defaults": {"absent": 1.5}}} | self.prefetches()
            case 5:
                return self.by_examples()
        return self.nearest() | self.pick([{}, {}, {"score_threshold": 0.4}, self.prefetches()])

    def nearest(self) -> dict:
        using = self.pick(["dense", "dense", "multi", "sparse"])
        return {"query": {"nearest": self.vector(using)}, "using": using}

    def prefetches(self) -> dict:
        # Differences: "Filters of prefetches"
        filters = [{"filter": {"must": [self.filter()]}} if self.chance(0.4) else {} for _ in range(2)]
        return {"prefetch": [self.nearest() | {"limit": self.random.randint(2, 12)} | where for where in filters]}

    def by_examples(self) -> dict:
        """Has no threshold; Differences: "Thresholds of recommendations"."""

        def examples(low: int) -> list:
            return self.some(low, 2, lambda: self.vector("dense"))

        context = [{"positive": positive, "negative": self.vector("dense")} for positive in examples(1)]
        recommend = {"positive": examples(1), "negative": examples(0), "strategy": self.pick(["best_score", "sum_scores"])}
        discover = {"target": self.vector("dense"), "context": context}
        return {"query": self.pick([{"recommend": recommend}, {"discover": discover}, {"context": context}]), "using": "dense"}

    def term(self, depth: int):
        if depth == 2 or self.chance(0.2):
            return self.pick(["$score[0]", "$score[1]", "absent", 0.5, {"must": [self.condition(2, FIELDS)]}])
        operands = self.some(1, 3, lambda: self.term(depth + 1))
        combined = {self.pick(["sum", "mult", *self.recent("max", "min")]): operands}
        return self.pick([combined, combined, {"neg": combined}, *self.recent({"acosh": {"sum": [1.5, {"abs": combined}]}})])
