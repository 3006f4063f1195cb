package io.berth.events.sources;

import io.berth.control.FunctionCapacity;
import io.berth.events.Outcome;
import io.berth.events.Target;
import io.berth.events.state.Command;
import io.berth.events.state.RunResult;
import java.util.concurrent.CompletableFuture;

/**
 * The cluster and the store, as pollers use them. Any thread may call it. No method blocks, and no
 * future fails.
 */
public interface BatchTarget {
    /** Returns the function's recent limits, or null while they are being fetched. */
    FunctionCapacity capacity(Target target);

    /** Calls the function once. */
    CompletableFuture<RunResult> run(Target target, byte[] payload);

    /** Keeps a record as a failed event. */
    CompletableFuture<Outcome> keep(Command.KeepFailed record);
}
