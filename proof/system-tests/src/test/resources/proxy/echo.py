"""The service of echo.proto, which passes messages on as bytes."""
import concurrent.futures
import sys
import threading

import grpc

PORT = sys.argv[1]


def once(message, context):
    context.set_trailing_metadata([("checksum", "7")])
    return message


def hang(message, context):
    ended = threading.Event()
    context.add_callback(ended.set)
    ended.wait()
    return message


METHODS = {
    "Once": grpc.unary_unary_rpc_method_handler(once),
    "Twice": grpc.unary_stream_rpc_method_handler(lambda message, _: iter([message, message])),
    "Last": grpc.stream_unary_rpc_method_handler(lambda messages, _: list(messages)[-1]),
    "Each": grpc.stream_stream_rpc_method_handler(lambda messages, _: messages),
    "Port": grpc.unary_unary_rpc_method_handler(lambda *_: bytes([10, len(PORT)]) + PORT.encode()),
    "Fail": grpc.unary_unary_rpc_method_handler(
        lambda _, context: context.abort(grpc.StatusCode.NOT_FOUND, "no such text")
    ),
    "Hang": grpc.unary_unary_rpc_method_handler(hang),
}
server = grpc.server(
    concurrent.futures.ThreadPoolExecutor(4),
    [grpc.method_handlers_generic_handler("Echo", METHODS)],
)
server.add_insecure_port("127.0.0.1:" + PORT)
server.start()
server.wait_for_termination()
