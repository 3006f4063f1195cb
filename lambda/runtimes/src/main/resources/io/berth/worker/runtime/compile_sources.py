"""Compiles the sources below the working directory that have no current bytecode.

It never runs them. Each result goes to standard output as a name and a content, and each of those
follows its length in four bytes. The argument is the largest length that the worker accepts.
"""

import importlib.util
import marshal
import os
import struct
import sys

CHECKED_HASH = struct.pack("<I", 3)
UNCHECKED_HASH = struct.pack("<I", 1)


def is_current(cached: str, path: str, hashed_header: bytes) -> bool:
    try:
        with open(cached, "rb") as file:
            header = file.read(16)
    except OSError:
        return False
    status = os.stat(path)
    by_time = struct.pack("<III", 0, int(status.st_mtime) & 0xFFFFFFFF, status.st_size)
    magic = importlib.util.MAGIC_NUMBER
    return header.startswith((hashed_header, magic + by_time, magic + UNCHECKED_HASH))


def compile_file(path: str, max_bytes: int) -> bytes:
    with open(path, "rb") as file:
        source = file.read()
    cached = importlib.util.cache_from_source(path)
    # A hash stays right when a later layer replaces the source with one of the same size and time.
    source_hash = bytes(importlib.util.source_hash(source))
    header = importlib.util.MAGIC_NUMBER + CHECKED_HASH + source_hash
    if is_current(cached, path, header):
        return b""
    content = header + marshal.dumps(compile(source, path, "exec", dont_inherit=True))
    if len(content) > max_bytes:
        return b""
    return b"".join(struct.pack(">I", len(part)) + part for part in (cached.encode(), content))


def main() -> None:
    # The sandbox merges both streams, so a warning would corrupt the results.
    os.dup2(os.open(os.devnull, os.O_WRONLY), 2)
    for directory, children, files in os.walk("."):
        # Packages ship large test suites, which functions do not import.
        children[:] = [child for child in children if child != "tests"]
        for name in files:
            if name.endswith(".py"):
                try:
                    result = compile_file(os.path.join(directory, name)[2:], int(sys.argv[1]))
                except Exception:
                    continue  # The function gets this error if it imports the file.
                sys.stdout.buffer.write(result)


main()
