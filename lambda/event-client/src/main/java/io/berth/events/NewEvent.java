package io.berth.events;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.events.wire.Ranges;
import io.berth.events.wire.Since;
import io.berth.storage.Sha256;
import io.berth.wire.TenantIds;
import io.berth.wire.TraceHeader;
import java.time.Duration;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/**
 * An asynchronous invocation to submit.
 *
 * @param id unique within the tenant. The function sees it as its request ID in every run.
 * @param delayMs the time before the first run.
 * @param traceId the function's {@code X-Amzn-Trace-Id}, or empty to start a trace.
 * @param tenantId for a function in tenant isolation mode; otherwise empty.
 */
public record NewEvent(
        UUID id,
        Target target,
        byte[] payload,
        long delayMs,
        String traceId,
        @Since(5) String tenantId) {
    /** The event store's first feature level that keeps tenant IDs. */
    public static final int TENANT_ID_LEVEL = 5;

    public static final int MAX_PAYLOAD = Ranges.MAX_PAYLOAD;
    public static final long MAX_DELAY_MS = TimeUnit.DAYS.toMillis(365);

    public NewEvent {
        Objects.requireNonNull(id, "id");
        Objects.requireNonNull(target, "target");
        Ranges.within("the size of an event's payload in bytes", payload.length, 0, MAX_PAYLOAD);
        Ranges.within("the delay in ms", delayMs, 0, MAX_DELAY_MS);
        Ranges.within("the length of the trace ID", traceId.length(), 0, TraceHeader.MAX_LENGTH);
        if (!tenantId.isEmpty()) {
            TenantIds.require(tenantId);
        }
    }

    /** Creates an event without a tenant ID. */
    public NewEvent(
            final UUID id,
            final Target target,
            final byte[] payload,
            final long delayMs,
            final String traceId) {
        this(id, target, payload, delayMs, traceId, "");
    }

    /** Returns an event with a random ID and no delay. */
    public static NewEvent of(final Target target, final byte[] payload) {
        return new NewEvent(UUID.randomUUID(), target, payload, 0, "");
    }

    /**
     * Derives the ID from an idempotency key, so that the function gets one event for each key.
     * Each tenant ID has keys of its own, so call {@link #withTenantId} first.
     */
    public NewEvent withKey(final String key) {
        final String scope = tenantId.isEmpty() ? "key" : "key of " + tenantId;
        return new NewEvent(
                idOf(scope + '\0' + target.qualifiedName() + '\0' + key),
                target,
                payload,
                delayMs,
                traceId,
                tenantId);
    }

    public NewEvent withTenantId(final String other) {
        return new NewEvent(id, target, payload, delayMs, traceId, other);
    }

    public NewEvent withDelay(final Duration delay) {
        return new NewEvent(id, target, payload, delay.toMillis(), traceId, tenantId);
    }

    /** Returns the ID that stands for a text. */
    public static UUID idOf(final String text) {
        final String digest = Sha256.of(text.getBytes(UTF_8));
        return new UUID(
                Long.parseUnsignedLong(digest, 0, 16, 16),
                Long.parseUnsignedLong(digest, 16, 32, 16));
    }
}
