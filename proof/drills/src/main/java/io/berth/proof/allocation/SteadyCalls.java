package io.berth.proof.allocation;

import com.sun.management.ThreadMXBean;
import io.berth.client.CallListener;
import io.berth.client.InvokeClient;
import io.berth.client.InvokeClientContext;
import io.berth.client.PayloadSource;
import io.berth.client.protocol.CallOutcome;
import io.berth.client.protocol.ClientEnd;
import io.berth.client.protocol.InvokeRequest;
import io.berth.errors.Failure;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;

/**
 * Calls one function at a steady rate through the low-level client. This class allocates nothing,
 * so all allocation on the calling thread is the client's. Bookings are off, so that every call
 * reaches the nodes.
 */
final class SteadyCalls implements AutoCloseable, CallListener {
    private static final long PAUSE_NS = 50_000;
    private static final Duration DEADLINE = Duration.ofSeconds(30);

    private final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private final PayloadSource payload;
    private final InvokeRequest request = new InvokeRequest();
    private final InvokeClient client;
    private int function;
    private long sent;
    private long completed;

    SteadyCalls(final String ingress, final Duration connectLimit, final long runNs) {
        final ByteBuffer bytes = ByteBuffer.allocate(Long.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        payload = PayloadSource.of(bytes.putLong(runNs).array());
        client =
                InvokeClient.connect(
                        new InvokeClientContext()
                                .ingressEndpoints(ingress)
                                .bookings(false)
                                .listener(this));
        if (!client.workUntil(client::isReady, connectLimit.toNanos())) {
            client.close();
            throw new Failure("no leader answered the client");
        }
    }

    void function(final String tenant, final String name) {
        function = client.function(tenant, name);
    }

    /** Calls at the given rate for {@code forNs}. With a rate of 0, only polls the client. */
    void run(final int ratePerSecond, final long forNs) {
        final long startNs = System.nanoTime();
        long nowNs = startNs;
        long due = 0;
        while (nowNs - startNs < forNs) {
            int work = 0;
            final long wanted = (nowNs - startNs) / 1_000 * ratePerSecond / 1_000_000;
            while (due < wanted) {
                due++;
                call();
                work++;
            }
            work += client.doWork();
            client.idle(work, PAUSE_NS);
            nowNs = System.nanoTime();
        }
    }

    private void call() {
        sent++;
        request.reset().functionHandle(function).deadlineNs(DEADLINE.toNanos());
        client.invoke(request, payload);
    }

    /** Waits until all open calls have finished. */
    void drain() {
        client.workUntil(() -> client.openCalls() == 0, DEADLINE.toNanos());
    }

    /** Bytes that the calling thread has allocated. */
    long allocatedBytes() {
        return threads.getThreadAllocatedBytes(Thread.currentThread().getId());
    }

    /** Bytes that the threads of media drivers in this JVM have allocated. */
    long driverAllocatedBytes() {
        long sum = 0;
        for (final long id : threads.getAllThreadIds()) {
            final java.lang.management.ThreadInfo info = threads.getThreadInfo(id);
            if (info != null && info.getThreadName().contains("sender")) {
                sum += Math.max(0, threads.getThreadAllocatedBytes(id));
            }
        }
        return sum;
    }

    long sent() {
        return sent;
    }

    long completed() {
        return completed;
    }

    @Override
    public void onCallEnded(final CallOutcome outcome) {
        if (outcome.end() == ClientEnd.RAN) {
            completed++;
        }
    }

    @Override
    public void close() {
        client.close();
    }
}
