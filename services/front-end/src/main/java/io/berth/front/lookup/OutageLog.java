package io.berth.front.lookup;

import io.berth.client.protocol.LeaderContact;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Logs when an outage begins, outlasts its policy, and ends. Single-threaded. */
public final class OutageLog {
    private enum State {
        CONNECTED,
        SERVING,
        EXPIRED
    }

    private final LeaderWatch leader;
    private final Consumer<String> log;
    private State state = State.CONNECTED;

    public OutageLog(final LeaderWatch leader, final Consumer<String> log) {
        this.leader = leader;
        this.log = log;
    }

    public void poll() {
        final State away = leader.isWithinPolicy() ? State.SERVING : State.EXPIRED;
        final State now = leader.isAway() ? away : State.CONNECTED;
        if (now != state) {
            state = now;
            log.accept(
                    switch (now) {
                        case CONNECTED ->
                                "the cluster responds again, and all functions are served";
                        case SERVING ->
                                LeaderWatch.AWAY
                                        + ": only warm functions are served, for up to "
                                        + secondsLeft()
                                        + " s";
                        case EXPIRED ->
                                LeaderWatch.AWAY
                                        + ", and the outage policy has expired: calls are refused";
                    });
        }
    }

    private long secondsLeft() {
        final LeaderContact last = leader.contact().get();
        return TimeUnit.NANOSECONDS.toSeconds(
                last.heardNs() + last.outageNs() - leader.clock().getAsLong());
    }
}
