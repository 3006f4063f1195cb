package io.berth.events.sources;

import io.berth.events.Outcome;
import io.berth.events.Target;
import io.berth.events.state.Command;
import io.berth.events.state.RunResult;
import io.berth.requests.FunctionCapacity;
import java.util.concurrent.CompletableFuture;

/**
 * The cluster and the store, as pollers use them. Any thread may call it. No method blocks, and no
 * future fails.
 */
public interface BatchTarget {
    /** Returns the function's recent limits, or null while they are being fetched. */
    FunctionCapacity capacity(Target target);

    /** Calls the function once. An empty trace ID starts a new trace. */
    CompletableFuture<RunResult> run(Target target, byte[] payload, String traceId);

    /**
     * Returns whether the function's recursive loops must be stopped; false if no node responds.
     */
    CompletableFuture<Boolean> stopsLoops(Target target);

    /** Keeps a record as a failed event. */
    CompletableFuture<Outcome> keep(Command.KeepFailed record);
}
