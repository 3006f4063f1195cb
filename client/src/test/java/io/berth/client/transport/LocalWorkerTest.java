package io.berth.client.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class LocalWorkerTest {
    private final LocalWorker worker = new LocalWorker(Runnable::run);
    private final List<String> woken = new ArrayList<>();
    private final UnsafeBuffer message = new UnsafeBuffer(new byte[16 << 10]);

    private record Sent(int number, int length, byte[] lent) {}

    @Test
    void shouldReachTheWorkerOnlyAfterItHasOpenedAndWakeTheReader() {
        final LocalWorker.Link link = worker.connect(() -> woken.add("client"));
        assertFalse(link.reaches("host:1"));
        worker.open("host:1", () -> woken.add("worker"));
        assertTrue(link.reaches("host:1"));
        assertFalse(link.reaches("host:2"));
        link.toWorker.offer(message, 8, null);
        link.toClient.offer(message, 8, null);
        assertEquals(List.of("worker", "client"), woken);
    }

    @Test
    void shouldForgetAClosedLinkAndNeverReuseItsId() {
        final LocalWorker.Link first = worker.connect(() -> {});
        first.close();
        final LocalWorker.Link second = worker.connect(() -> {});
        assertEquals(List.of(second), List.of(worker.links()));
        assertTrue(second.id < first.id && first.id < 0);
    }

    @Test
    void shouldKeepEachLentBodyWithItsMessageWhileThePipeFillsAndWraps() {
        final MessagePipe pipe = new MessagePipe(() -> {});
        final Random random = new Random(1);
        final Queue<Sent> sent = new ArrayDeque<>();
        final MessagePipe.Reader reader =
                (buffer, offset, length, lent) -> {
                    final Sent next = sent.remove();
                    assertEquals(next.number, buffer.getInt(offset));
                    assertEquals(next.length, length);
                    assertSame(next.lent, lent);
                };
        for (int number = 0; number < 10_000; number++) {
            final byte[] lent = random.nextBoolean() ? new byte[1] : null;
            final int length = random.nextInt(Integer.BYTES, message.capacity());
            message.putInt(0, number);
            if (pipe.offer(message, length, lent)) {
                sent.add(new Sent(number, length, lent));
            } else {
                pipe.poll(reader);
            }
        }
        assertTrue(sent.element().number > 0, "the pipe was never full");
        while (pipe.hasMore()) {
            pipe.poll(reader);
        }
        assertEquals(0, sent.size());
    }
}
