package io.berth.invoker;

import io.berth.client.BerthClient;
import io.berth.client.ClusterHandle;
import io.berth.client.InvocationResult;
import io.berth.client.InvokeClientContext;
import io.berth.client.ResultStream;
import io.berth.client.protocol.ClientSettings;
import io.berth.concurrent.Throttle;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Runs functions for a front end or an event store. No method blocks. Futures are never cancelled,
 * so a call continues when its connection closes, unless its {@link Invocation.CallerWatch} ends
 * it. An expected error is a {@code Failure}.
 */
public interface Invoker {
    /** Invokes a function and buffers its whole result. */
    CompletableFuture<InvocationResult> invoke(Invocation invocation);

    /** Invokes a function and streams its result. */
    CompletableFuture<ResultStream> stream(Invocation invocation);

    /** Returns an invoker that sends every invocation through the client as a separate call. */
    static Invoker of(final BerthClient client) {
        return new Invoker() {
            @Override
            public CompletableFuture<InvocationResult> invoke(final Invocation call) {
                return client.invoke(call.target(), new CallPayload(call), call.options());
            }

            @Override
            public CompletableFuture<ResultStream> stream(final Invocation call) {
                final ResultStream stream =
                        client.stream(call.target(), new CallPayload(call), call.options());
                call.caller().onLeave(stream.result()::requestCancel);
                return CompletableFuture.completedFuture(stream);
            }
        };
    }

    /**
     * Returns the settings of a client whose runs outlive it, so that a retry through another
     * process can fetch the result. Each of its errors is logged once a minute.
     */
    static InvokeClientContext contextOf(
            final ClusterHandle cluster, final boolean pipelining, final Consumer<String> log) {
        final Throttle errors = new Throttle(TimeUnit.MINUTES.toNanos(1), System::nanoTime);
        final Consumer<ClientSettings.Draft> settings =
                draft -> {
                    draft.pipelining = pipelining;
                    draft.slotsWanted = ClientSettings.MAX_SLOTS;
                    draft.runsOutlive = true;
                };
        return cluster.invokeContext()
                .settings(ClientSettings.defaults().with(settings))
                .maxWorkerConnections(1_024)
                .namesProblems(false)
                .errorHandler(
                        error -> {
                            if (errors.admits(error.toString())) {
                                log.accept("cluster client: " + error);
                            }
                        });
    }
}
