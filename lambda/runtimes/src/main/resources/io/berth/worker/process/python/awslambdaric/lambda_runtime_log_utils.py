"""Gives the root logger Lambda's handler. It is imported as soon as logging is."""

import logging
import time

from . import LOG_LEVEL, LOGS_JSON, TYPE_CHECKING, current
from .output import log_sink

if TYPE_CHECKING:
    from typing import Any

TEXT_FORMAT = "[%(levelname)s]\t%(asctime)s.%(msecs)03dZ\t%(aws_request_id)s\t%(message)s\n"


class LambdaLoggerHandler(logging.Handler):
    """Agents recognise the handler by its name and module. It raises errors of formatting."""

    __module__ = "awslambdaric.bootstrap"

    def __init__(self, log_sink: "Any") -> None:
        super().__init__()
        self.log_sink = log_sink

    def emit(self, record: logging.LogRecord) -> None:
        self.log_sink.log(self.format(record))


class LambdaLoggerHandlerWithFrameType(LambdaLoggerHandler):
    """The handler has this name if the function sets a log format or level."""

    __module__ = "awslambdaric.bootstrap"


class LambdaLoggerFilter(logging.Filter):
    __module__ = "awslambdaric.bootstrap"

    def filter(self, record: "Any") -> bool:
        call = getattr(current, "call", None)
        record.aws_request_id = call.invoke_id if call else ""
        record.tenant_id = call.tenant_id if call else None
        return True


class JsonFormatter(logging.Formatter):
    def __init__(self) -> None:
        import json

        super().__init__(datefmt="%Y-%m-%dT%H:%M:%SZ")
        self._encode = json.JSONEncoder(ensure_ascii=False).encode
        # Any other attribute of a record is logged as a field, as Lambda does with taskName.
        self._not_extra = {"aws_request_id", "tenant_id", *vars(logging.makeLogRecord({}))}
        self._not_extra.discard("taskName")

    def format(self, record: logging.LogRecord) -> str:
        record.levelno = min(max(record.levelno - record.levelno % 10, 0), logging.CRITICAL)
        record.levelname = logging.getLevelName(record.levelno)
        stack = kind = message = location = None
        if record.exc_info and record.exc_info[0]:
            import traceback

            stack = traceback.format_tb(record.exc_info[2])
            kind, message = record.exc_info[0].__name__, str(record.exc_info[1])
            location = f"{record.pathname}:{record.funcName}:{record.lineno}"
        fields = dict(
            timestamp=self.formatTime(record, self.datefmt),
            level=record.levelname,
            message=record.getMessage(),
            logger=record.name,
            stackTrace=stack,
            errorType=kind,
            errorMessage=message,
            requestId=getattr(record, "aws_request_id", None),
            location=location,
        )
        if (tenant_id := getattr(record, "tenant_id", None)) is not None:
            fields["tenantId"] = tenant_id
        for name, value in vars(record).items():
            if name not in self._not_extra:
                fields.setdefault(name, value)
        present = {name: value for name, value in fields.items() if value is not None}
        return self._encode(present) + "\n"


def install() -> None:
    setattr(logging.Formatter, "converter", time.gmtime)
    handler: logging.Handler
    if LOGS_JSON or LOG_LEVEL:
        handler = LambdaLoggerHandlerWithFrameType(log_sink)
    else:
        handler = LambdaLoggerHandler(log_sink)
    handler.setFormatter(
        JsonFormatter() if LOGS_JSON else logging.Formatter(TEXT_FORMAT, "%Y-%m-%dT%H:%M:%S")
    )
    handler.addFilter(LambdaLoggerFilter())
    logging.root.addHandler(handler)
    if isinstance(logging.getLevelName(LOG_LEVEL), int):
        logging.root.setLevel(LOG_LEVEL)


install()
