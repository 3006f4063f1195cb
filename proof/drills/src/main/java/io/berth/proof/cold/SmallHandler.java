package io.berth.proof.cold;

import java.util.Map;

/** A small function for Lambda's Java runtime. It is packaged alone in a jar. */
public final class SmallHandler {
    public String handleRequest(final Map<String, Object> event) {
        return "hello " + event.get("name");
    }
}
