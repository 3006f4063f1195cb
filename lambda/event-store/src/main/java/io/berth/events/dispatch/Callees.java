package io.berth.events.dispatch;

import io.berth.events.Target;
import io.berth.events.state.Event;
import io.berth.events.state.RunResult;
import io.berth.requests.FunctionCapacity;
import java.util.function.Consumer;

/** The placement cluster, as the dispatcher uses it. No method blocks. */
public interface Callees {
    /** Returns the function's recent limits, or null while they are being fetched. */
    FunctionCapacity capacity(Target target);

    /**
     * Calls the function, and reports the result later. All attempts of one Begin share one run: a
     * later attempt takes the result of an earlier one, or bars it before it runs itself.
     *
     * @param event its row before the Begin or Resume.
     * @param payload null if it was lost to damage, in which case the call fails without a run.
     */
    void call(Event event, int begin, int attempt, byte[] payload, Consumer<RunResult> ended);
}
