package io.berth.transport;

import io.aeron.driver.MediaDriver;
import io.berth.link.LinkLoop;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.AgentTerminationException;
import org.agrona.concurrent.IdleStrategy;

/**
 * Serves a media driver's links in each of its duty cycles, so that whoever waits for the driver
 * also keeps the links running.
 */
public final class LinkedDriver {
    private LinkedDriver() {}

    /** Returns what runs a driver without a thread of its own. */
    public static AgentInvoker invoker(final MediaDriver driver, final SocketWaiter waiter) {
        return invoker(driver, driver.sharedAgentInvoker(), waiter);
    }

    /** The same for a driver whose duty cycle is run by the given invoker. */
    public static AgentInvoker invoker(
            final MediaDriver driver, final AgentInvoker cycle, final SocketWaiter waiter) {
        if (waiter == null || waiter.links() == null) {
            return cycle;
        }
        final AgentInvoker invoker =
                new AgentInvoker(
                        driver.context().countedErrorHandler(),
                        null,
                        new Cycle(cycle, waiter.links().loop()));
        invoker.start();
        return invoker;
    }

    /** Returns the idle strategy for a driver with a thread of its own. */
    public static IdleStrategy idleStrategy(final IdleStrategy idle, final SocketWaiter waiter) {
        return waiter.links() == null ? idle : new BetweenCycles(idle, waiter.links().loop());
    }

    private record Cycle(AgentInvoker driver, LinkLoop links) implements Agent {
        @Override
        public int doWork() {
            if (driver.isClosed()) {
                throw new AgentTerminationException("the media driver has stopped");
            }
            // Searching for readable links comes last, so that it does not delay what is to be
            // sent.
            final boolean hasNews = links.hasWork();
            int work = (hasNews ? links.poll() : 0) + driver.invoke();
            links.flush();
            if (!hasNews) {
                work += links.poll();
                links.flush();
            }
            return work;
        }

        @Override
        public String roleName() {
            return "driver-and-links";
        }
    }

    private record BetweenCycles(IdleStrategy strategy, LinkLoop links) implements IdleStrategy {
        @Override
        public void idle(final int workCount) {
            links.flush();
            strategy.idle(workCount + links.poll());
        }

        @Override
        public void idle() {
            idle(0);
        }

        @Override
        public void reset() {
            strategy.reset();
        }
    }
}
