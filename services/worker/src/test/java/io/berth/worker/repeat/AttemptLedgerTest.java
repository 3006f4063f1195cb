package io.berth.worker.repeat;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.repeat.AttemptQuery;
import io.berth.repeat.AttemptStatus;
import io.berth.repeat.AttemptStatus.Kind;
import io.berth.repeat.PastRun;
import io.berth.schemas.payload.RunEnd;
import io.berth.wire.ResultAttributes;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class AttemptLedgerTest {
    private static final long WORKER = 7;
    private static final int RING = 64 << 10;
    private static final ResultAttributes SAID =
            new ResultAttributes("text/plain", "Größe", new byte[] {1, 2});

    private long nowNs;
    private final AttemptLedger ledger = new AttemptLedger(() -> nowNs, 10, RING);

    @BeforeEach
    void welcome() {
        ledger.onWelcome(WORKER, 0, 5);
    }

    @Test
    void shouldGiveEachResultWholeOrNotAtAllWhileTheRingsTurn() throws IOException {
        final Random random = new Random(1);
        final List<byte[]> bodies = new ArrayList<>();
        final Set<Kind> seen = new HashSet<>();
        for (int request = 0; request < 1_000; request++) {
            bodies.add(new byte[random.nextInt(24 << 10)]);
            random.nextBytes(bodies.get(request));
            run(request, bodies.get(request));
            assertEquals(Kind.ENDED, kind(request));
            final int earlier = Math.max(0, request - random.nextInt(20));
            seen.add(kind(earlier));
            if (kind(earlier) == Kind.ENDED) {
                assertArrayEquals(bodies.get(earlier), past(earlier).body());
                assertEquals(SAID, past(earlier).attributes());
            }
        }
        assertEquals(Set.of(Kind.ENDED, Kind.RESULT_GONE), seen);
    }

    @Test
    void shouldKeepASmallResultBesideManyLargeOnes() throws IOException {
        for (int request = 0; request < 20; request++) {
            run(request, new byte[request == 0 ? 1 : RING / 2]);
        }
        assertEquals(List.of(Kind.ENDED, Kind.RESULT_GONE), List.of(kind(0), kind(1)));
    }

    @Test
    void shouldNotCallAbsentWhatItMayHaveForgotten() throws IOException {
        for (int request = 0; request <= 160; request++) {
            run(request, new byte[0]);
        }
        assertEquals(Kind.UNTRACEABLE, kind(0));
        nowNs += TimeUnit.SECONDS.toNanos(2);
        assertEquals(Kind.ABSENT, kind(0));
        for (int request = 200; request < 250; request++) {
            kind(request);
        }
        assertEquals(Kind.UNTRACEABLE, kind(300), "its marks do not last");
    }

    @Test
    void shouldKeepAStreamOnlyWhole() throws IOException {
        run(1, new byte[0], new byte[RING], new byte[1], new byte[0]);
        run(2, new byte[] {3}, new byte[] {1}, new byte[] {2});
        assertEquals(Kind.RESULT_GONE, kind(1));
        assertArrayEquals(new byte[] {1, 2}, past(2).streamed());
        assertArrayEquals(new byte[] {3}, past(2).body());
    }

    @Test
    void shouldStayTheSameWorkerWhenItResumesButNotAnswerForAFormerOne() throws IOException {
        ledger.onWelcome(WORKER, 0, 6);
        run(1, new byte[0]);
        ledger.onWelcome(WORKER + 1, 0, 7);
        assertEquals(Kind.SILENT, kind(2));
        assertEquals(
                new AttemptStatus(Kind.SILENT, WORKER + 1, 7, 0),
                AttemptStatus.ofHeldBack(ResultAttributes.HELD_BACK, ledger.admit(2, 2, 1, 6, 0)));
    }

    @Test
    void shouldRefuseEveryCutAnswerAndSurviveAnyBytes() throws IOException {
        run(1, new byte[9], new byte[4]);
        final byte[] sound = look(1).readAllBytes();
        for (int length = 0; length < sound.length; length++) {
            assertFalse(isRead(Arrays.copyOf(sound, length)));
        }
        final Random random = new Random(2);
        final Set<Boolean> seen = new HashSet<>();
        for (int i = 0; i < 20_000; i++) {
            final byte[] bytes = sound.clone();
            random.ints(3, 0, bytes.length).forEach(at -> bytes[at] = (byte) random.nextInt());
            seen.add(isRead(bytes));
            assertTrue(ledger.answer(Arrays.copyOf(bytes, random.nextInt(50))).isDone());
        }
        assertEquals(Set.of(true, false), seen);
    }

    @Test
    void shouldFindAReservedAttemptRunningUntilItsLastReservationEnds() throws IOException {
        assertTrue(ledger.reserve(1, 1, 5));
        assertTrue(ledger.reserve(1, 1, 5));
        ledger.unreserve(1);
        assertEquals(Kind.RUNNING, kind(1));
        ledger.unreserve(1);
        assertEquals(Kind.ABSENT, kind(1));
    }

    @Test
    void shouldKeepTheResultOfAReservedAttemptThatBegins() throws IOException {
        assertTrue(ledger.reserve(1, 1, 5));
        ledger.admitReserved(10, 1, 0);
        ledger.unreserve(1);
        assertEquals(Kind.RUNNING, kind(1));
        ledger.onAnswered(10, 10, 1, RunEnd.COMPLETED, SAID, new byte[] {4});
        assertArrayEquals(new byte[] {4}, past(1).body());
    }

    @Test
    void shouldReserveNoAttemptThatItWouldRefuse() throws IOException {
        assertEquals(Kind.ABSENT, kind(1));
        assertFalse(ledger.reserve(1, 1, 5), "the look-up has fenced it off");
        assertFalse(ledger.reserve(2, 1, 4), "its caller does not know this worker");
        assertEquals(Kind.ABSENT, kind(2));
        assertTrue(ledger.reserve(1, 2, 5));
    }

    private static boolean isRead(final byte[] bytes) {
        try (InputStream in = new ByteArrayInputStream(bytes)) {
            AttemptStatus.read(in);
            PastRun.read(in);
            return true;
        } catch (final IOException refused) {
            return false;
        }
    }

    private void run(final long request, final byte[] body, final byte[]... parts) {
        assertNull(ledger.admit(request, request, 1, 5, 0));
        for (final byte[] part : parts) {
            ledger.onStreamed(request, part);
        }
        ledger.onAnswered(request, request, 1, RunEnd.COMPLETED, SAID, body);
    }

    private InputStream look(final long request) {
        return new ByteArrayInputStream(
                ledger.answer(new AttemptQuery(request, 2, 1_000, WORKER, 5).toBytes()).join());
    }

    private Kind kind(final long request) throws IOException {
        return AttemptStatus.read(look(request)).kind();
    }

    private PastRun past(final long request) throws IOException {
        final InputStream in = look(request);
        AttemptStatus.read(in);
        return PastRun.read(in);
    }
}
