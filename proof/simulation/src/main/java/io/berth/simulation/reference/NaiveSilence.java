package io.berth.simulation.reference;

import static io.berth.simulation.model.VirtualTime.SECOND;

import io.berth.simulation.reference.NaiveRecords.Client;
import io.berth.simulation.reference.NaiveRecords.Sweep;
import io.berth.simulation.reference.NaiveRecords.Worker;
import io.berth.simulation.reference.NaiveRecords.WorkerLink;

/** The reference model's grace periods, which a mass silence prolongs (rule 68). */
final class NaiveSilence {
    private final NaiveState state;
    private long beganNs = -1;
    private long untilNs;

    NaiveSilence(final NaiveState state) {
        this.state = state;
    }

    void onDisconnected() {
        final long alive = state.workers.values().stream().filter(one -> !one.isDead()).count();
        final long silent =
                alive - state.workers.values().stream().filter(Worker::isConnected).count();
        if (silent == 1) {
            beganNs = -1;
            untilNs = 0;
        } else if (state.level >= 4 && beganNs < 0 && alive >= 3 && 2 * silent > alive) {
            beganNs = state.nowNs;
            untilNs = beganNs + 30 * SECOND;
        }
    }

    void onHello(final Worker worker) {
        if (worker.link == WorkerLink.DISCONNECTED && untilNs > state.nowNs) {
            untilNs = Math.min(state.nowNs + 30 * SECOND, beganNs + 300 * SECOND);
        }
    }

    void onGraceOver(final Worker worker) {
        if (untilNs > state.nowNs) {
            worker.graceEndsNs = untilNs;
            return;
        }
        worker.link = WorkerLink.DEAD;
        worker.sessionId = 0;
        worker.sweeps.clear();
        worker.sweeps.add(Sweep.DEATH);
    }

    void onGraceOver(final Client client) {
        if (untilNs > state.nowNs) {
            client.graceEndsNs = untilNs;
            return;
        }
        client.graceOver = true;
        client.isToBeSwept = true;
    }
}
