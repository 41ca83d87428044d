"""Runs a Grape node on this machine and connects a Qdrant client to it."""

from __future__ import annotations

import importlib
import os
import re
from collections.abc import Mapping
from typing import TYPE_CHECKING, Any

from grapedb._node import GrapeError, Node, RejectedRows

if TYPE_CHECKING:
    from grapedb._client import Client, RemoteClient
    from grapedb._features import Changes, DroppedCollection, GrapeClient, History, LoadResult, RewindResult

__all__ = [
    "Changes",
    "Client",
    "DroppedCollection",
    "GrapeClient",
    "GrapeError",
    "History",
    "LoadResult",
    "Node",
    "RejectedRows",
    "RemoteClient",
    "RewindResult",
    "connect",
    "start",
]


def connect(
    path: str | os.PathLike[str] | None = None, *, config: Mapping[str, Any] | None = None, **options: Any
) -> Client | RemoteClient:
    """Returns a :class:`GrapeClient` for a server, or for the database in a directory, whose node it starts if none is running.

    Args:
        path: The data directory, which is created if necessary, or a server's ``http://`` or ``https://`` URL.
            None and ``":memory:"`` are a temporary database.
        config: Sections of the configuration file, such as ``{"limits": {"max-k": 100}}``. The directory remembers them.
        options: Arguments of ``QdrantClient``, such as ``prefer_grpc=True``.

    Raises:
        GrapeError: The node cannot start, or is running with other settings.
    """
    if path is None:
        path = options.pop("location", None)
    is_url = isinstance(path, str) and re.match("https?://", path, re.IGNORECASE) is not None
    names_server = bool(options.get("url") or options.get("host"))
    if is_url or names_server:
        if config is not None or (names_server and path is not None):
            raise GrapeError("give one address of a server, and omit the directory and config, which apply only to a local node")
        from grapedb._client import RemoteClient

        return RemoteClient({**options, "url": path} if is_url else options)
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
    if name in ("Client", "RemoteClient"):
        return getattr(importlib.import_module("grapedb._client"), name)
    if name in ("Changes", "DroppedCollection", "GrapeClient", "History", "LoadResult", "RewindResult"):
        return getattr(importlib.import_module("grapedb._features"), name)
    raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
