package io.berth.worker.repeat;

import io.berth.repeat.AttemptQuery;
import io.berth.repeat.AttemptStatus;
import io.berth.repeat.AttemptStatus.Kind;
import io.berth.repeat.PastRun;
import io.berth.schemas.payload.RunEnd;
import io.berth.wire.PayloadLimits;
import io.berth.wire.ResultAttributes;
import io.berth.worker.protocol.AttemptGate;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.agrona.collections.Long2LongCounterMap;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.NanoClock;

/**
 * Records which requests have run on this worker and which attempts are fenced off. Admission and
 * queries share a lock, so either a query finds the run, or the run finds the query's fence (mark).
 */
public final class AttemptLedger implements AttemptGate {
    /** Requests per generation: as many as fit into a hash table of 1 MiB. */
    private static final int GENERATION = 48_000;

    private static final int RUN_GENERATIONS = 16;
    private static final int MARK_GENERATIONS = 4;
    private static final int RING_BYTES = 16 << 20;

    /** Larger results go to a separate ring, so that a few can't evict thousands of small ones. */
    private static final int SMALL_BYTES = 16 << 10;

    private static final byte[] EMPTY = new byte[0];

    private final NanoClock clock;
    private final RecentRequests ended;
    private final RecentRequests marks;
    private final ResultRing[] rings;
    private final Long2ObjectHashMap<OpenRun> byRequest = new Long2ObjectHashMap<>();

    /** Used only by the worker's thread, so that runs without a request identity need no lock. */
    private final Long2ObjectHashMap<OpenRun> byToken = new Long2ObjectHashMap<>();

    /** Counts the attempts of each request that wait in sandboxes, and so may have begun. */
    private final Long2LongCounterMap reserved = new Long2LongCounterMap(0);

    private long streamRoom;
    private long workerId;
    private long joinedRoster;
    private long joinedNs;
    private long newestRoster;

    private static final class OpenRun {
        private final long request;
        private final int version;
        private boolean isAwaited;

        /** The output streamed so far, or null if it was too large to keep. */
        private ByteArrayOutputStream streamed = new ByteArrayOutputStream(0);

        OpenRun(final long request, final int version) {
            this.request = request;
            this.version = version;
        }
    }

    /** Creates a ledger that allocates its memory only as requests arrive. */
    public AttemptLedger(final NanoClock clock) {
        this(clock, GENERATION, RING_BYTES);
    }

    /** Creates a ledger with the given number of requests per generation and size of each ring. */
    public AttemptLedger(final NanoClock clock, final int generation, final int ringBytes) {
        this.clock = clock;
        ended = new RecentRequests(RUN_GENERATIONS, generation);
        marks = new RecentRequests(MARK_GENERATIONS, generation);
        rings = new ResultRing[] {new ResultRing(ringBytes), new ResultRing(ringBytes)};
        streamRoom = Math.min(ringBytes, PayloadLimits.WHOLE);
    }

    @Override
    public synchronized void onWelcome(
            final long id, final long cellEpoch, final long registrationEpoch) {
        final long roster = AttemptQuery.rosterOf(cellEpoch, registrationEpoch);
        if (id != workerId || roster < joinedRoster) {
            workerId = id;
            joinedNs = clock.nanoTime();
            joinedRoster = roster;
            newestRoster = roster;
        }
    }

    @Override
    public synchronized byte[] admit(
            final long token,
            final long request,
            final int attempt,
            final long roster,
            final int version) {
        final boolean isBarred = marks.get(request) > attempt;
        if (isBarred || roster < joinedRoster) {
            return new AttemptStatus(
                            isBarred ? Kind.BARRED : Kind.SILENT,
                            workerId,
                            joinedRoster,
                            memberMs())
                    .toBytes(EMPTY);
        }
        admitReserved(token, request, version);
        return null;
    }

    @Override
    public synchronized boolean reserve(final long request, final int attempt, final long roster) {
        if (marks.get(request) > attempt || roster < joinedRoster) {
            return false;
        }
        reserved.incrementAndGet(request);
        return true;
    }

    @Override
    public synchronized void admitReserved(
            final long token, final long request, final int version) {
        final OpenRun run = new OpenRun(request, version);
        byToken.put(token, run);
        byRequest.put(request, run);
    }

    @Override
    public synchronized void unreserve(final long request) {
        reserved.decrementAndGet(request);
    }

    @Override
    public void onStreamed(final long token, final byte[] part) {
        final OpenRun run = byToken.get(token);
        if (run == null || run.streamed == null) {
            return;
        }
        if (part.length > streamRoom) {
            streamRoom += run.streamed.size();
            run.streamed = null;
        } else {
            streamRoom -= part.length;
            run.streamed.writeBytes(part);
        }
    }

    @Override
    public void onAnswered(
            final long token,
            final long invocationId,
            final long durationNs,
            final RunEnd end,
            final ResultAttributes attributes,
            final byte[] body) {
        final OpenRun run = byToken.remove(token);
        if (run != null && attributes.isNotDelivered()) {
            forget(run);
        } else if (run != null) {
            keep(
                    run,
                    run.streamed == null
                            ? null
                            : new PastRun(
                                    end,
                                    run.version,
                                    invocationId,
                                    durationNs,
                                    attributes,
                                    run.streamed.toByteArray(),
                                    body));
        }
    }

    /** The request has not run, so its client sends it again, perhaps to this worker. */
    private synchronized void forget(final OpenRun run) {
        byRequest.remove(run.request);
    }

    private synchronized void keep(final OpenRun run, final PastRun past) {
        long place = ResultRing.NOWHERE;
        if (past != null) {
            streamRoom += past.streamed().length;
            final int ring =
                    run.isAwaited || past.streamed().length + past.body().length <= SMALL_BYTES
                            ? 0
                            : 1;
            place = rings[ring].add(past) << 1 | ring;
        }
        byRequest.remove(run.request);
        ended.put(clock.nanoTime(), run.request, place);
    }

    /** Handles an encoded {@link AttemptQuery} that arrived at the control service. */
    public CompletableFuture<byte[]> answer(final byte[] question) {
        try {
            return CompletableFuture.completedFuture(
                    look(AttemptQuery.read(new ByteArrayInputStream(question))));
        } catch (final IOException malformed) {
            return CompletableFuture.failedFuture(malformed);
        }
    }

    private synchronized byte[] look(final AttemptQuery look) {
        if (look.workerId() != workerId) {
            return AttemptStatus.NONE.toBytes(EMPTY); // meant for a previous worker at this address
        }
        newestRoster = Math.max(newestRoster, look.roster());
        final OpenRun run = byRequest.get(look.request());
        if (run != null) {
            run.isAwaited = true;
            return sighting(Kind.RUNNING, EMPTY);
        }
        if (reserved.containsKey(look.request())) {
            return sighting(Kind.RUNNING, EMPTY);
        }
        final long place = ended.get(look.request());
        if (place != RecentRequests.MISSING) {
            final byte[] past = rings[(int) (place & 1)].get(place >> 1);
            return past == null ? sighting(Kind.RESULT_GONE, EMPTY) : sighting(Kind.ENDED, past);
        }
        if (marks.get(look.request()) > look.attempt()) {
            return sighting(Kind.BARRED, EMPTY);
        }
        final long nowNs = clock.nanoTime();
        final long backNs = TimeUnit.MILLISECONDS.toNanos(look.reachMs());
        marks.put(nowNs, look.request(), look.attempt());
        return sighting(
                ended.reaches(nowNs, backNs) && marks.reaches(nowNs, backNs)
                        ? Kind.ABSENT
                        : Kind.UNTRACEABLE,
                EMPTY);
    }

    private byte[] sighting(final Kind kind, final byte[] rest) {
        return new AttemptStatus(kind, workerId, newestRoster, memberMs()).toBytes(rest);
    }

    private long memberMs() {
        return TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - joinedNs);
    }

    /** A bounded map from recent requests to numbers. It evicts the oldest generation when full. */
    private static final class RecentRequests {
        static final long MISSING = Long.MIN_VALUE;

        private static final float LOAD = 0.75f;

        private final Long2LongHashMap[] generations;
        private final long[] writtenNs;
        private final int each;
        private int newest;
        private boolean hasForgotten;
        private long forgottenNs;

        /**
         * @param each the number of requests per generation.
         */
        RecentRequests(final int count, final int each) {
            this.each = each;
            generations = new Long2LongHashMap[count];
            writtenNs = new long[count];
            Arrays.setAll(generations, i -> new Long2LongHashMap(8, LOAD, MISSING));
        }

        void put(final long nowNs, final long request, final long value) {
            if (generations[newest].size() == each) {
                newest = (newest + 1) % generations.length;
                hasForgotten = !generations[newest].isEmpty();
                forgottenNs = writtenNs[newest];
                generations[newest].clear();
            }
            generations[newest].put(request, value);
            writtenNs[newest] = nowNs;
        }

        long get(final long request) {
            long value = MISSING;
            for (int age = 0; age < generations.length && value == MISSING; age++) {
                value = generations[Math.floorMod(newest - age, generations.length)].get(request);
            }
            return value;
        }

        /** Whether no entry from the last {@code backNs} nanoseconds has been evicted. */
        boolean reaches(final long nowNs, final long backNs) {
            return !hasForgotten || nowNs - forgottenNs > backNs;
        }
    }

    /**
     * A ring buffer of recent results. It is off-heap so that garbage collections don't copy them.
     */
    private static final class ResultRing {
        /** The position returned for a result that could not be stored. */
        static final long NOWHERE = -1;

        private final int capacity;
        private ByteBuffer ring;
        private long end;

        ResultRing(final int capacity) {
            this.capacity = capacity;
        }

        /**
         * @return the position to pass to {@link #get}.
         */
        long add(final PastRun run) {
            final byte[] head = run.head();
            final int length = head.length + run.streamed().length + run.body().length;
            final int room = Integer.BYTES + length;
            if (room > capacity || !isAllocated()) {
                return NOWHERE;
            }
            final long left = capacity - end % capacity;
            final long position = room > left ? end + left : end;
            ring.position((int) (position % capacity))
                    .putInt(length)
                    .put(head)
                    .put(run.streamed())
                    .put(run.body());
            end = position + room;
            return position;
        }

        private boolean isAllocated() {
            try {
                ring = ring == null ? ByteBuffer.allocateDirect(capacity) : ring;
                return true;
            } catch (final OutOfMemoryError takenByHandlers) {
                return false;
            }
        }

        /**
         * @return null if the result was not stored or has been overwritten.
         */
        byte[] get(final long position) {
            if (position == NOWHERE || end - position > capacity) {
                return null;
            }
            final byte[] bytes = new byte[ring.position((int) (position % capacity)).getInt()];
            ring.get(bytes);
            return bytes;
        }
    }
}
