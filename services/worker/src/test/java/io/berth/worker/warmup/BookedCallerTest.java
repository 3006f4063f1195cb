package io.berth.worker.warmup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.client.protocol.Placement;
import io.berth.schemas.payload.MessageHeaderEncoder;
import io.berth.schemas.payload.ResultEncoder;
import io.berth.schemas.payload.RunEnd;
import io.berth.wire.KeyFile;
import java.util.concurrent.atomic.AtomicInteger;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class BookedCallerTest {
    @Test
    void shouldAskForATurnWhenALinkBringsAResult() {
        final AtomicInteger wakes = new AtomicInteger();
        final BookedCaller caller =
                new BookedCaller(
                        null,
                        null,
                        KeyFile.Entry.random(StartingBalancer.NAME, 1),
                        null,
                        wakes::incrementAndGet);
        caller.add(new Placement());
        final UnsafeBuffer result = new UnsafeBuffer(new byte[256]);
        new ResultEncoder()
                .wrapAndApplyHeader(result, 0, new MessageHeaderEncoder())
                .end(RunEnd.COMPLETED);
        assertFalse(caller.hasMessages());

        caller.onRemoteMessage(result, 0);

        assertTrue(caller.hasMessages());
        assertEquals(1, wakes.get());
    }
}
