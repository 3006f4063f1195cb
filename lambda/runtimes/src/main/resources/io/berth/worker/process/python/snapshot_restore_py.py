"""Accepts SnapStart hooks, which functions import without packing. Berth never calls them."""

from typing import Any, Callable, Dict, List, Tuple

Hook = Callable[..., Any]
Registered = List[Tuple[Hook, Tuple[Any, ...], Dict[str, Any]]]

_before_snapshot: Registered = []
_after_restore: Registered = []


def register_before_snapshot(func: Hook, *args: Any, **kwargs: Any) -> Hook:
    _before_snapshot.append((func, args, kwargs))
    return func


def register_after_restore(func: Hook, *args: Any, **kwargs: Any) -> Hook:
    _after_restore.append((func, args, kwargs))
    return func


def get_before_snapshot() -> Registered:
    return _before_snapshot


def get_after_restore() -> Registered:
    return _after_restore
