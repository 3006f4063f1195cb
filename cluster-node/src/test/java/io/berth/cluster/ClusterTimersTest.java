package io.berth.cluster;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.aeron.cluster.service.Cluster;
import java.lang.reflect.Proxy;
import org.agrona.concurrent.AgentTerminationException;
import org.agrona.concurrent.NoOpIdleStrategy;
import org.junit.jupiter.api.Test;

/** Each attempt to schedule a timer takes one second of a simulated clock. */
class ClusterTimersTest {
    private long seconds;

    private void scheduleWhileRefusedFor(final long refusedSeconds) {
        final Cluster cluster =
                (Cluster)
                        Proxy.newProxyInstance(
                                Cluster.class.getClassLoader(),
                                new Class<?>[] {Cluster.class},
                                (proxy, method, args) ->
                                        "scheduleTimer".equals(method.getName())
                                                ? ++seconds > refusedSeconds
                                                : NoOpIdleStrategy.INSTANCE);
        new ClusterTimers(cluster, () -> SECONDS.toNanos(seconds)).schedule(1, 100);
    }

    @Test
    void shouldWaitForASlowElection() {
        scheduleWhileRefusedFor(45);

        assertEquals(46, seconds);
    }

    @Test
    void shouldStopTheNodeIfTheTimerIsRefusedForMoreThanAMinute() {
        assertThrows(AgentTerminationException.class, () -> scheduleWhileRefusedFor(70));
    }
}
