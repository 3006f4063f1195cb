package io.berth.front.invoke;

import io.berth.client.InvocationResult;
import io.berth.invoker.Invocation;

/** Tells a function's owner what the front end did with a call. Never blocks or throws. */
@FunctionalInterface
public interface CallNotes {
    /**
     * @param result the call's result, or null if it has none.
     */
    void add(Invocation call, InvocationResult result, String text);
}
