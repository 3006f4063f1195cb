"""Does what its event says, and remembers the order of its calls."""

import os
import signal
import time
from typing import Any

history: "list[str]" = []


def handler(event: str, context: Any) -> str:
    word, *rest = event.split()
    if word == "history":
        past = ",".join(history)
        history.clear()
        return past
    history.append(event)
    if word in ("wait", "block"):
        time.sleep(int(rest[0]) / 1000)
    elif word == "print":
        os.write(1, f"{event}\n".encode())
    elif word == "redirect":
        os.dup2(os.open(os.devnull, os.O_WRONLY), 1)
    elif word == "fail":
        raise ValueError(event)
    elif word == "exit":
        os._exit(3)
    elif word == "kill":
        os.kill(os.getpid(), signal.SIGKILL)
    elif word == "id":
        return str(context.aws_request_id)
    return "x" * int(rest[0]) if word == "long" else event
