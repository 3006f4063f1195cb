package io.berth.front.invoke;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.front.http.Response;
import io.berth.front.http.Routes;
import io.berth.front.http.Served;
import io.berth.front.url.Integration;
import io.berth.front.url.UrlAnswer;
import io.berth.json.Json;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import org.junit.jupiter.api.Test;

/** What the JSON of callers and functions may take of the heap. */
class ForeignJsonTest {
    private static Served counting() throws IOException {
        final Routes routes = new Routes();
        routes.addBlocking("POST", "/count", request -> Response.json(200, request.json().size()));
        return new Served(routes);
    }

    @Test
    void shouldKeepNoNamesOfPayloadsResultsAndSettings() throws IOException {
        try (Served served = counting()) {
            final long before = liveHeap();
            for (int i = 0; i < 20; i++) {
                final ObjectNode object = Json.object();
                for (int name = 0; name < 20; name++) {
                    object.put(i + "n".repeat(48_000) + name, 1);
                }
                final byte[] json = Json.bytes(object);
                assertEquals(JsonToken.START_OBJECT, Json.skim(json));
                assertEquals(
                        200,
                        UrlAnswer.whole(Integration.FUNCTION_URL, "", json, why -> {}).status());
                assertEquals("200 20", served.ask("POST /count", object.toString()).summary());
            }
            assertTrue(liveHeap() - before < 20 << 20);
        }
    }

    @Test
    void shouldKeepNoNamesOfShortPayloadsThatShareAFactory() throws IOException {
        final long before = liveHeap();

        for (int i = 0; i < 2_000; i++) {
            final byte[] json = Json.bytes(Json.object().put(i + "n".repeat(10_000), 1));
            assertEquals(JsonToken.START_OBJECT, Json.skim(json));
        }

        assertTrue(liveHeap() - before < 10 << 20);
    }

    @Test
    void shouldMakeNoTreeOfCountlessParts() throws IOException {
        try (Served served = counting()) {
            assertEquals(
                    400,
                    served.ask("POST /count", "{\"a\":[" + "{},".repeat(300_000) + "1]}").status());
        }
    }

    private static long liveHeap() {
        System.gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }
}
