"""Computes for a few milliseconds, then calls itself as deep as the event says."""
import json
import os
import urllib.request
import uuid
from typing import Any

SANDBOX = uuid.uuid4().hex


def handler(event: dict[str, int], context: Any) -> dict[str, Any]:
    if "exit" in event:
        os._exit(event["exit"])
    sum(i * i for i in range(event.get("steps", 100_000)))
    depth = event.get("depth", 0)
    if depth == 0:
        return {"sandbox": SANDBOX, "depth": 0}
    url = (
        f"{os.environ['AWS_ENDPOINT_URL']}/2015-03-31/functions/{context.function_name}/invocations"
    )
    with urllib.request.urlopen(url, json.dumps({"depth": depth - 1}).encode()) as response:
        return {"depth": json.load(response)["depth"] + 1}
