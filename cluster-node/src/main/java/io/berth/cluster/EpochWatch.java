package io.berth.cluster;

import io.berth.placement.StateMachine;
import java.util.function.Consumer;
import java.util.function.IntConsumer;

/**
 * Checks the cluster epoch after each entry (rule 2): updates counters, saves the epoch where a
 * restore cannot revert it, and logs problems. Evidence of a state regression is logged the first
 * time and then whenever its count doubles.
 */
final class EpochWatch {
    private final Consumer<String> log;
    private final IntConsumer keeper;
    private int epoch;
    private boolean held;
    private long tellAt = 1;

    /** The keeper saves each new epoch and must not throw. */
    EpochWatch(final Consumer<String> log, final IntConsumer keeper) {
        this.log = log;
        this.keeper = keeper;
    }

    /** Checks the epoch. Nothing is logged for a replayed entry, which predates this process. */
    void look(final StateMachine heart, final ServiceCounters counters, final boolean isReplay) {
        final long proofs = heart.provenBack();
        counters.set(ServiceCounters.Kind.CELL_EPOCH, heart.cellEpoch());
        counters.set(ServiceCounters.Kind.PROVEN_BACK, proofs);
        counters.set(ServiceCounters.Kind.CELL_HELD, heart.held() ? 1 : 0);
        if (heart.cellEpoch() != epoch) {
            changed(heart.cellEpoch(), isReplay);
        }
        if (isReplay) {
            return;
        }
        if (heart.held() != held) {
            held = heart.held();
            log.accept(
                    held
                            ? "the cluster has stopped placing calls: " + why(heart)
                            : "the cluster is placing calls again");
        }
        if (proofs >= tellAt) {
            log.accept(
                    "ALARM: the state went back: clients or workers have shown IDs that the"
                            + " cluster never issued, "
                            + proofs
                            + " times so far; run 'berth cluster raise-epoch'");
            tellAt = proofs * 2;
        } else if (proofs == 0) {
            tellAt = 1;
        }
    }

    private void changed(final int newEpoch, final boolean isReplay) {
        if (epoch != 0 && !isReplay) {
            log.accept("the cluster epoch was raised from " + epoch + " to " + newEpoch);
        }
        epoch = newEpoch;
        keeper.accept(newEpoch);
    }

    private static String why(final StateMachine heart) {
        return "its epoch "
                + heart.cellEpoch()
                + " is being raised, or the state was restored and waits for"
                + " 'berth cluster raise-epoch'";
    }
}
