package io.berth.node.aeron;

import java.util.function.IntSupplier;
import org.agrona.concurrent.IdleStrategy;

/** Runs a task between two duty cycles of the service, where no callback of Aeron is active. */
public record ReleasingIdleStrategy(IdleStrategy idling, IntSupplier task) implements IdleStrategy {
    @Override
    public void idle(final int workCount) {
        idling.idle(workCount + task.getAsInt());
    }

    @Override
    public void idle() {
        idling.idle();
    }

    @Override
    public void reset() {
        idling.reset();
    }
}
