"""Runs a Grape node on this machine and connects a Qdrant client to it."""

from __future__ import annotations

import importlib
import os
from collections.abc import Mapping
from typing import TYPE_CHECKING, Any

from grapedb._node import GrapeError, Node

if TYPE_CHECKING:
    from grapedb._client import Client

__all__ = ["Client", "GrapeError", "Node", "connect", "start"]


def connect(path: str | os.PathLike[str] | None = None, *, config: Mapping[str, Any] | None = None, **options: Any) -> Client:
    """Returns a ``QdrantClient`` for the database in a directory, and starts its node if none is running.

    Args:
        path: The data directory, which is created if necessary. None is a temporary database.
        config: Sections of the configuration file, such as ``{"limits": {"max-k": 100}}``. The directory remembers them.
        options: Arguments of ``QdrantClient``, such as ``prefer_grpc=True``.

    Raises:
        GrapeError: The node cannot start, or is running with other settings.
    """
    # Importing the client takes about as long as starting the node, so the two overlap.
    node = Node(path, config, while_starting=lambda: importlib.import_module("grapedb._client"))
    try:
        from grapedb._client import Client

        return Client(node, options)
    except BaseException:
        node.close()
        raise


def start(path: str | os.PathLike[str] | None = None, *, config: Mapping[str, Any] | None = None) -> Node:
    """Like :func:`connect`, but returns the node's address and key, for asynchronous clients and frameworks."""
    return Node(path, config)


def __getattr__(name: str) -> Any:
    if name == "Client":
        return importlib.import_module("grapedb._client").Client
    raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
