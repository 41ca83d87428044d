"""Runs random schemas, writes and reads on Grape and on Qdrant, and compares the answers.

The reference is Qdrant Edge, or the server at QDRANT_URL. GRAPE_SEEDS, such as 100:600, selects the seeds.
"""

import functools
import json
import math
import os
import re
from pathlib import Path

import httpx
import pytest

from differential.engines import EdgeEngine, Rejected, RestEngine
from differential.generator import ALL, Generator

SEEDS = range(*map(int, os.environ.get("GRAPE_SEEDS", "0:25").split(":")))
QDRANT_URL = os.environ.get("QDRANT_URL")
EVERYTHING = {"limit": ALL, "with_payload": True, "with_vector": True}


@functools.cache
def is_reference_recent() -> bool:
    """Returns whether the reference is later than release 1.19."""
    return not QDRANT_URL or [int(part) for part in httpx.get(QDRANT_URL).json()["version"].split(".")[:2]] > [1, 19]


class Comparison:
    """One seed. A comment that says Differences and names a row of the reference marks each allowance, here and in the generator."""

    def __init__(self, seed: int, grape, name: str):
        self.generator = Generator(seed, is_reference_recent())
        self.grape = grape
        self.qdrant = RestEngine(QDRANT_URL, f"{name}-reference") if QDRANT_URL else EdgeEngine()

    def run(self):
        for engine in (self.grape, self.qdrant):
            self.create(engine)
        try:
            stored = self.write({"upsert": {"points": self.generator.points(60)}})
            for _ in range(6):
                for _ in range(25):
                    self.compare(*self.generator.read(), stored)
                stored = self.write(self.generator.write([point["id"] for point in stored]))
        finally:
            self.grape.drop()
            self.qdrant.drop()

    def create(self, engine):
        engine.create(self.generator.schema)
        for field, index in self.generator.indexes.items():
            engine.create_index(field, index)

    def write(self, operation: dict) -> list[dict]:
        """Writes to both engines, and returns the points that they then agree on."""
        before = self.qdrant.read("scroll", EVERYTHING)
        try:
            self.grape.write(operation)
        except Rejected as error:
            if "would select" in str(error):  # Differences: "Malformed writes"
                return before
            raise AssertionError(f"{operation} was rejected: {error}") from error
        self.qdrant.write(operation)
        stored = self.compare("scroll", EVERYTHING, before, operation)
        # Differences: "Indexes after writes", and Differences: "Deleted points in IDF"
        self.qdrant.drop()
        self.create(self.qdrant)
        if stored:
            points = [{"id": point["id"], "vector": point["vector"], "payload": point["payload"] or {}} for point in stored]
            self.qdrant.write({"upsert": {"points": points}})
        return stored

    def compare(self, kind: str, body: dict, stored: list[dict], write: dict | None = None):
        expected, actual = attempt(self.qdrant, kind, body), attempt(self.grape, kind, body)
        difference = find_difference(comparable(kind, body, expected), comparable(kind, body, actual), "")
        if difference:
            involved = [point for point in stored if f"/{point['id']}/" in difference + "/"]
            details = {"indexes": self.generator.indexes, kind: write or body, "points": [point["payload"] for point in involved]}
            raise AssertionError(f"{difference}\n{json.dumps(details, ensure_ascii=False)}")
        return expected


def attempt(engine, kind: str, body: dict):
    try:
        return engine.read(kind, body)
    except Rejected as error:
        return error


def comparable(kind: str, body: dict, result):
    """Removes what the engines may do differently, which is the order of equal scores; Differences: "Ties"."""
    if isinstance(result, Rejected) or kind == "count":
        return result
    if kind == "facet":
        return {json.dumps(hit["value"]): hit["count"] for hit in result if hit["count"]}
    is_ordered = "order_by" in body.get("query", {})
    if is_ordered and QDRANT_URL:  # Differences: "Repeated points in `order_by`"
        ids = [point["id"] for point in result]
        result = [point for i, point in enumerate(result) if point["id"] not in ids[:i]]
    rank = "id" if kind == "scroll" else "order_value" if is_ordered else "score"
    ranks = [point[rank] for point in result]
    if kind == "query" and body["limit"] < ALL:
        return {"ranks": ranks}
    points = {
        str(point["id"]): {"payload": point.get("payload") or {}, "vector": point.get("vector") or {}, rank: point[rank]}
        for point in result
    }
    return {"points": points, "ranks": ranks}


def find_difference(expected, actual, path: str) -> str | None:
    if isinstance(expected, dict) and isinstance(actual, dict):
        keys = sorted(expected.keys() | actual.keys())
        parts = [(expected.get(key, "(absent)"), actual.get(key, "(absent)"), f"{path}/{key}") for key in keys]
    elif isinstance(expected, list) and isinstance(actual, list) and len(expected) == len(actual):
        parts = [(left, right, f"{path}[{i}]") for i, (left, right) in enumerate(zip(expected, actual, strict=True))]
    else:
        return None if is_same(expected, actual) else f"{path}/: Qdrant has {expected!r:.200}, but Grape has {actual!r:.200}"
    return next(filter(None, (find_difference(*part) for part in parts)), None)


def is_same(expected, actual) -> bool:
    if type(expected) is not type(actual):
        return False
    if isinstance(expected, float):
        return math.isclose(expected, actual, rel_tol=1e-3, abs_tol=1e-4)
    return isinstance(expected, Rejected) or expected == actual


@pytest.mark.parametrize("seed", SEEDS)
def test_grape_answers_like_qdrant(nodes, name, seed):
    Comparison(seed, RestEngine(nodes[-1].url, name), name).run()


@pytest.mark.parametrize(
    ("correct", "defective"),
    [('"gt"', '"gte"'), ('"phrase"', '"text"'), ('"insert_only"', '"upsert"'), ('"max"', '"min"'), (', "nested": "parts"', "")],
)
def test_an_injected_defect_is_found(nodes, name, correct, defective):
    if correct in ('"max"', ', "nested": "parts"') and not is_reference_recent():
        pytest.skip("the reference lacks the feature")

    class Defective(RestEngine):
        def send(self, method, path, body=None):
            return super().send(method, path, json.loads(json.dumps(body).replace(correct, defective)))

    with pytest.raises(AssertionError, match="but Grape has"):
        for seed in range(25):
            Comparison(seed, Defective(nodes[-1].url, name), name).run()


def test_every_permitted_difference_has_its_row_in_the_reference():
    here = Path(__file__)
    reference = (here.parents[5] / "docs/reference/qdrant-api.md").read_text()
    subjects = {re.sub(r"\[(.*)]\(.*\)", r"\1", row) for row in re.findall(r"^\| (.*?) \|", reference, re.MULTILINE)}
    sources = here.read_text() + (here.parent / "differential/generator.py").read_text()
    permitted = set(re.findall(r'Differences: "(\w[^"]*)"', sources))

    assert permitted and permitted <= subjects
