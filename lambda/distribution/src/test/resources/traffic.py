"""Sends calls and events to front ends, without retries, and prints a line for each."""

import itertools
import json
import os
import sys
import threading
import time

import boto3
from botocore.config import Config

CONFIG = Config(retries={"total_max_attempts": 1}, max_pool_connections=200)
clients = [
    boto3.client("lambda", "us-east-1", endpoint_url=url, config=CONFIG) for url in sys.argv[1:]
]


def send(client, kind, number):
    start = time.time()
    try:
        response = client.invoke(
            FunctionName="marked-function", InvocationType=kind, Payload=json.dumps(number)
        )
        outcome = (
            "failed " + repr(response["Payload"].read()) if "FunctionError" in response else "ok"
        )
    except Exception as failure:
        outcome = "failed " + repr(failure)
    os.write(1, f"{start:.3f} {time.time():.3f} {kind} {outcome}\n".encode())


for number, (client, kind) in enumerate(
    itertools.cycle(itertools.product(clients, ["RequestResponse", "Event"]))
):
    if os.path.exists("stop"):
        break
    threading.Thread(target=send, args=(client, kind, number)).start()
    time.sleep(0.1)
