"""One application for gunicorn (wsgi) and uvicorn (asgi). It responds with the digest of a body."""
import hashlib


def wsgi(environ, respond):
    digest = hashlib.sha256()
    while part := environ["wsgi.input"].read(1 << 16):
        digest.update(part)
    respond("200 OK", [("Content-Type", "text/plain")])
    return [digest.hexdigest().encode()]


async def asgi(scope, receive, send):
    if scope["type"] == "websocket":
        await receive()
        await send({"type": "websocket.accept", "subprotocol": scope["subprotocols"][0]})
        while (message := await receive())["type"] == "websocket.receive":
            await send({"type": "websocket.send", "text": message["text"].upper()})
    elif scope["type"] == "http":
        digest, more = hashlib.sha256(), True
        while more:
            message = await receive()
            digest.update(message.get("body", b""))
            more = message.get("more_body", False)
        await send(
            {
                "type": "http.response.start",
                "status": 200,
                "headers": [(b"content-type", b"text/html")],
            }
        )
        await send({"type": "http.response.body", "body": digest.hexdigest().encode()})
