"""Does one job with the OpenAI SDK, and fails if the pool behaves otherwise than expected."""

import concurrent.futures
import sys

import openai

URL, JOB = sys.argv[1:]
# The model is random, so a grammar keeps its bytes valid text, and keeps it from stopping.
LETTERS = {"grammar": "root ::= [a-z]+", "ignore_eos": True}


def client(key="chat-key"):
    return openai.OpenAI(base_url=URL, api_key=key, max_retries=0)


def chat(messages, model="alpha", key="chat-key", tokens=8, **more):
    return client(key).chat.completions.create(
        model=model, messages=messages, max_tokens=tokens, extra_body=LETTERS, **more
    )


def asking(text):
    return [{"role": "user", "content": text}]


def refusal(kind, **arguments):
    try:
        chat(asking("Hello"), **arguments)
    except kind as error:
        return error
    raise AssertionError(f"no {kind.__name__}")


def models():
    assert [model.id for model in client().models.list()] == ["alpha", "org/beta:q4"]
    assert client().models.retrieve("org/beta:q4").id == "org/beta:q4"
    for turn, model in enumerate(["alpha", "org/beta:q4"] * 3):
        assert chat(asking(f"Question {turn}"), model).model == model
    assert refusal(openai.NotFoundError, model="gamma").code == "model_not_found"
    assert refusal(openai.AuthenticationError, key="wrong").code == "invalid_api_key"


def conversations():
    for number in range(4):
        messages = [{"role": "system", "content": "Be brief. " * 20}] + asking(
            f"Topic {number} " * 9
        )
        before = 0
        for turn in range(5):
            reply = chat(messages)
            # On a slow machine, the first turn may not get its home in time.
            cached = reply.usage.prompt_tokens_details.cached_tokens
            assert turn < 2 or cached >= before - 1, reply.usage
            before = reply.usage.prompt_tokens
            messages += [{"role": "assistant", "content": reply.choices[0].message.content}]
            messages += asking("Go on")


def streams():
    assert len(list(chat(asking("Hello"), stream=True))) > 8
    endless = chat(asking("Hello"), "org/beta:q4", "batch-key", 30000, stream=True)
    next(endless)
    error = refusal(openai.RateLimitError, key="batch-key")
    assert error.code == "rate_limit_exceeded" and "team" in error.message, error
    assert error.response.headers["retry-after"] and error.response.headers["x-berth-call-id"]
    assert chat(asking("Another team")).usage.completion_tokens == 8
    endless.close()
    assert chat(asking("Next"), "org/beta:q4", "batch-key").usage.completion_tokens == 8


def load():
    with concurrent.futures.ThreadPoolExecutor(4) as callers:
        replies = callers.map(lambda number: chat(asking(f"Question {number}")), range(40))
        assert {reply.model for reply in replies} == {"alpha"}


globals()[JOB]()
