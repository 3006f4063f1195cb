package io.berth.explore;

import static io.berth.simulation.model.VirtualTime.SECOND;

import io.berth.simulation.model.CheckFailure;
import io.berth.simulation.view.StateView;
import java.util.List;

/**
 * Continues a world without further faults: messages are delivered, crashed processes restart and
 * time passes. All open calls must then end, and all slots must be released.
 */
final class RunOut {
    /** Exceeds the sum of a scenario's grace periods, deadlines, timeouts and margins. */
    private static final long LONGEST_NS = 30 * SECOND;

    private static final int MAX_DELIVERIES = 10_000;

    private final SmallWorld world;

    RunOut(final SmallWorld world) {
        this.world = world;
    }

    /** Runs until nothing is open or held; throws {@link CheckFailure} if that takes too long. */
    void run() {
        final long latestNs = world.nowNs + LONGEST_NS;
        deliverAll();
        while (!isAtRest()) {
            if (world.nowNs > latestNs) {
                throw new CheckFailure(
                        "the system does not become idle after the faults stop: " + whatIsLeft());
            }
            world.step();
            deliverAll();
            world.check();
        }
        world.checker.calls().checkAgainstLog();
    }

    /** Delivers all messages and completes all starts and runs, without advancing time. */
    void deliverAll() {
        for (int i = 0; i < MAX_DELIVERIES; i++) {
            final Choice next = firstOrdinary(world.choices());
            if (next == null) {
                return;
            }
            world.take(next);
        }
        throw new CheckFailure("messages are exchanged endlessly without time advancing");
    }

    private static Choice firstOrdinary(final List<Choice> choices) {
        for (final Choice choice : choices) {
            if (isOrdinary(choice)) {
                return choice;
            }
        }
        return null;
    }

    private static boolean isOrdinary(final Choice choice) {
        return switch (choice.kind()) {
            case IN, OUT, LATE_OUT, RUN, REPLY, STARTED, END, CONNECT, LOG_CLOSE, UNHOLD, START ->
                    true;
            default -> false;
        };
    }

    private boolean isAtRest() {
        final StateView state = world.log.state();
        return state.open().isEmpty()
                && state.held().isEmpty()
                && world.checker.calls().open().isEmpty();
    }

    private String whatIsLeft() {
        final StateView state = world.log.state();
        return "open "
                + state.open().values()
                + ", held "
                + state.held().values()
                + ", calls "
                + world.checker.calls().open();
    }
}
