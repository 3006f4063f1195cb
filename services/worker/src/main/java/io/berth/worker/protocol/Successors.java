package io.berth.worker.protocol;

import io.berth.schemas.payload.RunDecoder;
import java.util.ArrayList;
import org.agrona.collections.ArrayListUtil;

/** The pipelined runs that wait for the current runs of their slots, one for each (rule 65). */
final class Successors {
    /** A run that has waited this long is returned, so that another slot can serve its call. */
    static final long LONGEST_WAIT_NS = 20_000_000L;

    private final RunAdmission admission;
    private final ResultStore results;
    private final ArrayList<RunSlot> slots = new ArrayList<>();
    private final RunInput input = new RunInput();

    /** A slot's reusable place for a waiting run. */
    static final class Successor {
        private final RunCopy copy = new RunCopy();
        private boolean isWaiting;
        private long replyTo;
        private long dueNs;
    }

    Successors(final RunAdmission admission, final ResultStore results) {
        this.results = results;
        this.admission = admission;
    }

    static boolean waitsFor(final RunSlot slot) {
        return slot.successor != null && slot.successor.isWaiting;
    }

    void add(
            final long nowNs,
            final long replyTo,
            final RunDecoder run,
            final RunInput of,
            final RunSlot slot) {
        if (slot.successor == null) {
            slot.successor = new Successor();
        }
        final Successor successor = slot.successor;
        successor.copy.set(of.open, run);
        successor.replyTo = replyTo;
        if (!successor.isWaiting) {
            successor.isWaiting = true;
            successor.dueNs = nowNs + LONGEST_WAIT_NS;
            slots.add(slot);
        }
    }

    long untilDueNs(final long nowNs, final long mostNs) {
        long waitNs = results.hasBatch() ? Math.min(mostNs, ResultStore.BATCH_NS) : mostNs;
        for (int i = 0; i < slots.size(); i++) {
            waitNs = Math.min(waitNs, Math.max(0, slots.get(i).successor.dueNs - nowNs));
        }
        return waitNs;
    }

    /**
     * Must follow the notices of the sandboxes, so that no run begins in one that has just exited.
     */
    int poll(final long nowNs) {
        final int before = slots.size();
        for (int i = before - 1; i >= 0; i--) {
            final RunSlot slot = slots.get(i);
            final Successor successor = slot.successor;
            if (!slot.isRunning() || nowNs - successor.dueNs >= 0) {
                ArrayListUtil.fastUnorderedRemove(slots, i);
                successor.isWaiting = false;
                admission.onWaitOver(
                        nowNs,
                        successor.replyTo,
                        successor.copy.run,
                        successor.copy.wrapIn(input),
                        slot);
            }
        }
        return before - slots.size() + results.pollBatch(nowNs, !slots.isEmpty());
    }
}
