"""A Qdrant client that follows its node across restarts and forks."""

from __future__ import annotations

import os
from typing import Any

from qdrant_client import QdrantClient

from grapedb._features import GrapeClient
from grapedb._node import Node


class Client(GrapeClient):
    """A ``QdrantClient`` that keeps its :attr:`node` running until it is closed. Thread-safe.

    If the node has crashed, the next call restarts it. A call that is in progress during a crash fails as it would with
    any server, and its write may or may not have been applied.
    """

    def __init__(self, node: Node, options: dict[str, Any]) -> None:
        self.node = node
        self._options = options
        identity, merged = self._current_options()
        self._connection: tuple[tuple[int, str], Any] = (identity, None)
        super().__init__(**merged)

    def _current_options(self) -> tuple[tuple[int, str], dict[str, Any]]:
        defaults = self.node.client_options()
        options = {**defaults, **self._options}
        for name in ("headers", "grpc_options"):
            options[name] = {**defaults[name], **(options[name] or {})}
        return (os.getpid(), defaults["headers"]["api-key"]), options

    # Every method of QdrantClient delegates to this attribute. A forked child must not share its parent's sockets, and a
    # restarted node has a new address and key. One assignment replaces the connection, because a lock would not survive a fork.
    # This attribute and _init_options are private, which is why pyproject.toml bounds the version of qdrant-client.
    @property
    def _client(self) -> Any:
        identity, remote = self._connection
        if identity != (os.getpid(), self.node.api_key):
            identity, options = self._current_options()
            donor = QdrantClient(**options)
            remote, self._init_options = vars(donor).pop("_client"), donor.init_options
            self._connection = (identity, remote)
        return remote

    @_client.setter
    def _client(self, remote: Any) -> None:
        self._connection = (self._connection[0], remote)

    def close(self, grpc_grace: float | None = None, **kwargs: Any) -> None:
        """Closes the connections. If this was the node's last client, waits until the node has exited."""
        self._connection[1].close(grpc_grace=grpc_grace, **kwargs)
        self.node.close()

    def __del__(self) -> None:
        # Unlike the base class, leaves the node open for anyone who still refers to it, and does not wait for its exit.
        (pid, _), remote = getattr(self, "_connection", ((0, ""), None))
        if remote is not None and pid == os.getpid():
            remote.close()

    def __enter__(self) -> Client:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()


class RemoteClient(GrapeClient):
    """A ``QdrantClient`` for a server, with the defaults of :class:`Client` that do not depend on a local node."""

    def __init__(self, options: dict[str, Any]) -> None:
        defaults: dict[str, Any] = {"timeout": 60, "cloud_inference": True, "check_compatibility": False}
        super().__init__(**{**defaults, **options})

    def __enter__(self) -> RemoteClient:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()
