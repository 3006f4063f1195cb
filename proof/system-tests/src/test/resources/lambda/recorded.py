"""Makes the calls whose answers LocalStack has recorded of AWS Lambda, by boto3 as it
did, and prints each field that differs. The argument is the folder of its snapshots."""

import base64
import json
import re
import sys
from http.client import HTTPConnection, HTTPResponse
from pathlib import Path
from typing import Any, Iterator
from urllib.parse import urlsplit

from with_boto3 import client, create, invoke

ARN = "arn:aws:lambda:us-east-1:000000000000:function"
MISSING = object()

RECORDED = {
    test.split("::test_")[-1]: record["recorded-content"]
    for file in ("test_lambda", "test_lambda_api")
    for test, record in json.loads(Path(sys.argv[1], file + ".snapshot.json").read_text()).items()
    if test.startswith("tests/aws/services/")
}

# The name and the qualifier of each case.
NAMES = {
    "function_name_is_single_invalid": "*",
    "invalid_characters_in_function_name": "my-function!",
    "invalid_characters_in_qualifier": "my-function invalid!",
    "qualifier_too_long0": "my-function " + "a" * 129,
    "qualifier_too_long1": "my-function " + "a" * 65,
    "function_name_too_long": "a" * 65,
    "invalid_account_id_in_partial_arn": "invalid-account:function:my-function",
    "invalid_region_in_arn": ARN.replace("us-east-1", "invalid-region") + ":my-function",
    "missing_region_in_arn": ARN.replace("us-east-1", "") + ":my-function",
    "missing_account_id_in_arn": ARN.replace("0", "") + ":my-function",
    "full_arn_with_multiple_qualifiers": ARN + ":my-function:1:2",
    "misspelled_latest_in_arn": ARN + ":my-function:$LATES",
    "incomplete_arn": ARN,
    "partial_arn_with_extra_qualifier": "function:my-function:$LATEST:extra",
    "latest_version_with_additional_qualifier": "my-function:$LATEST 1",
    "lowercase_latest_qualifier": "my-function $latest",
}


def matches(recorded: str, answered: str) -> bool:
    """Placeholders, the account, the log and measured time stand for any text."""
    fixed = re.split(r"<[^<>]+>|1{12}|^log-result$|\d+\.00(?= seconds)", recorded)
    return bool(re.fullmatch(".+".join(map(re.escape, fixed)), answered))


def differences(path: str, recorded: Any, answered: Any) -> Iterator[str]:
    if answered is MISSING or recorded is MISSING:
        yield f"{path}: {'missing' if answered is MISSING else 'not recorded'}"
    elif path.endswith(".stackTrace"):
        # Its lines are those of another function.
        yield from differences(path + "[0]", recorded[0][:7], answered[0][:7])
    elif isinstance(recorded, list) and isinstance(answered, list):
        yield from differences(path, dict(enumerate(recorded)), dict(enumerate(answered)))
    elif isinstance(recorded, dict) and isinstance(answered, dict):
        for key in sorted(recorded | answered):
            yield from differences(
                f"{path}.{key}", recorded.get(key, MISSING), answered.get(key, MISSING)
            )
    elif recorded != answered and not (isinstance(answered, str) and matches(recorded, answered)):
        yield f"{path}: {answered!r} in place of {recorded!r}"


def compare(test: str, step: str, answer: Any) -> None:
    if "ResponseMetadata" in answer:
        status = answer["ResponseMetadata"]["HTTPStatusCode"]
        answer["ResponseMetadata"] = {"HTTPHeaders": {}, "HTTPStatusCode": status}
    for line in differences(test, RECORDED[test][step], answer):
        print(line)


def results() -> None:
    create("f", Timeout=60, Publish=True)
    answer = invoke("f", {"say": "{}", "return": {}}, LogType="Tail")
    log = base64.b64decode(answer["LogResult"]).decode().splitlines(keepends=True)
    compare("invocation_with_logs[python3.10]", "invoke", answer)
    compare("invocation_with_logs[python3.10]", "logs", {"logs": log})
    for kind, answer in {
        "request_response[python3.10]": invoke("f"),
        "dry_run[python3.10]": invoke("f", InvocationType="DryRun"),
        "no_return_payload[python-RequestResponse]": invoke("f", {"return": None}),
    }.items():
        compare("invocation_type_" + kind, "invoke-result", answer)
    answer = invoke("f", {"foo": "bar with 'quotes\""}, Qualifier="1", LogType="Tail")
    compare("invocation_with_qualifier", "invocation-response", answer)


def function_errors() -> None:
    create("brief", Timeout=1)
    for how in ("exit", "fail"):
        create(how, Environment={"Variables": {"AT_START": how}})
    for test, answer in {
        "handler_error": invoke("f", {"fail": "Handler fails"}),
        "handler_exit": invoke("f", {"exit": 0}),
        "runtime_exit": invoke("exit"),
        "runtime_error": invoke("fail"),
    }.items():
        compare("lambda_" + test, "invocation_error", answer)
    compare("lambda_invoke_with_timeout", "invoke-result", invoke("brief", {"sleep": 60}))
    compare("lambda_too_large_response", "invoke_result", invoke("f", {"bytes": 7 << 20}))


def post(url: str, rest: str, body: Any, headers: dict[str, str]) -> HTTPResponse:
    address = urlsplit(url)
    connection = HTTPConnection(address.netloc)
    headers = headers | {"Content-Type": "application/json"}
    connection.request("POST", address.path + rest, json.dumps(body), headers)
    return connection.getresponse()


def url_answers(url: str) -> None:
    for case, result in {
        "dict": {"hello": "world"},
        "http-response": {"statusCode": 200, "body": "body123"},
        "http-response-json": {"statusCode": 200, "body": '{"hello": "world"}'},
        "list-mixed": ["hello", 3, True],
        "string": "hello",
        "integer": 3,
        "float": 3.1,
        "boolean": True,
    }.items():
        answer = post(url, "", result, {})
        text = answer.read().decode()
        seen = {
            "statuscode": answer.status,
            "headers": {name: answer.headers[name] for name in ("Content-Length", "Content-Type")},
            "content": json.loads(text) if text.startswith("{") else text,
        }
        compare(f"lambda_url_invocation[{case}]", "lambda_url_invocation", seen)


def url_event(url: str) -> None:
    headers = {
        "Accept": "*/*",
        "Accept-Encoding": "gzip, deflate",
        "ExTrA-HeadErs": "With WeiRd CapS",
        "User-Agent": "test/echo",
    }
    rest = "/pa2%25Fth/1?q=query&multiQuery=foo&multiQuery=%2Fbar"
    event = json.load(post(url, rest, {"foo": "bar"}, headers))
    seen = {
        "args": event["queryStringParameters"],
        "data": json.loads(event["body"]),
        "domain": event["requestContext"]["domainName"],
        "headers": event["headers"],
        "method": event["requestContext"]["http"]["method"],
        "origin": event["requestContext"]["http"]["sourceIp"],
        "path": event["requestContext"]["http"]["path"],
    }
    compare("lambda_url_echo_http_fixture_default", "url_response", seen)


def urls() -> None:
    url = client.create_function_url_config(FunctionName="f", AuthType="NONE")["FunctionUrl"]
    client.add_permission(
        FunctionName="f",
        StatementId="url",
        Action="lambda:InvokeFunctionUrl",
        Principal="*",
        FunctionUrlAuthType="NONE",
    )
    url_answers(url)
    url_event(url)


def refusals() -> None:
    compare("invoke_exceptions", "invoke_function_doesnotexist", invoke("doesnotexist"))
    compare("lambda_alias_moving", "invocation_exc_not_existent", invoke("f:non-existent-alias"))
    answer = invoke("arn:aws:lambda:us-east-1:123400000000@function:myfn")
    compare("invalid_invoke", "invoke_function_name_pattern_exc", answer)
    for name, payload in {"body": b"n\x87r", "message": b"\x99\xeb,j"}.items():
        test = next(test for test in RECORDED if f"encoding_error[{name}" in test)
        compare(test, "invoke_function_invalid_payload_" + name, invoke("f", payload))
    client.put_function_concurrency(FunctionName="f", ReservedConcurrentExecutions=0)
    compare("reserved_concurrency", "exc_no_cap_requestresponse", invoke("f"))


def names() -> None:
    for case, text in NAMES.items():
        name, _, qualifier = text.partition(" ")
        error = invoke(name, **({"Qualifier": qualifier} if qualifier else {}))["Error"]
        if error["Code"] == "ValidationException":
            count, errors = error.pop("Message").split(" validation error detected: ")
            error |= {"Count": int(count), "Errors": [errors]}
        test = f"function_name_and_qualifier_validation[{case}-invoke]"
        compare(test, "invoke_exception", error)


if __name__ == "__main__":
    results()
    function_errors()
    urls()
    refusals()
    names()
