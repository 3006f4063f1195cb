package io.berth.front.invoke;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.aws.FunctionName;
import io.berth.catalog.StoredFunction.Recursion;
import io.berth.client.InvocationResult;
import io.berth.client.InvokeOptions;
import io.berth.client.ResultStream;
import io.berth.client.protocol.LeaderContact;
import io.berth.front.http.LambdaError;
import io.berth.front.lookup.LeaderWatch;
import io.berth.invoker.Invocation;
import io.berth.invoker.Invoker;
import io.berth.wire.CallAttributes;
import io.berth.wire.TraceHeader;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class RecursionGuardTest implements Invoker {
    private static final int ENDLESS = 100;

    private final Map<String, Recursion> settings = new ConcurrentHashMap<>();
    private final List<String> lookups = new CopyOnWriteArrayList<>();
    private final List<String> notes = new CopyOnWriteArrayList<>();
    private volatile long nowNs;
    private final RecursionPolicies policies =
            new RecursionPolicies(
                    this::lookUp,
                    new LeaderWatch(() -> new LeaderContact(0, 1, Long.MAX_VALUE), () -> nowNs));
    private final RecursionGuard guard =
            new RecursionGuard(this, policies, (call, result, text) -> notes.add(text));
    private volatile String trace;

    private Recursion lookUp(final FunctionName function) {
        lookups.add(function.name());
        if (!settings.containsKey(function.name())) {
            throw LambdaError.service("The cluster has no leader.");
        }
        return settings.get(function.name());
    }

    /** Treats the trace as a worker does. */
    @Override
    public CompletableFuture<InvocationResult> invoke(final Invocation call) {
        final String given = call.options().attributes().traceId();
        trace = given.isEmpty() ? TraceHeader.start(call.function().inCluster()) : given;
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<ResultStream> stream(final Invocation call) {
        return invoke(call).thenApply(none -> null);
    }

    private static FunctionName nameOf(final String function) {
        return new FunctionName("shop", "", function, "live");
    }

    /** Lets the functions call each other in turn, and returns the number of calls that ran. */
    private int loop(
            final Function<Invocation, CompletableFuture<?>> send, final String... functions) {
        trace = "";
        for (int calls = 0; calls < ENDLESS; calls++) {
            final InvokeOptions options =
                    InvokeOptions.defaults().withAttributes(CallAttributes.NONE.withTraceId(trace));
            try {
                send.apply(
                                new Invocation(
                                        nameOf(functions[calls % functions.length]),
                                        new byte[0],
                                        options,
                                        null,
                                        0))
                        .join();
            } catch (final CompletionException ex) {
                final LambdaError error = (LambdaError) ex.getCause();
                assertEquals(
                        "400 RecursiveInvocationException", error.status() + " " + error.type());
                return calls;
            }
        }
        return ENDLESS;
    }

    @Test
    void shouldStopTheSeventeenthCallAndLookUpNothingBefore() {
        settings.put("f", Recursion.TERMINATE);
        assertEquals(16, loop(guard::invoke, "f"));
        assertEquals(List.of("f"), lookups);
        assertTrue(notes.get(0).startsWith("stopped a recursive loop"), notes.toString());
        assertEquals(16, loop(guard::stream, "f"));
    }

    @Test
    void shouldFollowAChangedSettingAtOnce() {
        settings.put("f", Recursion.ALLOW);
        assertEquals(ENDLESS, loop(guard::invoke, "f"));
        assertEquals(List.of(), notes);

        settings.put("f", Recursion.TERMINATE);
        policies.forget(nameOf("f").withQualifier(null));
        assertEquals(16, loop(guard::invoke, "f"));
    }

    @Test
    void shouldStopALoopThatOnlyOneOfItsFunctionsAllows() {
        settings.putAll(Map.of("allows", Recursion.ALLOW, "other", Recursion.TERMINATE));
        assertTrue(loop(guard::invoke, "allows", "other") < ENDLESS);
        assertTrue(loop(guard::invoke, "other", "allows") < ENDLESS);
    }

    @Test
    void shouldRunCallsWhileTheSettingCannotBeRead() {
        assertEquals(ENDLESS, loop(guard::invoke, "f"));
    }

    @Test
    void shouldStopALoopByTheLastKnownSettingWithoutALeader() {
        settings.put("f", Recursion.TERMINATE);
        loop(guard::invoke, "f");

        settings.clear();
        nowNs = TimeUnit.MINUTES.toNanos(4);

        assertEquals(16, loop(guard::invoke, "f"));
    }
}
