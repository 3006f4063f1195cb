package io.berth.worker.protocol;

import io.berth.schemas.payload.OpenRunDecoder;
import io.berth.schemas.payload.RunDecoder;
import io.berth.wire.PayloadLimits;
import java.util.ArrayDeque;
import java.util.ArrayList;
import org.agrona.collections.ArrayListUtil;

/**
 * The pipelined runs that wait for the current runs of their slots (rule 65). A successor waits at
 * the worker or, if it was sent ahead, in its sandbox. It then gets no verdict until the runtime
 * has said whether it begins.
 */
final class Successors {
    /** A run that has waited this long is returned, so that another slot can serve its call. */
    static final long LONGEST_WAIT_NS = 20_000_000L;

    private static final int MAX_SPARE = 256;

    private final Registration registration;
    private final RunAdmission admission;
    private final SandboxSupervisor supervisor;
    private final ResultStore results;
    private final ArrayList<RunSlot> slots = new ArrayList<>();
    private final ArrayDeque<Successor> spare = new ArrayDeque<>();
    private final RunInput input = new RunInput();
    private long lastTicket;

    /** A waiting run. The instances are reused. */
    static final class Successor {
        private final RunCopy copy = new RunCopy();
        private long replyTo;
        private long dueNs;

        /** The number by which the runtime knows the run, or 0 if it waits at the worker. */
        private long ticket;
    }

    Successors(
            final Registration registration,
            final RunAdmission admission,
            final SandboxSupervisor supervisor,
            final ResultStore results) {
        this.registration = registration;
        this.admission = admission;
        this.supervisor = supervisor;
        this.results = results;
    }

    /** Whether runs of the slot's booking wait for it. */
    static boolean waitFor(final RunSlot slot) {
        return !slot.successors.isEmpty()
                && slot.successors.get(0).copy.run.token() == slot.booking.token;
    }

    /** Queues the run if it is the next one. Otherwise its caller will send it again. */
    void add(
            final long nowNs,
            final long replyTo,
            final RunDecoder run,
            final RunInput of,
            final RunSlot slot) {
        if (!waitFor(slot)) {
            discard(slot);
        }
        final ArrayList<Successor> waiting = slot.successors;
        final long place = run.sequence() - slot.booking.lastRun - 1;
        if (place < waiting.size()) {
            waiting.get((int) place).replyTo = replyTo;
        } else if (place == waiting.size() && place < PayloadLimits.SUCCESSORS) {
            final Successor successor = spare.isEmpty() ? new Successor() : spare.pop();
            successor.copy.set(of.open, run);
            successor.replyTo = replyTo;
            successor.dueNs = nowNs + LONGEST_WAIT_NS;
            waiting.add(successor);
            if (!slot.isListed) {
                slot.isListed = true;
                slots.add(slot);
            }
            if (place == 0 || waiting.get((int) place - 1).ticket != 0) {
                sendAhead(nowNs, slot, successor);
            }
        }
    }

    /** The sandbox cannot check a run, so all that admits it must hold until it is due. */
    private boolean sendAhead(final long nowNs, final RunSlot slot, final Successor successor) {
        final RunDecoder run = successor.copy.run;
        successor.copy.wrapIn(input);
        if (!slot.isRunBooked()
                || slot.booking.state != Booking.State.OPEN
                || slot.output.wantsStream
                || input.wantsStream()
                || input.wantsLogTail()
                || !slot.sandbox.takesRuns()
                || registration.draining
                || nowNs - successor.dueNs >= 0
                || !registration.lease.allows(successor.dueNs, run.payloadLength())
                || !supervisor.runtime.takesRunsAhead(slot.sandbox.id)) {
            return false;
        }
        final OpenRunDecoder open = input.open;
        if (input.isAttempt()
                && !registration.gate.reserve(open.identity(), open.attempt(), open.roster())) {
            return false;
        }
        successor.ticket = ++lastTicket;
        supervisor.runtime.runAhead(run, input, successor.ticket, successor.dueNs);
        return true;
    }

    /** Makes the first successor the slot's run, because its sandbox has taken it. */
    void promote(final long nowNs, final RunSlot slot) {
        final Successor first = slot.successors.remove(0);
        first.copy.wrapIn(input);
        admission.prepare(first.replyTo, input, slot);
        supervisor.follow(nowNs, slot, first.replyTo, first.copy.run, input, first.dueNs);
        supervisor.runtime.runFollows(slot.sandbox.id, first.ticket);
        release(first);
        if (slot.sandbox.stopRequested) {
            supervisor.interrupt(nowNs, slot, slot.sandbox.stopCause);
        }
    }

    /** Whether this ticket is that of the slot's first successor. */
    static boolean isNext(final RunSlot slot, final long ticket) {
        return !slot.successors.isEmpty() && slot.successors.get(0).ticket == ticket;
    }

    /** Lets the run with this ticket, and those behind it, wait at the worker again. */
    void takeBack(final RunSlot slot, final long ticket) {
        boolean isBehind = false;
        for (int i = 0; i < slot.successors.size(); i++) {
            isBehind |= slot.successors.get(i).ticket == ticket;
            if (isBehind) {
                settle(slot.successors.get(i));
            }
        }
    }

    private void settle(final Successor successor) {
        if (successor.ticket != 0 && successor.copy.wrapIn(input).isAttempt()) {
            registration.gate.unreserve(input.open.identity());
        }
        successor.ticket = 0;
    }

    private void release(final Successor successor) {
        settle(successor);
        if (spare.size() < MAX_SPARE) {
            spare.push(successor);
        }
    }

    private void discard(final RunSlot slot) {
        while (!slot.successors.isEmpty()) {
            release(slot.successors.remove(slot.successors.size() - 1));
        }
    }

    long untilDueNs(final long nowNs, final long mostNs) {
        long waitNs = results.hasBatch() ? Math.min(mostNs, ResultStore.BATCH_NS) : mostNs;
        for (int i = 0; i < slots.size(); i++) {
            final ArrayList<Successor> waiting = slots.get(i).successors;
            if (!waiting.isEmpty() && waiting.get(0).ticket == 0) {
                waitNs = Math.min(waitNs, Math.max(0, waiting.get(0).dueNs - nowNs));
            }
        }
        return waitNs;
    }

    /**
     * Must follow the notices of the sandboxes, so that no run begins in one that has just exited.
     */
    int poll(final long nowNs) {
        int work = 0;
        for (int i = slots.size() - 1; i >= 0; i--) {
            final RunSlot slot = slots.get(i);
            work += poll(nowNs, slot);
            if (slot.successors.isEmpty()) {
                slot.isListed = false;
                ArrayListUtil.fastUnorderedRemove(slots, i);
            }
        }
        return work + results.pollBatch(nowNs, !slots.isEmpty());
    }

    private int poll(final long nowNs, final RunSlot slot) {
        if (!waitFor(slot)) {
            discard(slot);
            return 0;
        }
        final Successor first = slot.successors.get(0);
        if (!slot.isRunning()) {
            beginNext(nowNs, slot);
        } else if (first.ticket == 0 && nowNs - first.dueNs >= 0) {
            admission.giveBack(first.replyTo, first.copy.run, slot.booking);
            slot.booking.returnedRun += slot.successors.size() - 1;
            discard(slot);
        } else {
            return 0;
        }
        return 1;
    }

    /** A run that has ended without a follower has left no successor in its sandbox. */
    private void beginNext(final long nowNs, final RunSlot slot) {
        final ArrayList<Successor> waiting = slot.successors;
        takeBack(slot, waiting.get(0).ticket);
        while (!slot.isRunning() && !waiting.isEmpty()) {
            final Successor first = waiting.remove(0);
            admission.onTurn(nowNs, first.replyTo, first.copy.run, first.copy.wrapIn(input), slot);
            release(first);
        }
        int next = 0;
        while (next < waiting.size() && sendAhead(nowNs, slot, waiting.get(next))) {
            next++;
        }
    }
}
