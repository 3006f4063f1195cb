package io.berth.front.events;

import io.berth.aws.FunctionName;
import io.berth.events.NewEvent;
import io.berth.events.Outcome;
import io.berth.front.control.StoreErrors;
import io.berth.front.http.LambdaError;
import io.berth.front.http.Request;
import io.berth.front.http.Response;
import io.berth.front.invoke.InvokeRoutes;
import io.berth.front.invoke.Outcomes;
import io.berth.front.invoke.RecursionGuard;
import io.berth.invoker.Invocation;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.regex.Pattern;

/** Hands the calls of the invocation type Event to the event store. It never blocks. */
public final class AsyncInvoke implements InvokeRoutes.EventHandler {
    private static final String KEY = "X-Berth-Idempotency-Key";
    private static final String DELAY = "X-Berth-Delay-Seconds";
    private static final Pattern KEY_FORM = Pattern.compile("[ -~]{1,256}");
    private static final Pattern DELAY_FORM = Pattern.compile("\\d{1,9}");
    private static final long MAX_DELAY_S = TimeUnit.MILLISECONDS.toSeconds(NewEvent.MAX_DELAY_MS);

    private final Function<NewEvent, CompletableFuture<Outcome>> store;
    private final RecursionGuard recursion;

    /** {@code store} submits an event as {@link io.berth.events.EventClient#submit} does. */
    public AsyncInvoke(
            final Function<NewEvent, CompletableFuture<Outcome>> store,
            final RecursionGuard recursion) {
        this.store = store;
        this.recursion = recursion;
    }

    @Override
    public CompletableFuture<Response> accept(final Request request, final Invocation call) {
        if (call.payload().length > NewEvent.MAX_PAYLOAD) {
            throw LambdaError.tooLarge(
                    "The payload has %s bytes, but the invocation type Event allows at most %s."
                            .formatted(call.payload().length, NewEvent.MAX_PAYLOAD));
        }
        final String key = keyOf(request, call);
        final long delayMs = delayMsOf(request);
        return recursion.guard(call, counted -> submit(counted, key, delayMs));
    }

    /** Returns what identifies the event when the request is repeated, or null. */
    private static String keyOf(final Request request, final Invocation call) {
        final String key = request.header(KEY);
        if (key == null) {
            final String ofSdk = call.sdkInvocationId();
            return ofSdk == null || ofSdk.isBlank() ? null : "sdk\0" + ofSdk;
        }
        if (!KEY_FORM.matcher(key).matches()) {
            throw LambdaError.invalidParameter(
                    KEY + " must have 1 to 256 printable ASCII characters.");
        }
        return key;
    }

    private static long delayMsOf(final Request request) {
        final String seconds = request.headers().get(DELAY, "0");
        if (!DELAY_FORM.matcher(seconds).matches() || Long.parseLong(seconds) > MAX_DELAY_S) {
            throw LambdaError.invalidParameter(
                    DELAY + " must be a whole number from 0 to " + MAX_DELAY_S + ".");
        }
        return TimeUnit.SECONDS.toMillis(Long.parseLong(seconds));
    }

    private CompletableFuture<Response> submit(
            final Invocation call, final String key, final long delayMs) {
        final NewEvent unique =
                new NewEvent(
                        Invocation.newId(),
                        ApiValues.targetOf(call.function()),
                        call.payload(),
                        delayMs,
                        call.options().attributes().traceId(),
                        call.options().attributes().tenantId());
        final NewEvent event = key == null ? unique : unique.withKey(key);
        final String id = event.id().toString();
        return store.apply(event)
                .thenApply(
                        outcome -> {
                            final Response response =
                                    outcome.isAccepted()
                                            ? Response.empty(202)
                                            : refusal(outcome, call, id, key != null).response();
                            return response.header(Response.REQUEST_ID, id);
                        });
    }

    private static LambdaError refusal(
            final Outcome outcome, final Invocation call, final String id, final boolean hasKey) {
        final FunctionName function = call.function();
        if (outcome == Outcome.UNKNOWN && !hasKey) {
            // A retry would be a second event, so the status must be one that SDKs do not retry.
            return new LambdaError(
                    409,
                    "OutcomeUnknownException",
                    "The event may have been accepted; 'berth events show %s' tells. With %s, a retry is safe."
                            .formatted(id, KEY));
        }
        return switch (outcome) {
            case NOT_FOUND ->
                    LambdaError.of(
                            function.withQualifier(
                                            Objects.toString(
                                                    function.qualifier(), FunctionName.LATEST))
                                    .notFound());
            case CONFLICT ->
                    LambdaError.conflict(
                            "Event "
                                    + id
                                    + " has the same idempotency key but another payload."
                                    + " Use a new key for each event.");
            case TENANT_ID ->
                    Outcomes.tenantIdMismatch(call.options().attributes().tenantId().isEmpty());
            default -> StoreErrors.of(outcome);
        };
    }
}
