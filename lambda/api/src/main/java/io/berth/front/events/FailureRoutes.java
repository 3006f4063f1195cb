package io.berth.front.events;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.concurrent.TenantPool;
import io.berth.events.EventClient;
import io.berth.events.EventState;
import io.berth.events.Outcome;
import io.berth.events.Page;
import io.berth.front.control.StoreErrors;
import io.berth.front.http.LambdaError;
import io.berth.front.http.Request;
import io.berth.front.http.Response;
import io.berth.front.http.Routes;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;

/** Lets the web console group a tenant's failed events, read their payloads and replay them. */
final class FailureRoutes {
    private static final int THREADS = 4;
    private static final int PAYLOAD_BYTES_SHOWN = 64 << 10;

    private final EventClient store;

    /** {@code text} is the start of a payload that has {@code bytes} in all. */
    record Payload(String text, int bytes, boolean isCut) {}

    /** An event is skipped if it is gone, is not failed any more, or cannot run again. */
    record Replay(int replayed, int skipped) {}

    FailureRoutes(final EventClient store) {
        this.store = store;
    }

    void addTo(final Routes routes) {
        final TenantPool threads = new TenantPool("berth-front-failures", THREADS);
        routes.addBlocking("GET", "/page/failures", threads::of, StoreErrors.reported(this::groups))
                .forPage();
        routes.addBlocking("GET", "/page/payload", threads::of, StoreErrors.reported(this::payload))
                .forPage();
        routes.addBlocking("POST", "/page/replay", threads::of, StoreErrors.reported(this::replay))
                .forPage();
    }

    private Response groups(final Request request) {
        final String function = Objects.toString(request.query("function"), "");
        final List<FailureGroup> groups =
                FailureGroup.of(
                        store.list(
                                        request.tenant(),
                                        function,
                                        EventState.FAILED,
                                        "",
                                        Page.MAX_ITEMS)
                                .items());
        return uncached(Map.of("groups", groups));
    }

    /** The payloads of events that may still succeed are of no use for finding a fault. */
    private Response payload(final Request request) {
        final UUID id = idOf(Objects.toString(request.query("id"), ""));
        final byte[] payload =
                store.find(request.tenant(), id)
                        .filter(event -> event.state() == EventState.FAILED)
                        .flatMap(event -> store.payload(request.tenant(), id))
                        .orElseThrow(
                                () -> LambdaError.notFound("There is no failed event " + id + "."));
        final int shown = Math.min(payload.length, PAYLOAD_BYTES_SHOWN);
        return uncached(
                new Payload(
                        new String(payload, 0, shown, UTF_8),
                        payload.length,
                        shown < payload.length));
    }

    private Response replay(final Request request) {
        final JsonNode ids = request.json().path("ids");
        if (!ids.isArray() || ids.isEmpty() || ids.size() > Page.MAX_ITEMS) {
            throw LambdaError.invalidParameter(
                    "'ids' must list 1 to " + Page.MAX_ITEMS + " failed events.");
        }
        final List<Outcome> outcomes =
                store.replay(
                        request.tenant(), ids.valueStream().map(id -> idOf(id.asText())).toList());
        final int replayed = Collections.frequency(outcomes, Outcome.OK);
        return uncached(new Replay(replayed, outcomes.size() - replayed));
    }

    private static UUID idOf(final String text) {
        return ApiValues.uuid(text)
                .orElseThrow(() -> LambdaError.invalidParameter("An event's ID is a UUID."));
    }

    private static Response uncached(final Object json) {
        return Response.json(200, json).header("Cache-Control", "no-store");
    }
}
