"""Grape's additions to Qdrant's API, as methods of a client."""

from __future__ import annotations

import inspect
import json
import tempfile
from collections.abc import Collection, Sequence
from datetime import datetime, timedelta, timezone
from pathlib import Path
from typing import TYPE_CHECKING, Any, Literal, NamedTuple
from urllib.parse import quote
from uuid import UUID

from qdrant_client import QdrantClient, models
from qdrant_client.http.api.points_api import jsonable_encoder
from qdrant_client.http.exceptions import UnexpectedResponse

from grapedb import _command, _ids
from grapedb._node import GrapeError, RejectedRows

if TYPE_CHECKING:
    import pandas
    import polars
    import pyarrow

PointId = int | str | UUID
Points = PointId | Sequence[PointId] | models.Filter
ShardKey = int | str
Time = datetime | timedelta | str
Where = models.Filter | str | None

_VERSION_MISMATCH = 412


class LoadResult(NamedTuple):
    """The numbers of points that :meth:`GrapeClient.load_table` has changed."""

    inserted: int
    replaced: int
    deleted: int


class DroppedCollection(NamedTuple):
    """A collection that :meth:`GrapeClient.undrop_collection` can bring back."""

    name: str
    points: int
    dropped_at: datetime
    kept_until: datetime


class Changes(NamedTuple):
    """The points that changed in one period. ``time`` is the last time before that."""

    time: datetime
    written: int
    deleted: int


class History(NamedTuple):
    """The times at which a collection can be read, and when its points changed."""

    earliest: datetime
    latest: datetime
    changes: list[Changes]


class RewindResult(NamedTuple):
    """The numbers of points that :meth:`GrapeClient.rewind` has changed.

    A rewind to ``undo_time``, without ``only_missing``, undoes that and all later writes.
    """

    restored: int
    reverted: int
    deleted: int
    expired: int
    undo_time: datetime | None


class GrapeClient(QdrantClient):
    """A ``QdrantClient`` with Grape's own features, which accepts any text as a point id.

    Writes have been applied when they return. Copies, rewinds, purges and tables raise :class:`GrapeError`, and all other methods raise
    what ``QdrantClient`` raises over REST.
    """

    def set_expiry(self, collection_name: str, field: str | None) -> None:
        """Makes points expire at the datetime in a payload field, at once if it has passed. None turns expiry off."""
        self._request("PATCH", "collections", collection_name, body={"expiry_field": field})

    def get_expiry(self, collection_name: str) -> str | None:
        """Returns the expiry field, or None."""
        field: str | None = self._request("GET", "grape/v1/collections", collection_name).get("expiry_field")
        return field or None

    def get_point(self, collection_name: str, point_id: PointId, *, shard_key: ShardKey | None = None) -> models.ScoredPoint | None:
        """Returns a point with its payload, vectors and ``version``, or None if it does not exist."""
        only = models.Filter(must=[models.HasIdCondition(has_id=[point_id])])
        found = self.query_points(collection_name, query_filter=only, limit=2, with_vectors=True, shard_key_selector=shard_key).points
        if len(found) > 1:
            raise ValueError(f"several shard keys have the point {point_id!r}; give shard_key")
        return found[0] if found else None

    def compare_and_set(
        self, collection_name: str, point_id: PointId, payload: dict[str, Any], *, if_version: int, shard_key: ShardKey | None = None
    ) -> bool:
        """Sets payload fields if the point still has the version that :meth:`get_point` gave. Returns whether it had."""
        write = models.SetPayload(points=[point_id], payload=payload, shard_key=shard_key)
        return self._write_if("POST", collection_name, "/points/payload", write, if_version)

    def compare_and_upsert(
        self, collection_name: str, point: models.PointStruct, *, if_version: int, shard_key: ShardKey | None = None
    ) -> bool:
        """Replaces a point if it still has a version, where 0 means that it does not exist. Returns whether it had."""
        return self._write_if("PUT", collection_name, "/points", models.PointsList(points=[point], shard_key=shard_key), if_version)

    def increment(self, collection_name: str, points: Points, key: str, by: float = 1, *, shard_key: ShardKey | None = None) -> None:
        """Adds to a number in the payload of a point, a list of points or those of a filter. Missing counts as 0. Atomic."""
        self._change("increment", collection_name, points, {"key": key, "by": by}, shard_key)

    def append(self, collection_name: str, points: Points, key: str, values: list[Any], *, shard_key: ShardKey | None = None) -> None:
        """Like :meth:`increment`, but appends values to a list."""
        self._change("append", collection_name, points, {"key": key, "values": values}, shard_key)

    def list_dropped_collections(self) -> list[DroppedCollection]:
        """Returns the dropped collections that are still kept."""
        dropped = self._request("GET", "grape/v1", "dropped")
        return [DroppedCollection(each["name"], each["points"], _time(each["dropped_at"]), _time(each["kept_until"])) for each in dropped]

    def undrop_collection(self, collection_name: str, *, new_name: str | None = None) -> None:
        """Brings back the latest dropped collection of a name. With a new name, it has no aliases."""
        self._request("POST", "grape/v1/collections", collection_name, "/undrop", params={} if new_name is None else {"as": new_name})

    def copy_collection(
        self, source: str, target: str, *, where: Where = None, shard_key: ShardKey | list[ShardKey] | None = None, at: Time | None = None
    ) -> None:
        """Copies one instant of a collection to a new one.

        Args:
            where: A filter, or an expression such as ``"year < 2000"``.
            at: An earlier time, as a datetime, a timedelta before now, or text such as ``"10 minutes ago"``.
        """
        self._run_on_points("collection copy", {"at": _time_argument(at)}, [source, target], where, shard_key)

    def history(self, collection_name: str, *, since: Time | None = None) -> History:
        """Returns the earlier times that can be read, and the changes in about 150 periods. With ``since``, these are shorter."""
        params = {} if since is None else {"since": _time_argument(since)}
        result = self._request("GET", "grape/v1/collections", collection_name, "/history", params=params)
        changes = [Changes(_time(each["time"]), each["written"], each["deleted"]) for each in result["changes"]]
        return History(_time(result["from"]), _time(result["until"]), changes)

    def rewind(
        self,
        collection_name: str,
        to: Time,
        *,
        where: Where = None,
        shard_key: ShardKey | list[ShardKey] | None = None,
        only_missing: bool = False,
        dry_run: bool = False,
    ) -> RewindResult:
        """Restores, reverts and deletes points until they are as they were at an earlier time. It can be repeated after a failure.

        Args:
            where: Selects the points that match it now or did then.
            only_missing: Brings back deleted points, and changes no other.
            dry_run: Only counts the points that would change.
        """
        options = {"to": _time_argument(to), "only_missing": only_missing, "dry_run": dry_run, "yes": not dry_run}
        result = self._run_on_points("collection rewind", options, [collection_name], where, shard_key)
        undo_time = None if result["undo_time"] is None else _time(result["undo_time"])
        return RewindResult(result["restored"], result["reverted"], result["deleted"], result["expired"], undo_time)

    def purge(self, collection_name: str) -> None:
        """Erases a collection's deleted data, and dropped collections of its name, from every node. Ends all change feeds."""
        result = _command.run(self, "purge", {"collection": collection_name})
        if not result["collectionExists"] and not result["removedCollections"]:
            raise GrapeError(result["message"])

    def load_table(
        self,
        collection_name: str,
        table: pandas.DataFrame | polars.DataFrame | pyarrow.Table,
        *,
        create: bool = False,
        metric: Literal["cosine", "dot", "euclidean", "manhattan"] | None = None,
        id_column: str | None = None,
        generate_ids: bool = False,
        first_id: int | None = None,
        vector_column: str | list[str] | None = None,
        text_column: str | None = None,
        model: str | list[str] | None = None,
        payload_column: str | None = None,
        drop_column: str | list[str] | None = None,
        date_order: Literal["dmy", "mdy", "text"] | None = None,
        shard_key: ShardKey | None = None,
        shard_key_column: str | None = None,
        delete_missing: bool = False,
    ) -> LoadResult:
        """Upserts the rows of a table as ``grape ingest`` does. The arguments are its options, and a list repeats one.

        Raises:
            RejectedRows: Some rows are invalid. All others have been loaded.
            GrapeError: The columns are ambiguous, or the load has failed, perhaps in part. It can be repeated.
        """
        options = {name: value for name, value in locals().items() if name not in ("self", "collection_name", "table")}
        from grapedb import _tables

        with tempfile.TemporaryDirectory(prefix="grapedb-") as directory:
            file, rejects = Path(directory, "table.parquet"), Path(directory, "rejects")
            columns = _tables.write(table, file)
            options["vector_column"] = vector_column or self._named_vectors(collection_name, columns)
            options.update(collection=collection_name, shard_key=_key_arguments(shard_key), rejects=rejects)
            try:
                result = _command.run(self, "ingest", options, [str(file)])
            except GrapeError as failure:
                raise GrapeError(str(failure).replace(str(file), "the table")) from None
            if result["rejected"]:
                rows = map(json.loads, rejects.read_bytes().splitlines())
                raise RejectedRows({row["row"]: row["reason"] for row in rows}, result["points"])
        return LoadResult(result["inserted"], result["replaced"], result.get("deleted", 0))

    def to_arrow(
        self,
        collection_name: str,
        where: Where = None,
        *,
        fields: Collection[str] | None = None,
        with_vectors: bool = True,
        shard_key: ShardKey | list[ShardKey] | None = None,
        at: Time | None = None,
    ) -> pyarrow.Table:
        """Returns one instant of a collection, with a column for the id, each vector and each payload field.

        Args:
            where: A filter, or an expression such as ``"year < 2000"``.
            fields: The top-level payload fields to return. Default: all.
            at: An earlier time, as in :meth:`copy_collection`.
        """
        return self._read(collection_name, where, fields, with_vectors, shard_key, at)[0]

    def to_pandas(
        self,
        collection_name: str,
        where: Where = None,
        *,
        fields: Collection[str] | None = None,
        with_vectors: bool = True,
        shard_key: ShardKey | list[ShardKey] | None = None,
        at: Time | None = None,
    ) -> pandas.DataFrame:
        """Like :meth:`to_arrow`. A dense vector is a NumPy array."""
        from grapedb import _tables

        return _tables.to_pandas(*self._read(collection_name, where, fields, with_vectors, shard_key, at))

    def to_polars(
        self,
        collection_name: str,
        where: Where = None,
        *,
        fields: Collection[str] | None = None,
        with_vectors: bool = True,
        shard_key: ShardKey | list[ShardKey] | None = None,
        at: Time | None = None,
    ) -> polars.DataFrame:
        """Like :meth:`to_arrow`."""
        import polars

        return polars.DataFrame(self._read(collection_name, where, fields, with_vectors, shard_key, at)[0])

    def _named_vectors(self, collection_name: str, columns: list[str]) -> list[str] | None:
        """Returns the columns that are named after vectors of the collection, as those of a table that was read from it are."""
        if not self.collection_exists(collection_name):
            return None
        names = [vector["name"] for vector in self._request("GET", "grape/v1/collections", collection_name)["vectors"]]
        if not set(names).intersection(columns) or "" in names and "vector" not in columns:
            return None
        return [f"{name}={name or 'vector'}" for name in names if not name or name in columns]

    def _read(
        self, name: str, where: Where, fields: Collection[str] | None, with_vectors: bool, shard_key: Any, at: Time | None
    ) -> tuple[Any, list[str]]:
        from grapedb import _tables

        with tempfile.TemporaryDirectory(prefix="grapedb-") as directory:
            file = Path(directory, "export.parquet")
            self._run_on_points("export", {"collection": name, "at": _time_argument(at)}, [str(file)], where, shard_key)
            return _tables.read(file, [fields] if isinstance(fields, str) else fields, with_vectors)

    def _run_on_points(self, command: str, options: dict[str, Any], operands: list[str], where: Where, shard_key: Any) -> Any:
        options = {**options, "shard_key": _key_arguments(shard_key)}
        if where is None or isinstance(where, str):
            return _command.run(self, command, {**options, "where": where}, operands)
        return _command.run(self, command, {**options, "filter": "-"}, operands, json.dumps(_json(where)))

    def _change(self, kind: str, collection_name: str, points: Any, change: dict[str, Any], shard_key: ShardKey | None) -> None:
        if isinstance(points, models.Filter):
            write = models.SetPayload(filter=points, payload=change, shard_key=shard_key)
        else:
            ids = [points] if isinstance(points, (int, str, UUID)) else list(points)
            write = models.SetPayload(points=ids, payload=change, shard_key=shard_key)
        # The model converts ids, filters and values as in any other write.
        body = _json(write)
        self._request("POST", "collections", collection_name, f"/points/payload/{kind}", body=body.pop("payload") | body)

    def _write_if(self, method: str, collection_name: str, path: str, write: Any, version: int) -> bool:
        try:
            self._request(method, "collections", collection_name, path, body={**_json(write), "if_version": version})
        except UnexpectedResponse as response:
            if response.status_code != _VERSION_MISMATCH:
                raise
            return False
        return True

    def _request(self, method: str, prefix: str, name: str, suffix: str = "", body: Any = None, params: Any = None) -> Any:
        url = f"/{prefix}/{quote(name, safe='')}{suffix}"
        return self.http.client.request(type_=dict, method=method, url=url, json=body, params=params or {})["result"]


def _json(model: Any) -> Any:
    return json.loads(jsonable_encoder(_ids.convert(model)))


def _time(text: str) -> datetime:
    return datetime.fromisoformat(text.replace("Z", "+00:00"))


def _time_argument(time: Time | None) -> str | None:
    """As everywhere in Python, a datetime without a zone is local."""
    if isinstance(time, timedelta):
        time = datetime.now(timezone.utc) - abs(time)
    return time.astimezone(timezone.utc).isoformat() if isinstance(time, datetime) else time


def _key_arguments(keys: ShardKey | list[ShardKey] | None) -> list[str] | None:
    if keys == []:
        raise ValueError("shard_key is an empty list; give None for all keys")
    return (
        None if keys is None else [f'"{key}"' if isinstance(key, str) else str(key) for key in (keys if isinstance(keys, list) else [keys])]
    )


for _name, _method in inspect.getmembers(QdrantClient, inspect.isfunction):
    if "collection_name" in inspect.signature(_method).parameters and not _name.startswith("_"):
        setattr(GrapeClient, _name, _ids.accepting_text_ids(_method))
