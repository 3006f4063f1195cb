"""The life of a function by boto3. Prints what it sees."""

import base64
import json
import os
from pathlib import Path
from typing import Any

import boto3

client = boto3.client("lambda", endpoint_url=os.environ["AWS_ENDPOINT_URL"])


def create(name: str, **settings: Any) -> str:
    """Returns its ARN."""
    created = client.create_function(
        FunctionName=name,
        Runtime="python3.11",
        Handler="function.handler",
        Role="arn:aws:iam::000000000000:role/any",
        Code={"ZipFile": Path("code.zip").read_bytes()},
        **settings,
    )
    client.get_waiter("function_active_v2").wait(FunctionName=name)
    return str(created["FunctionArn"])


def invoke(name: str, event: Any = b"", **options: Any) -> Any:
    """Returns the answer with its payload read, or the refusal."""
    payload = event if isinstance(event, bytes) else json.dumps(event)
    try:
        answer = client.invoke(FunctionName=name, Payload=payload, **options)
    except client.exceptions.ClientError as refusal:
        return refusal.response
    text = answer["Payload"].read().decode()
    return answer | {"Payload": json.loads(text) if text.startswith("{") else text}


def main() -> None:
    arn = create("by-boto3")
    answer = invoke(arn, {"say": "hello", "return": 42}, LogType="Tail")
    print(base64.b64decode(answer["LogResult"]).decode().splitlines()[1])
    print("result", answer["Payload"])
    answer = invoke(arn, {"fail": "boom"})
    print(answer["FunctionError"], answer["Payload"]["errorMessage"])
    client.publish_version(FunctionName=arn)
    client.create_alias(FunctionName=arn, Name="live", FunctionVersion="1")
    print("version", invoke(arn + ":live")["ExecutedVersion"])
    client.put_function_concurrency(FunctionName=arn, ReservedConcurrentExecutions=0)
    print(invoke(arn)["Error"]["Code"])
    client.delete_function(FunctionName=arn)
    print(invoke(arn)["Error"]["Code"])


if __name__ == "__main__":
    main()
