package io.berth.worker.sandbox;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.schemas.payload.RunDecoder;
import io.berth.worker.protocol.Decoded;
import io.berth.worker.protocol.RunInput;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class RunTest {
    private static final long TIMEOUT_NS = 3_600_000_000_000L;

    private static Run run() {
        final RunDecoder run =
                Decoded.run(1, 0, 1, 1, TIMEOUT_NS, new UnsafeBuffer(new byte[0]), 0, 0);
        return new Run(run, new RunInput().wrap(run));
    }

    private static long remainingNsOfAFollower(final long dueInNs) {
        final Run follower = run();
        follower.sendAhead(1, System.nanoTime() + dueInNs);
        run().passTo(follower);
        return follower.remainingNs();
    }

    @Test
    void shouldCountTheTimeoutOfAFollowerFromItsStartButNoLaterThanFromItsDueTime() {
        final long inTime = remainingNsOfAFollower(TIMEOUT_NS);
        assertTrue(inTime > 0 && inTime <= TIMEOUT_NS, inTime + " ns");
        assertEquals(0, remainingNsOfAFollower(-TIMEOUT_NS));
    }
}
