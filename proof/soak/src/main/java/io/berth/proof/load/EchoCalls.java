package io.berth.proof.load;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.berth.schemas.protocol.PlacementKind;
import io.netty.buffer.ByteBuf;
import java.util.List;

/**
 * Calls of {@link EchoScript}s through Lambda's API, without a signature.
 *
 * @param payloadBytes the least size of a payload.
 */
public record EchoCalls(List<String> functions, int payloadBytes) implements HttpCalls {
    @Override
    public byte[] request(final int index, final int functionIndex, final long runNs) {
        final String payload = EchoScript.payload(index, runNs, payloadBytes);
        return ("POST /2015-03-31/functions/"
                        + functions.get(functionIndex)
                        + "/invocations HTTP/1.1\r\nHost: localhost\r\nContent-Length: "
                        + payload.length()
                        + "\r\n\r\n"
                        + payload)
                .getBytes(US_ASCII);
    }

    @Override
    public PlacementKind check(final int index, final long runNs, final ByteBuf result) {
        final PlacementKind kind =
                EchoScript.kindOf(
                        EchoScript.payload(index, runNs, payloadBytes), result.toString(US_ASCII));
        return kind == PlacementKind.NONE ? null : kind;
    }

    @Override
    public boolean isRoute() {
        return false;
    }
}
