"""Counts the words of a text."""

import re
from collections import Counter
from typing import Any


def handler(event: dict[str, Any], context: object) -> dict[str, Any]:
    text = event.get("text", "")
    if not isinstance(text, str):
        raise ValueError('expected {"text": "some words"}')
    words = re.findall(r"\w+(?:'\w+)?", text.casefold())
    print(f"counted {len(words)} words")
    most_used = Counter(words).most_common(event.get("top", 3))
    return {"words": len(words), "top": dict(most_used)}
