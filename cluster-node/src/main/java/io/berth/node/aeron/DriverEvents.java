package io.berth.node.aeron;

import io.aeron.Aeron;
import org.agrona.concurrent.AgentInvoker;

/**
 * Reads an Aeron client's backlog of events from its driver. Every client gets the events of all
 * streams, but Aeron's components read only one per cycle. With many sessions, their own responses
 * would wait for seconds.
 */
public final class DriverEvents {
    private static final int MAX_EVENTS = 256;

    private DriverEvents() {}

    /**
     * Reads the waiting events of a client without a thread. Call it between its owner's cycles.
     */
    public static int drain(final Aeron aeron) {
        final AgentInvoker conductor = aeron.conductorAgentInvoker();
        int events = 0;
        while (events < MAX_EVENTS && conductor.invoke() > 0) {
            events++;
        }
        return events;
    }
}
