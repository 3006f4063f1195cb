package io.berth.front.events;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.concurrent.TenantPool;
import io.berth.events.EventClient;
import io.berth.events.EventInfo;
import io.berth.events.EventState;
import io.berth.events.Page;
import io.berth.events.QueueInfo;
import io.berth.front.control.StoreErrors;
import io.berth.front.http.LambdaError;
import io.berth.front.http.Request;
import io.berth.front.http.Response;
import io.berth.front.http.Routes;
import io.berth.json.Json;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** The routes that show events: one by its ID, and a tenant's for the web console. */
final class StatusRoutes {
    private static final int THREADS = 4;
    private static final int FAILED_SHOWN = 20;

    private final EventClient store;

    StatusRoutes(final EventClient store) {
        this.store = store;
    }

    void addTo(final Routes routes) {
        final TenantPool threads = new TenantPool("berth-front-events", THREADS);
        routes.addBlocking(
                        "GET",
                        "/berth/events/{id}",
                        threads::of,
                        StoreErrors.reported(this::status))
                .allowsInvokeOnlyKeys();
        routes.addBlocking("GET", "/page/events", threads::of, StoreErrors.reported(this::overview))
                .forPage();
    }

    private Response status(final Request request) {
        final String id = request.parameter("id");
        final UUID uuid =
                ApiValues.uuid(id)
                        .orElseThrow(
                                () ->
                                        LambdaError.invalidParameter(
                                                "An event's ID is a UUID: use the request ID of the 202 response."));
        final Optional<EventInfo> event = store.find(request.tenant(), uuid);
        if (event.isEmpty()) {
            throw LambdaError.notFound(
                    "Event " + id + " was never accepted, or it ended too long ago.");
        }
        return uncached(show(event.get()));
    }

    private Response overview(final Request request) {
        final Optional<Page<QueueInfo>> queues =
                StoreErrors.ifStoreExists(() -> store.queues(request.tenant(), ""));
        final ObjectNode json =
                Json.object()
                        .put("hasStore", queues.isPresent())
                        .put("isCut", queues.isPresent() && !queues.get().next().isEmpty());
        final ArrayNode rows = json.putArray("queues");
        final ArrayNode failed = json.putArray("failed");
        for (final QueueInfo queue : queues.map(Page::items).orElse(List.of())) {
            rows.addObject()
                    .put("name", queue.function())
                    .put("isPaused", queue.paused())
                    .put("waiting", queue.counts().waiting())
                    .put("running", queue.counts().running())
                    .put("failed", queue.counts().failed())
                    .put("overdueMs", queue.overdueMs());
            if (queue.counts().failed() > 0 && queue.function().equals(request.query("function"))) {
                store.list(request.tenant(), queue.function(), EventState.FAILED, "", FAILED_SHOWN)
                        .items()
                        .forEach(event -> failed.add(show(event)));
            }
        }
        return uncached(json);
    }

    private static ObjectNode show(final EventInfo event) {
        final ObjectNode json =
                Json.object()
                        .put("id", event.id().toString())
                        .put("function", event.target().qualifiedName())
                        .put("state", event.state().name())
                        .put("runs", event.runs())
                        .put("replays", event.replays())
                        .put("acceptedAt", Instant.ofEpochMilli(event.acceptedAtMs()).toString())
                        .put("changedAt", Instant.ofEpochMilli(event.changedAtMs()).toString())
                        .put("condition", event.condition())
                        .put("error", event.error())
                        .put("payloadBytes", event.payloadBytes());
        if (!event.tenantId().isEmpty()) {
            json.put("tenantId", event.tenantId());
        }
        return event.state() == EventState.WAITING ? json.put("dueInMs", event.dueInMs()) : json;
    }

    private static Response uncached(final ObjectNode json) {
        return Response.json(200, json).header("Cache-Control", "no-store");
    }
}
