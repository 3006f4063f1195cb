"""Loads the handler, calls it, and reports its errors.

Monitoring agents replace handle_event_request and the methods of LambdaRuntimeClient, so their
parameters are those of AWS's client, and each call looks them up again.
"""

import sys
import time

from . import CALLS_AT_ONCE, LOGS_JSON, TYPE_CHECKING, FaultException, current, output
from .ahead import Marks
from .lambda_context import LambdaContext
from .lambda_runtime_client import LambdaRuntimeClient as LambdaRuntimeClient
from .lambda_runtime_marshaller import from_json, to_json
from .trace_id import TraceVariable

if TYPE_CHECKING:
    from typing import Any, Callable, NoReturn

    Handler = Callable[[Any, LambdaContext], Any]

GENERATOR = type(each for each in "")
OWN_FILES = __file__.rpartition("/")[0] + "/"


def __getattr__(name: str) -> "Any":
    """Provides the names that functions take from this module of AWS's client."""
    if name == "_GLOBAL_AWS_REQUEST_ID":
        return current.call.invoke_id if hasattr(current, "call") else None
    if name.startswith("LambdaLogger") or name == "JsonFormatter":
        from . import lambda_runtime_log_utils

        return getattr(lambda_runtime_log_utils, name)
    raise AttributeError(f"module {__name__!r} has no attribute {name!r}")


def _get_handler(handler: str) -> "Any":
    module, _, function = handler.rpartition("." if "." in handler.rpartition("/")[2] else "/")
    if not module:
        message = f"Bad handler '{handler}': expected module.function"
        raise FaultException(FaultException.MALFORMED_HANDLER_NAME, message)
    if module.partition(".")[0] in sys.builtin_module_names:
        message = f"Cannot use built-in module {module} as a handler module"
        raise FaultException(FaultException.BUILT_IN_MODULE_CONFLICT, message)
    dotted = module.replace("/", ".")
    try:
        __import__(dotted)
    except ImportError as problem:
        message = f"Unable to import module '{module}': {problem}"
        raise FaultException(FaultException.IMPORT_MODULE_ERROR, message)
    except SyntaxError as problem:
        message = f"Syntax error in module '{module}': {problem}"
        place = f'  File "{problem.filename}" Line {problem.lineno}\n    {problem.text}'
        raise FaultException(FaultException.USER_CODE_SYNTAX_ERROR, message, [place])
    try:
        return getattr(sys.modules[dotted], function)
    except AttributeError:
        message = f"Handler '{function}' missing on module '{module}'"
        raise FaultException(FaultException.HANDLER_NOT_FOUND, message)


def stack_of(problem: BaseException) -> "list[str]":
    try:
        import traceback

        frames: "Any" = [
            (frame.filename, frame.lineno, frame.name, frame.line)
            for frame in traceback.extract_tb(problem.__traceback__)
            if not frame.filename.startswith(OWN_FILES)
        ]
        return traceback.format_list(frames)
    except Exception:  # the function has used up its files, or hides a module of Python
        return []


def report(problem: BaseException, request_id: str) -> "dict[str, Any]":
    """Logs a failure, and returns it in the form that the caller gets."""
    if isinstance(problem, FaultException):
        kind, message, stack = problem.exception_type, problem.msg, problem.trace or []
    else:
        kind, message, stack = type(problem).__name__, str(problem), stack_of(problem)
    error: "dict[str, Any]"
    error = dict(errorMessage=message, errorType=kind, requestId=request_id, stackTrace=stack)
    if LOGS_JSON:
        now = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
        lines = [to_json({"timestamp": now, "log_level": "ERROR", **error})]
    else:
        lines = [f"[ERROR] {kind}: {message}" if message else f"[ERROR] {kind}"]
        lines.append("Traceback (most recent call last):")
        for line in "\n".join(frame.rstrip("\n") for frame in stack).splitlines():
            lines.append(line.lstrip(" ").rjust(len(line), "\xa0"))  # Lambda's indentation
    output.log_sink.log_error(lines)
    return error


def parse_header(text: str, name: str) -> "Any":
    try:
        return from_json(text.encode())
    except Exception as problem:
        message = f"Unable to parse {name} JSON: {problem}"
        raise FaultException(FaultException.LAMBDA_CONTEXT_UNMARSHAL_ERROR, message)


def handle_event_request(
    lambda_runtime_client: LambdaRuntimeClient,
    request_handler: "Handler",
    invoke_id: str,
    event_body: bytes,
    content_type: str,
    client_context_json: "str | None",
    cognito_identity_json: "str | None",
    invoked_function_arn: str,
    epoch_deadline_time_in_ms: int,
    tenant_id: "str | None",
    log_sink: object,
) -> None:
    client = lambda_runtime_client
    error = None
    try:
        context = LambdaContext(
            invoke_id,
            parse_header(client_context_json, "Client Context") if client_context_json else None,
            parse_header(cognito_identity_json, "Cognito Identity")
            if cognito_identity_json
            else None,
            epoch_deadline_time_in_ms,
            invoked_function_arn,
            tenant_id,
        )
        result = request_handler(
            client.marshaller.unmarshal_request(event_body, content_type), context
        )
        if type(result) is GENERATOR:
            from .streams import send_stream

            return send_stream(client, invoke_id, result)
        body, body_type = client.marshaller.marshal_response(result)
    except Exception as problem:
        error = report(problem, invoke_id)
    if error is None:
        client.post_invocation_result(invoke_id, body, body_type)
    else:
        client.post_invocation_error(invoke_id, to_json(error), "")


def serve(client: LambdaRuntimeClient, handler: "Handler", set_trace_id: "Any") -> None:
    stdout, stderr = output.unbuffered
    while True:
        call = current.call = client.wait_next_invocation()
        set_trace_id(call.x_amzn_trace_id)
        handle_event_request(
            client,
            handler,
            call.invoke_id,
            call.event_body,
            call.content_type,
            call.client_context,
            call.cognito_identity,
            call.invoked_function_arn,
            call.deadline_time_in_ms,
            call.tenant_id,
            output.log_sink,
        )
        if sys.stdout is not stdout or sys.stderr is not stderr:
            output.flush()


def hooks() -> "list[object]":
    return [handle_event_request, *vars(LambdaRuntimeClient).values()]


OWN_HOOKS = hooks()


def fail_start(client: LambdaRuntimeClient, error: "dict[str, Any]") -> "NoReturn":
    client.holds_back = True
    client.post_init_error(error)
    if hooks() != OWN_HOOKS:
        # An agent sends its report at exit, but the worker ends the process once it has the error.
        import atexit

        atexit._run_exitfuncs()
    client.send_now()
    sys.exit(1)


def run(handler: str, lambda_runtime_client: LambdaRuntimeClient) -> None:
    marks = Marks()  # before the function can redirect its output
    error = None
    try:
        request_handler = _get_handler(handler)
    except Exception as problem:
        error = report(problem, "")
    if error is not None:
        fail_start(lambda_runtime_client, error)
    # An agent may go on working after it has posted the result, which must not wait for that.
    LambdaRuntimeClient.holds_back = hooks() == OWN_HOOKS
    if CALLS_AT_ONCE > 1:
        from .threads import serve_several

        serve_several(lambda_runtime_client.lambda_runtime_address, request_handler)
    else:
        if LambdaRuntimeClient.holds_back:
            lambda_runtime_client.take_calls_ahead(marks)
        serve(lambda_runtime_client, request_handler, TraceVariable().set)
