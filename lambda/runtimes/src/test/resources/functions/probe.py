"""Does what its event says, as the probes in the other languages do."""

import decimal
import logging
import os
import sys
import threading
from typing import Any, Iterator

meeting = threading.Barrier(2)


def parts(count: int, fails: bool) -> Iterator[bytes]:
    yield from (bytes(65536) for _ in range(count))
    if fails:
        raise ValueError("as asked")


def handler(event: Any, context: Any) -> Any:
    if event == "throw":
        raise ValueError("as asked")
    if event == "print":
        print("grüße")
    if event == "log":
        logging.getLogger().setLevel(logging.INFO)
        logging.info("noted")
    if event == "exit":
        sys.exit(3)
    if event == "hang":
        threading.Event().wait()
    if event == "meet":
        meeting.wait()
    if event in ("stream", "break"):
        return parts(320 if event == "stream" else 1, event == "break")
    if event == "trace":
        return os.environ["_X_AMZN_TRACE_ID"]
    if event == "retrace":
        os.environ["_X_AMZN_TRACE_ID"] = "own"
    if event == "large":
        return "x" * 7_000_000
    if event == "decimal":
        return [decimal.Decimal("2"), decimal.Decimal("0.5")]
    if event == "object":
        return object()
    if event == "context":
        return " ".join(
            [
                context.aws_request_id,
                context.function_name,
                context.function_version,
                context.invoked_function_arn,
                context.client_context.custom["city"],
                os.environ["COLOUR"],
                "early" if context.get_remaining_time_in_millis() > 0 else "late",
            ]
        )
    return event
