"""Lets the methods of ``QdrantClient`` take the text ids that ``grape ingest`` takes."""

from __future__ import annotations

import copy
import functools
import inspect
import itertools
import re
import typing
import uuid
from collections.abc import Callable, Iterable, Iterator, Sized
from typing import Any

from qdrant_client import models

FIELD = "id"
"""The payload field that keeps the original of a text id."""

_NUMBER = re.compile("0|[1-9][0-9]{0,19}")
_UUID = re.compile("(?i)(urn:uuid:)?([0-9a-f]{32}|[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12})")
# These hold no ids, and can be large.
_CONTENTS = {"payload", "payloads", "vector", "vectors"}


def point_id(value: Any) -> Any:
    """Returns the id under which a point is stored. Text that is neither an unsigned integer nor a UUID maps to a UUID."""
    if not isinstance(value, str) or not value or _UUID.fullmatch(value):
        return value
    if _NUMBER.fullmatch(value) and int(value) < 1 << 64:
        return int(value)
    return str(uuid.uuid5(uuid.NAMESPACE_URL, value))


def _with_original(payload: Any, given: Any) -> Any:
    stored = point_id(given)
    if not isinstance(stored, str) or stored == given:
        return payload
    if (payload or {}).get(FIELD, given) != given:
        raise ValueError(f"the payload of point {given!r} has {FIELD}={payload[FIELD]!r}, but a text id is kept in that field; rename it")
    return {FIELD: given, **(payload or {})}


def _with_originals(payloads: Iterable[Any] | None, ids: Iterable[Any]) -> Iterator[Any]:
    """Keeps the number of payloads, so that a wrong one is still reported."""
    if payloads is None:
        return (_with_original(None, each) for each in ids)
    return map(_with_original, payloads, itertools.chain(ids, itertools.repeat(None)))


def _admits_id(annotation: Any) -> bool:
    """Only ids may be UUIDs, whereas a name such as ``target`` or ``query`` also stands for shard keys and texts."""
    return annotation is uuid.UUID or any(map(_admits_id, typing.get_args(annotation)))


@functools.cache
def _fields(kind: type) -> dict[str, bool]:
    """Returns the fields of a model that may lead to ids, and whether a string in them is one."""
    if kind.__module__ != models.Filter.__module__ or issubclass(kind, str):
        return {}
    return {name: _admits_id(hint) for name, hint in typing.get_type_hints(kind).items() if name not in _CONTENTS and name[0] != "_"}


def convert(value: Any, is_id: bool = False) -> Any:
    """Returns an argument with point ids in place of its text ids. Does not modify it."""
    if isinstance(value, str):
        return point_id(value) if is_id else value
    if isinstance(value, (list, tuple)):
        if not value or isinstance(value[0], float):
            return value
        items = [convert(item, is_id) for item in value]
        return value if all(new is old for new, old in zip(items, value, strict=True)) else items
    changes = {}
    for name, holds_ids in _fields(value.__class__).items():
        old = vars(value).get(name)
        if old is not None and (new := convert(old, holds_ids)) is not old:
            changes[name] = new
    if not changes:
        return value
    if isinstance(value, models.PointStruct):
        changes["payload"] = _with_original(value.payload, value.id)
    elif isinstance(value, models.Batch):
        changes["payloads"] = [each or {} for each in _with_originals(value.payloads, value.ids)]
    changed = copy.copy(value)
    for name, new in changes.items():
        setattr(changed, name, new)
    return changed


def _convert_upload(arguments: dict[str, Any]) -> None:
    """The ids, payloads and points of an upload may be streams."""
    if "points" in arguments:
        arguments["points"] = map(convert, arguments["points"])
    ids: Any = arguments.get("ids")
    if ids is not None and not (isinstance(ids, Sized) and all(point_id(each) is each for each in typing.cast(Any, ids))):
        ids, originals = itertools.tee(ids)
        arguments.update(ids=map(point_id, ids), payload=_with_originals(arguments.get("payload"), originals))


def accepting_text_ids(method: Callable[..., Any]) -> Callable[..., Any]:
    """Wraps a method of ``QdrantClient``."""
    signature = inspect.signature(method)
    id_parameters = {name for name, parameter in signature.parameters.items() if _admits_id(parameter.annotation)}
    is_upload = method.__name__.startswith("upload_")

    @functools.wraps(method)
    def call(*positional: Any, **named: Any) -> Any:
        bound = signature.bind(*positional, **named)
        if is_upload:
            _convert_upload(bound.arguments)
        for name, value in bound.arguments.items():
            if name not in _CONTENTS:
                bound.arguments[name] = convert(value, name in id_parameters)
        return method(*bound.args, **bound.kwargs)

    return call
