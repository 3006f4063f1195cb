package io.berth.proof.load;

import io.berth.schemas.protocol.PlacementKind;

/**
 * The function of a load over HTTP. Its payload is a JSON string that starts with the nanoseconds
 * to wait. It returns that string, after a letter that tells whether the call is its first.
 */
public enum EchoScript {
    NODE(
            """
            const { setTimeout } = require("node:timers/promises");

            let kind = "C";

            /** @type {(event: string) => Promise<string>} */
            exports.handler = async (event) => {
              const result = kind + event;
              kind = "W";
              const ms = parseInt(event, 10) / 1e6;
              return ms > 0 ? setTimeout(ms, result) : result;
            };
            """),
    PYTHON(
            """
            import time

            kind = "C"


            def handler(event: str, context: object) -> str:
                global kind
                result, kind = kind + event, "W"
                time.sleep(int(event.partition(":")[0]) / 1e9)
                return result
            """);

    private final String source;

    EchoScript(final String source) {
        this.source = source;
    }

    public String source() {
        return source;
    }

    /** Returns a payload that no other call has, padded to at least {@code bytes}. */
    public static String payload(final int index, final long runNs, final int bytes) {
        final String start = "\"" + runNs + ':' + index;
        return start + "x".repeat(Math.max(0, bytes - start.length() - 1)) + '"';
    }

    /** Returns COLD or WARM, or NONE if the result is not that of the payload. */
    static PlacementKind kindOf(final String payload, final String result) {
        if (result.length() != payload.length() + 1
                || !result.regionMatches(2, payload, 1, payload.length() - 1)) {
            return PlacementKind.NONE;
        }
        if (result.startsWith("\"C")) {
            return PlacementKind.COLD;
        }
        return result.startsWith("\"W") ? PlacementKind.WARM : PlacementKind.NONE;
    }
}
