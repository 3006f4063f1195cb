package io.berth.worker.process;

import static io.berth.testing.Texts.assertHas;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.berth.wire.CallAttributes;
import io.berth.worker.sandbox.HostDriver.Call;
import io.berth.worker.sandbox.Run;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.lang.management.ManagementFactory;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** The garbage of a warm call as the front end sends it and Berth's bootstraps answer it. */
class WarmCallAllocationTest extends PlayedSandbox {
    /** Includes the test channel's buffers, and holds without the compiler's escape analysis. */
    private static final long MAX_BYTES = 2_600;

    private static final int CALLS = 200;
    private static final String ID = new UUID(1, 2).toString();
    private static final CallAttributes ATTRIBUTES =
            CallAttributes.NONE
                    .withRequestId(ID)
                    .withInvokedArn("arn:aws:lambda:us-east-1:000000000000:function:probe");
    private static final String USUAL_NEXT = NEXT.replace("\r\n\r\n", "\r\nHost: berth\r\n\r\n");
    private static final String RESULT =
            post(
                    "invocation/" + ID + "/response",
                    "Host: berth\r\nContent-Type: application/json\r\n",
                    "42");

    private final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private long allocated;

    @Override
    public void run(final Run run) {
        count(() -> super.run(run));
    }

    private void count(final Runnable work) {
        final long before = threads.getCurrentThreadAllocatedBytes();
        work.run();
        allocated += threads.getCurrentThreadAllocatedBytes() - before;
    }

    @Test
    void shouldAllocateLittleToHandOverAnEventAndTakeItsResult() {
        start();
        ask(runtime, USUAL_NEXT);
        box.started();
        long least = Long.MAX_VALUE;
        for (int i = 0; i < CALLS; i++) {
            allocated = 0;
            final Call call = box.call(0, "event", ATTRIBUTES);
            assertHas(read(runtime), ID);
            final ByteBuf requests = Unpooled.copiedBuffer(RESULT + USUAL_NEXT, ISO_8859_1);
            count(() -> runtime.pipeline().fireChannelRead(requests));
            assertEquals("42", call.text());
            least = Math.min(least, allocated);
        }
        assertTrue(least > 0 && least <= MAX_BYTES, least + " bytes per call");
    }
}
