package io.berth.proof.replay;

import io.berth.proof.load.LoadCall;
import io.berth.proof.load.LoadTarget;
import java.util.List;
import java.util.function.Consumer;
import org.agrona.CloseHelper;

/** Spreads calls round-robin over several clients on one thread, to get more request slots. */
final class SpreadTarget implements LoadTarget {
    private final List<? extends LoadTarget> targets;

    /** Takes ownership of the targets, which must all have the same functions registered. */
    SpreadTarget(final List<? extends LoadTarget> targets) {
        this.targets = List.copyOf(targets);
    }

    @Override
    public void invoke(
            final int index,
            final int functionIndex,
            final long runNs,
            final long intendedStartNs) {
        targets.get(index % targets.size()).invoke(index, functionIndex, runNs, intendedStartNs);
    }

    @Override
    public int poll() {
        int work = 0;
        for (final LoadTarget target : targets) {
            work += target.poll();
        }
        return work;
    }

    @Override
    public void listener(final Consumer<LoadCall> listener) {
        targets.forEach(target -> target.listener(listener));
    }

    @Override
    public void close() {
        CloseHelper.quietCloseAll(targets);
    }
}
