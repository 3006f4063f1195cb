package io.berth.simulation;

import static io.berth.simulation.model.VirtualTime.MS;

import io.berth.schemas.payload.RunDecoder;
import io.berth.simulation.model.CheckFailure;
import io.berth.simulation.model.SandboxRun;
import io.berth.simulation.model.SimulationRandom;
import io.berth.wire.BookingMark;
import java.util.ArrayDeque;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The runs that wait in one simulated sandbox (rule 65). Like a real sandbox, it begins them
 * without asking the protocol.
 */
final class WaitingRuns {
    /** A real worker notices a late run after at most this time. */
    private static final long NOTICE_NS = MS;

    /** A run that was sent ahead, with a copy of its message. */
    record Waiting(RunDecoder run, long ticket, long beginByNs) {}

    private final SimulatedWorker worker;
    private final SimulationRandom random;
    private final long sandboxId;
    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();

    /** The run behind which the next one may wait. Its token is 0 if there is none. */
    private long lastToken;

    private long lastNumber;

    WaitingRuns(final SimulatedWorker worker, final SimulationRandom random, final long sandboxId) {
        this.worker = worker;
        this.random = random;
        this.sandboxId = sandboxId;
    }

    int size() {
        return waiting.size();
    }

    /** Records a run that has begun. Unless it had waited here, it starts a new chain. */
    void onBegun(final SandboxRun run) {
        if (waiting.isEmpty()) {
            lastToken = run.token;
            lastNumber = run.number;
        }
    }

    /** Queues a run. A few are left out, as they are behind a long result. */
    void add(final RunDecoder run, final long ticket, final long beginByNs) {
        if (run.token() != lastToken || run.sequence() != lastNumber + 1 || random.perMille(10)) {
            reportLeftOut(ticket);
            return;
        }
        lastNumber++;
        final Waiting added = new Waiting(copyOf(run), ticket, beginByNs);
        waiting.add(added);
        worker.inside(
                Math.max(0, beginByNs - worker.localNowNs()) + random.between(0, NOTICE_NS),
                () -> {
                    if (waiting.peek() == added) {
                        leaveOut();
                    }
                });
    }

    private static RunDecoder copyOf(final RunDecoder run) {
        final int blockLength = run.limit() - run.offset();
        final byte[] copy =
                new byte[blockLength + RunDecoder.bodyHeaderLength() + run.bodyLength()];
        run.buffer().getBytes(run.offset(), copy);
        return new RunDecoder().wrap(new UnsafeBuffer(copy), 0, blockLength, run.actingVersion());
    }

    /** Returns the run that follows the one that has just ended, or null. */
    Waiting next() {
        final Waiting next = waiting.poll();
        if (next == null || worker.localNowNs() - next.beginByNs > NOTICE_NS) {
            clear();
            return null;
        }
        if (!BookingMark.isStanding(next.run.payloadLength())
                && !worker.protocol().holdsLease(Math.min(worker.localNowNs(), next.beginByNs))) {
            throw new CheckFailure(worker.name() + " lets a sandbox begin a run without a lease");
        }
        // A run that is dropped at the last moment is delivered again, but not those behind it.
        if (worker.localNowNs() - next.beginByNs > 0 || random.perMille(10)) {
            leaveOut();
        }
        return next;
    }

    void clear() {
        waiting.clear();
        lastToken = 0;
    }

    private void leaveOut() {
        if (!waiting.isEmpty()) {
            reportLeftOut(waiting.peek().ticket);
        }
        clear();
    }

    private void reportLeftOut(final long ticket) {
        worker.inside(0, () -> worker.protocol().onRunLeftOut(sandboxId, ticket));
    }
}
