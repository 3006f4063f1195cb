package io.berth.events.member;

import io.aeron.Aeron;
import io.aeron.Publication;
import io.aeron.cluster.client.AeronCluster;
import io.aeron.cluster.client.ClusterException;
import io.berth.events.Outcome;
import io.berth.events.dispatch.EventLog;
import io.berth.events.state.Command;
import io.berth.events.state.LogEntry;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * One leadership's session with its own consensus module. It gathers commands into entries. Runs on
 * the service's thread.
 */
final class OwnLog implements EventLog, AutoCloseable {
    /** While this many entries wait for the disks, new commands gather and then share a sync. */
    private static final int MAX_UNAPPLIED = 2;

    /** These two keep an entry within an eighth of a term, even with the longest names. */
    private static final int MAX_COMMANDS = 128;

    private static final int MAX_BULK_BYTES = 512 << 10;

    /** Requests time out and are sent again while the disks stall, but their commands stay. */
    private static final long MAX_WAITING_BYTES = 96 << 20;

    private static final int BYTES_PER_COMMAND = 1 << 10;

    private static final long KEEP_ALIVE_NS = TimeUnit.SECONDS.toNanos(2);

    /** Events that arrive within this time of each other are a stream; see {@link #untilSendNs}. */
    private static final long STREAM_NS = TimeUnit.MILLISECONDS.toNanos(8);

    private final long leadership = ThreadLocalRandom.current().nextLong();
    private final LongSupplier clockMs;
    private final Queue<Appended> waiting = new ArrayDeque<>();
    private final Queue<List<Appended>> unapplied = new ArrayDeque<>();
    private AeronCluster.AsyncConnect connecting;
    private AeronCluster session;
    private byte[] unsent;
    private long sentNs;
    private long waitingBytes;
    private long acceptedNs = System.nanoTime() - STREAM_NS;
    private boolean isStream;
    private int level;

    /** The waiting commands that are neither a Begin nor an End. */
    private int urgent;

    private record Appended(Command command, Consumer<Outcome> applied) {}

    OwnLog(final Aeron aeron, final LongSupplier clockMs, final int level) {
        this.level = level;
        this.clockMs = clockMs;
        connecting =
                AeronCluster.asyncConnect(
                        new AeronCluster.Context()
                                .aeron(aeron)
                                .ownsAeronClient(false)
                                .ingressChannel(
                                        "aeron:ipc?term-length=" + EventStoreSettings.TERM_LENGTH)
                                .egressChannel("aeron:ipc?term-length=64k")
                                .errorHandler(error -> {}));
    }

    @Override
    public void append(final Command command, final Consumer<Outcome> applied) {
        waiting.add(new Appended(command, applied));
        waitingBytes += BYTES_PER_COMMAND + command.bulkBytes();
        urgent += urgencyOf(command);
        if (command instanceof Command.Accept) {
            final long nowNs = System.nanoTime();
            isStream = nowNs - acceptedNs < STREAM_NS;
            acceptedNs = nowNs;
        }
    }

    /** Writes all further entries at this feature level, which raises the level of the store. */
    void raiseLevel(final int wanted) {
        if (wanted > level) {
            level = wanted;
            // An entry needs a command, and this one does nothing.
            append(new Command.Sweep(0), outcome -> {});
        }
    }

    private static int urgencyOf(final Command command) {
        return command instanceof Command.Begin || command instanceof Command.End ? 0 : 1;
    }

    /**
     * Returns the time until {@link #poll} can send an entry, unless one is applied first. In a
     * stream of events, Begin and End wait for the next event's entry, because every entry costs
     * each member a sync.
     */
    long untilSendNs() {
        if (waiting.isEmpty() || unapplied.size() >= MAX_UNAPPLIED) {
            return Long.MAX_VALUE;
        }
        return isStream && urgent == 0
                ? Math.max(0, acceptedNs + STREAM_NS - System.nanoTime())
                : 0;
    }

    boolean isOverloaded() {
        return waitingBytes > MAX_WAITING_BYTES;
    }

    /** Returns whether {@link #poll} must be called again soon, although no entry has arrived. */
    boolean isBlocked() {
        return session == null || unsent != null;
    }

    boolean hasSession(final long id) {
        return session != null && session.clusterSessionId() == id;
    }

    /**
     * Connects and sends. Returns 0 if nothing was sent, and throws {@link AeronException} if the
     * session is lost.
     */
    int poll() {
        if (session == null) {
            session = connecting.poll();
            if (session == null) {
                return 0;
            }
            connecting = null;
        }
        final long nowNs = System.nanoTime();
        if (unsent == null && untilSendNs() == 0) {
            unsent = nextEntry();
        }
        if (unsent == null ? nowNs - sentNs >= KEEP_ALIVE_NS && session.sendKeepAlive() : offer()) {
            unsent = null;
            sentNs = nowNs;
            return 1;
        }
        return 0;
    }

    private byte[] nextEntry() {
        final List<Appended> batch = new ArrayList<>();
        int bytes = 0;
        while (!waiting.isEmpty()
                && batch.size() < MAX_COMMANDS
                && (batch.isEmpty()
                        || bytes + waiting.peek().command.bulkBytes() <= MAX_BULK_BYTES)) {
            bytes += waiting.peek().command.bulkBytes();
            urgent -= urgencyOf(waiting.peek().command);
            batch.add(waiting.remove());
        }
        unapplied.add(batch);
        waitingBytes -= BYTES_PER_COMMAND * batch.size() + bytes;
        return new LogEntry(
                        LogEntry.formatOf(level),
                        leadership,
                        clockMs.getAsLong(),
                        System.currentTimeMillis(),
                        batch.stream().map(Appended::command).toList())
                .toBytes();
    }

    private boolean offer() {
        final long result = session.offer(new UnsafeBuffer(unsent), 0, unsent.length);
        if (result < 0
                && result != Publication.BACK_PRESSURED
                && result != Publication.ADMIN_ACTION) {
            throw new ClusterException(
                    "the member's own session has ended: " + Publication.errorString(result));
        }
        return result > 0;
    }

    /**
     * Passes on the outcomes of an entry of this leadership. Aeron drops a session's messages only
     * from some point on, so the entry is always the oldest.
     *
     * @return false if another leadership has taken over, and this one must end.
     */
    boolean onApplied(final LogEntry entry, final List<Outcome> outcomes) {
        if (entry.leadership() != leadership) {
            return outcomes.isEmpty() || session == null;
        }
        final List<Appended> batch = unapplied.remove();
        for (int i = 0; i < outcomes.size(); i++) {
            batch.get(i).applied.accept(outcomes.get(i));
        }
        return !outcomes.isEmpty();
    }

    @Override
    public void close() {
        CloseHelper.quietCloseAll(connecting, session);
    }
}
