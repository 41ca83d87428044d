"""Fixtures for a running cluster. GRAPE_URLS and GRAPE_GRPC_PORTS list the node to write to, and then the one to read from."""

import os
import uuid
from collections.abc import Iterator
from dataclasses import dataclass

import pytest
from qdrant_client import QdrantClient


@dataclass(frozen=True)
class Node:
    url: str
    grpc_port: int

    def options(self, protocol: str) -> dict:
        """Returns the arguments that connect a client over "rest" or "grpc"."""
        return {"url": self.url, "grpc_port": self.grpc_port, "prefer_grpc": protocol == "grpc", "timeout": 120}


@pytest.fixture(scope="session")
def nodes() -> list[Node]:
    urls, ports = os.environ["GRAPE_URLS"].split(","), os.environ["GRAPE_GRPC_PORTS"].split(",")
    return [Node(url, int(port)) for url, port in zip(urls, ports, strict=True)]


@pytest.fixture(params=["rest", "grpc"])
def protocol(request) -> str:
    return request.param


@pytest.fixture
def name(nodes) -> Iterator[str]:
    """An unused collection name. The collection is dropped afterwards."""
    unused = f"python-{uuid.uuid4()}"
    yield unused
    QdrantClient(**nodes[0].options("rest")).delete_collection(unused)
