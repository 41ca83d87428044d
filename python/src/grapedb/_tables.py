"""Converts between tables in memory and the Parquet files of ``grape ingest`` and ``grape export``."""

from __future__ import annotations

import json
from collections.abc import Collection
from pathlib import Path
from typing import Any
from urllib.parse import unquote

from grapedb import _ids
from grapedb._node import GrapeError

try:
    import pyarrow as pa
    import pyarrow.parquet as pq
except ImportError as missing:
    raise ImportError("tables need Arrow; run: pip install 'pyarrow>=21'") from missing

_MAX_FIELDS = 2000
_GROUP_ROWS = 16_384


def write(table: Any, file: Path) -> list[str]:
    """Writes a pandas or Polars DataFrame, or anything with Arrow's stream interface. Returns the columns of lists and structs."""
    if hasattr(table, "iloc") and hasattr(table, "columns"):
        table = _from_pandas(table)
    elif hasattr(table, "to_arrow"):
        table = table.to_arrow()
    if not hasattr(table, "__arrow_c_stream__"):
        raise TypeError(f"expected a pandas or Polars DataFrame or an Arrow table, but got {type(table).__name__}")
    batches = pa.RecordBatchReader.from_stream(table)
    # The file is read once, on this machine.
    with pq.ParquetWriter(file, batches.schema, compression="none", use_dictionary=False, write_statistics=False) as writer:
        for batch in batches:
            writer.write_batch(batch, row_group_size=_GROUP_ROWS)
    return [column.name for column in batches.schema if column.type.num_fields]


def _from_pandas(frame: Any) -> Any:
    """Converts columns of objects separately, because Arrow rejects mixed types and gives all dicts the same keys."""
    objects = [position for position, kind in enumerate(frame.dtypes) if kind == "O" and kind.name == "object"]
    rest = frame.copy(deep=False)
    for position in objects:
        rest.isetitem(position, None)
    table = pa.Table.from_pandas(rest)
    for position in objects:
        values = frame.iloc[:, position]
        column = _column([None if absent else value for value, absent in zip(values, values.isna(), strict=True)])
        table = table.set_column(position, table.column_names[position], column)
    return table


def _column(values: list[Any]) -> Any:
    """Returns a typed column if that holds the values as they are, and otherwise one of JSON."""
    kinds = set(map(type, values)) - {type(None)}
    if len(kinds) <= 1 or kinds == {int, float}:
        try:
            column = pa.array(values)
            is_nested = list in kinds and not pa.types.is_floating(column.type.value_type) or dict in kinds
            if "struct<>" not in str(column.type) and not (is_nested and column.to_pylist() != values):
                return column
        except (pa.ArrowException, OverflowError, ValueError):
            pass
    return pa.array([None if value is None else json.dumps(value, default=_plain) for value in values], pa.json_())


def _plain(value: Any) -> Any:
    if hasattr(value, "isoformat"):
        return value.isoformat()
    if hasattr(value, "tolist"):
        return value.tolist()
    raise TypeError(f"a payload cannot hold a {type(value).__name__} among other types; convert it to text, or drop its column")


def read(file: Path, fields: Collection[str] | None, with_vectors: bool) -> tuple[Any, list[str]]:
    """Returns an export as a table that ``grape ingest`` maps to the same points, and the names of its payload columns."""
    names = [name for name in pq.read_schema(file).names if with_vectors or not name.startswith("vector")]
    export = pq.read_table(file, columns=names)
    payloads = [json.loads(text) for text in export["payload"].to_pylist()]
    ids = [_given_id(_ids.point_id(text), payload) for text, payload in zip(export["id"].to_pylist(), payloads, strict=True)]
    if all(isinstance(each, int) for each in ids):
        columns = {"id": pa.array(ids, pa.int64() if max(ids, default=0) < 1 << 63 else pa.uint64())}
    else:
        columns = {"id": pa.array(list(map(str, ids)))}
    if "shard_key" in names:
        columns["shard_key"] = _column([_shard_key(text) for text in export["shard_key"].to_pylist()])
    for name in names:
        if name.startswith("vector"):
            own = unquote(name.removeprefix("vector_"))
            columns[name if own in {*columns, "payload"} else own] = _vectors(export[name])
    if fields is None:
        fields = dict.fromkeys(name for payload in payloads for name in payload)
        if len(fields) > _MAX_FIELDS:
            raise GrapeError(f"the payloads have {len(fields)} different fields, but the limit is {_MAX_FIELDS}; select some with fields")
    taken = [name for name in fields if name in columns or name == "payload"]
    rest = {name: _column([payload.get(name) for payload in payloads]) for name in fields if name not in taken}
    nested = [{name: payload[name] for name in taken if name in payload} or None for payload in payloads]
    if any(nested):
        rest["payload"] = _column(nested)
    return pa.table(columns | rest), list(rest)


def _given_id(stored: int | str, payload: dict[str, Any]) -> Any:
    """Moves the original of a text id out of the payload."""
    original = payload.get(_ids.FIELD)
    return payload.pop(_ids.FIELD) if isinstance(stored, str) and _ids.point_id(str(original)) == stored != original else stored


def _shard_key(text: str) -> int | str:
    if len(text) > 1 and text[0] == text[-1] == '"':
        return text[1:-1]
    return int(text) if isinstance(_ids.point_id(text), int) else text


def _vectors(column: Any) -> Any:
    is_dense = pa.types.is_list(column.type) and pa.types.is_floating(column.type.value_type)
    if not is_dense or column.null_count == len(column):
        return column
    return column.cast(pa.list_(pa.float32(), len(column.drop_null()[0])))


def to_pandas(table: Any, fields: list[str]) -> Any:
    """Keeps nested and mixed payload values as Python's lists and dicts."""
    import pandas

    objects = [name for name in table.column_names if table[name].type == pa.json_() or name in fields and table[name].type.num_fields]
    frame = table.drop_columns(objects).to_pandas(integer_object_nulls=True)
    for name in objects:
        values = table[name].to_pylist()
        if table[name].type == pa.json_():
            values = [json.loads(text or "null") for text in values]
        frame[name] = pandas.Series(values, dtype=object)
    return frame[table.column_names]
