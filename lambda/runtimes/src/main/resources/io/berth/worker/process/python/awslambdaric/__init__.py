"""Berth's runtime client for Python. This file holds the state that its modules share.

This is not AWS's package. It has that name, and some names of its modules, classes and
parameters, because functions import them and monitoring agents patch them.

A start imports next to nothing: json, socket, typing and logging each take about as long
as Python's own start. For the same reason, rarely needed modules are imported when they are used.
"""

import _thread
import os
import sys

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any

# The version of AWS's client whose behaviour this package follows.
__version__ = "4.0.1"

# A variable that any module reads when it is imported must be listed in spare.settings.
CALLS_AT_ONCE = int(os.environ.get("AWS_LAMBDA_MAX_CONCURRENCY", "1"))
LOGS_JSON = os.environ.get("AWS_LAMBDA_LOG_FORMAT", "").upper() == "JSON"
LOG_LEVEL = os.environ.get("AWS_LAMBDA_LOG_LEVEL", "").upper().replace("TRACE", "DEBUG")

# Each call uses the dictionary of bytes in its _data, which is several times faster.
ENVIRON: "Any" = os.environ


Namespace: "Any" = type(sys.implementation)  # types.SimpleNamespace


class FaultException(Exception):
    """A failure outside the handler's code, with Lambda's name for it."""

    MALFORMED_HANDLER_NAME = "Runtime.MalformedHandlerName"
    BUILT_IN_MODULE_CONFLICT = "Runtime.BuiltInModuleConflict"
    IMPORT_MODULE_ERROR = "Runtime.ImportModuleError"
    USER_CODE_SYNTAX_ERROR = "Runtime.UserCodeSyntaxError"
    HANDLER_NOT_FOUND = "Runtime.HandlerNotFound"
    LAMBDA_CONTEXT_UNMARSHAL_ERROR = "Runtime.LambdaContextUnmarshalError"
    UNMARSHAL_ERROR = "Runtime.UnmarshalError"
    MARSHAL_ERROR = "Runtime.MarshalError"

    def __init__(self, exception_type: str, msg: str, trace: "list[str] | None" = None) -> None:
        self.exception_type = exception_type
        self.msg = msg
        self.trace = trace


# The attribute "call" is the latest InvocationRequest, and is missing before the first.
# It belongs to the process, or to the thread if calls are concurrent.
current: "Any" = getattr(_thread, "_local")() if CALLS_AT_ONCE > 1 else Namespace()
