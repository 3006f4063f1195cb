"""Writes Decimal, bytes and named tuples as Lambda does."""

import gc
import sys

from . import TYPE_CHECKING
from .lambda_runtime_marshaller import C_JSON, quote

if TYPE_CHECKING:
    from typing import Any

HEAP_TYPE = 1 << 9
PLAIN_CONTAINERS = {dict, list, tuple}


class Verbatim(str):
    """JSON that is written without quotes, such as a Decimal, which a float would round."""


def has_named_tuple(value: object) -> bool:
    """Searches a value without cycles, a level at a time, so that most work is done in C."""
    level: "list[Any]" = [value]
    while level:
        kinds = set(map(type, level)) - PLAIN_CONTAINERS
        if any(issubclass(kind, (list, tuple)) and hasattr(kind, "_asdict") for kind in kinds):
            return True
        if kinds:  # These also refer to their classes and attributes, which are not written.
            level = [
                [*(each.values() if isinstance(each, dict) else each)]
                for each in level
                if isinstance(each, (dict, list, tuple))
            ]
        # The collector tracks every named tuple, and every container that holds one.
        level = [*filter(gc.is_tracked, gc.get_referents(*level))]
    return False


def fields_of(value: "Any") -> "dict[Any, Any] | None":
    """Returns the fields of a named tuple, or of anything else with its method _asdict."""
    try:
        fields = value._asdict()
    except (AttributeError, TypeError):
        return None
    if not isinstance(fields, dict):
        raise TypeError(f"_asdict() must return a dict, not {type(fields).__name__}")
    return fields


def plain_key(key: object) -> object:
    if isinstance(key, bytes):
        return key.decode()
    if key is None or isinstance(key, (str, int, float)):
        return key
    kind = type(key)
    is_bare = kind.__flags__ & HEAP_TYPE or kind.__module__ == "builtins"
    name = kind.__name__ if is_bare else f"{kind.__module__}.{kind.__name__}"
    raise TypeError(f"keys must be str, int, float, bool or None, not {name}")


def rebuilt(value: "Any", parents: "set[int]") -> "Any":
    """Copies containers, with objects in place of named tuples and text in place of bytes keys."""
    if not isinstance(value, (dict, list, tuple)):
        return value
    if id(value) in parents:
        raise ValueError("Circular reference detected")
    parents.add(id(value))
    fields = value if isinstance(value, dict) else fields_of(value)
    copy: "Any"
    if fields is None:
        copy = [rebuilt(item, parents) for item in value]
    else:
        copy = {plain_key(key): rebuilt(item, parents) for key, item in fields.items()}
    parents.remove(id(value))
    return copy


def substitute(value: "Any") -> "Any":
    """Returns what to write for a value that the module json does not know."""
    if isinstance(value, bytes):
        return value.decode()
    if isinstance(value, getattr(sys.modules.get("decimal"), "Decimal", ())):
        return Verbatim("NaN" if value.is_nan() else value)
    if isinstance(value, getattr(sys.modules.get("simplejson"), "RawJSON", ())):
        return Verbatim(value.encoded_json)
    if (fields := fields_of(value)) is not None:
        return rebuilt(fields, set())
    raise TypeError(f"Object of type {value.__class__.__name__} is not JSON serializable")


def quote_unless_verbatim(text: str) -> "Any":
    return text if type(text) is Verbatim else quote(text)


def write(value: object) -> str:
    encoder = C_JSON.make_encoder(
        {}, substitute, quote_unless_verbatim, None, ": ", ", ", False, False, True
    )
    return "".join(encoder(value, 0))


def corrected(text: str, value: object) -> str:
    """Returns the text that was written for the value, unless a named tuple became a list."""
    return write(rebuilt(value, set())) if "[" in text and has_named_tuple(value) else text


def encode(value: object) -> str:
    try:  # Most values that come here only hold a Decimal, and need no copy.
        return corrected(write(value), value)
    except TypeError:
        return write(rebuilt(value, set()))
