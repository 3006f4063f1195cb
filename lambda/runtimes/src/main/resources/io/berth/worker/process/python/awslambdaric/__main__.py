"""Prepares the module search path as Lambda does, and runs the function."""

import os
import sys
from _frozen_importlib_external import PathFinder

from . import TYPE_CHECKING, bootstrap, output

if TYPE_CHECKING:
    from typing import Any

# Lambda imports these before the function is on the search path, so its files cannot hide them.
PRELOADED = set(
    """collections copyreg decimal enum functools importlib json keyword linecache logging math
    numbers operator re reprlib string struct threading traceback types warnings weakref""".split()
)
if sys.version_info < (3, 10):
    PRELOADED.add("heapq")
if sys.version_info < (3, 11):
    PRELOADED |= {"sre_compile", "sre_constants", "sre_parse"}
else:
    PRELOADED |= {"contextlib", "textwrap"}
if sys.version_info[:2] != (3, 13):
    PRELOADED |= {"token", "tokenize"}
if sys.version_info >= (3, 14):
    PRELOADED.update("annotationlib ast codeop copy dataclasses dis inspect opcode".split())

# What to import after a module, for the state in which Lambda's functions find it.
FOLLOWERS = {
    "collections": "collections.abc",
    "logging": "awslambdaric.lambda_runtime_log_utils",
}
if sys.version_info >= (3, 12):
    PRELOADED.add("concurrent")
    FOLLOWERS["concurrent"] = "concurrent.futures"


class PreloadedFinder:
    """Has the effect of importing the PRELOADED modules at the start, without the cost.

    It also notices an old boto3, because a second finder would slow down every import.
    """

    def __init__(self, search_path: "list[str]", own_directories: "list[str]") -> None:
        self._search_path = search_path
        self._own_directories = own_directories

    def find_spec(self, name: str, path: "Any" = None, target: "Any" = None) -> "Any":
        if name == "botocore.session":
            from .old_boto import find_session

            return find_session(path, self._own_directories)
        if name not in PRELOADED:
            return None
        spec: "Any" = PathFinder.find_spec(name, self._search_path)
        if spec and name in FOLLOWERS:
            load = spec.loader.exec_module

            def load_with_follower(module: "Any") -> None:
                load(module)
                __import__(FOLLOWERS[name])

            spec.loader.exec_module = load_with_follower
        return spec


def extend_search_path(code: str, layers: "list[str]") -> None:
    """Layers go before Python's library, but after the function's own PYTHONPATH."""
    runtime = sys.path[0]
    os.environ.setdefault("PYTHONPATH", runtime)
    first = 0
    if os.environ.get("PYTHONPATH", runtime) != runtime:
        archive = "/python%d%d.zip" % sys.version_info[:2]  # the first entry of the library
        first = next((at for at, path in enumerate(sys.path) if path.endswith(archive)), 0)
    sys.path[first:first] = layers
    sys.path.insert(0, code)
    for directory in [code, *layers]:
        if ".pth/" in "/".join(os.listdir(directory)) + "/":
            import site

            site.addsitedir(directory)


def main() -> None:
    code = os.environ["LAMBDA_TASK_ROOT"]
    layers = [path for path in os.environ.get("_BERTH_PATHS", "").split(":") if os.path.isdir(path)]
    for name in "_BERTH_PATHS", "_BERTH_RUNTIME":
        os.environ.pop(name, None)
    client = bootstrap.LambdaRuntimeClient(os.environ["AWS_LAMBDA_RUNTIME_API"])
    output.install()
    finders: "list[Any]" = sys.meta_path
    finders.insert(finders.index(PathFinder), PreloadedFinder(sys.path[:], [code, *layers]))
    if "logging" in sys.modules:  # a wrapper or a .pth file of the host has imported it
        __import__(FOLLOWERS["logging"])
    extend_search_path(code, layers)
    bootstrap.run(os.environ["_HANDLER"], client)
