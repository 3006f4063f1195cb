package io.berth.front.control;

import io.berth.events.EventStoreException;
import io.berth.events.Mapping;
import io.berth.events.Outcome;
import io.berth.front.http.LambdaError;
import io.berth.front.http.Routes;
import io.berth.functions.EventSettings;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Turns the event store's refusals into Lambda's errors. */
public final class StoreErrors {
    private static final long RETRY_AFTER_NS = TimeUnit.SECONDS.toNanos(1);

    private StoreErrors() {}

    /** Returns the error for an outcome that means the same in every operation. */
    public static LambdaError of(final Outcome outcome) {
        return switch (outcome) {
            case NO_STORE ->
                    LambdaError.invalidParameter(
                            "This cluster has no event store, which asynchronous invocations,"
                                    + " schedules and event sources need. An operator can add one with 'berth events"
                                    + " init', or locally with 'berth cluster start"
                                    + " --event-members 1'.");
            case NOT_ALLOWED ->
                    LambdaError.denied(
                            "The event store rejects this front end's key for the tenant: an"
                                    + " operator can grant access with 'berth keys add'.");
            case TENANT_FULL ->
                    full(
                            "the tenant's quota in the event store is full; cancel waiting or failed"
                                    + " events, or raise it with 'berth events limits --tenant-quota'");
            case STORE_FULL ->
                    full(
                            "the event store is full; an operator can enlarge it with 'berth events"
                                    + " limits --store-size'");
            case TOO_MANY ->
                    LambdaError.invalidParameter(
                            "A tenant may have %s event source mappings, and a cluster %s: delete some."
                                    .formatted(Mapping.MAX_PER_TENANT, Mapping.MAX_MAPPINGS));
            case DISK_FULL ->
                    full("the event store's disk is nearly full; an operator must free space");
            case UNAVAILABLE ->
                    LambdaError.service(
                            "The event store has no leader or is overloaded. Nothing has changed;"
                                    + " send the request again.");
            case UNKNOWN ->
                    LambdaError.service(
                            "The event store did not confirm the request. It is safe to send again.");
            case LEVEL_TOO_LOW -> LambdaError.invalidParameter(EventSettings.LEVEL_TOO_LOW);
            case OK, DUPLICATE, CONFLICT, NOT_FOUND, TENANT_ID ->
                    throw new IllegalStateException("the event store responded with " + outcome);
        };
    }

    private static LambdaError full(final String detail) {
        return LambdaError.throttled("CallerRateLimitExceeded", RETRY_AFTER_NS, detail);
    }

    /** Throws unless the store has made the change. */
    public static void check(final Outcome outcome) {
        if (!outcome.isAccepted()) {
            throw of(outcome);
        }
    }

    /** Returns a handler that reports the event client's exceptions as Lambda's errors. */
    public static Routes.BlockingHandler reported(final Routes.BlockingHandler handler) {
        return request -> call(() -> handler.handle(request));
    }

    /**
     * Returns the result of some requests, and reports the event client's exceptions as Lambda's
     * errors.
     */
    public static <T> T call(final Supplier<T> requests) {
        try {
            return requests.get();
        } catch (final EventStoreException failure) {
            throw of(failure.outcome());
        } catch (final IllegalArgumentException invalid) {
            throw LambdaError.invalidParameter(invalid.getMessage());
        }
    }

    /** Returns the result of a query, or nothing if the cluster has no event store. */
    public static <T> Optional<T> ifStoreExists(final Supplier<T> query) {
        try {
            return Optional.of(query.get());
        } catch (final EventStoreException failure) {
            if (failure.outcome() == Outcome.NO_STORE) {
                return Optional.empty();
            }
            throw failure;
        }
    }
}
