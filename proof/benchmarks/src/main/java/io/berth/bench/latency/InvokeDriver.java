package io.berth.bench.latency;

import io.berth.client.CallListener;
import io.berth.client.InvokeClient;
import io.berth.client.InvokeClientContext;
import io.berth.client.PayloadSource;
import io.berth.client.protocol.CallOutcome;
import io.berth.client.protocol.ClientEnd;
import io.berth.client.protocol.ClientSettings;
import io.berth.client.protocol.InvokeRequest;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Measures end-to-end calls: the low-level client invokes a function that echoes its payload on a
 * worker. Every result is checked against its call.
 */
public final class InvokeDriver implements OperationDriver {
    /** The size of each payload and result, in bytes. */
    public static final int PAYLOAD_LENGTH = 64;

    /** The maximum number of outstanding calls. */
    public static final int OUTSTANDING = 256;

    private static final long READY_NS = TimeUnit.SECONDS.toNanos(30);

    private static final long DEADLINE_NS = TimeUnit.SECONDS.toNanos(60);

    private final InvokeClient client;
    private final InvokeRequest request = new InvokeRequest();
    private final Payload[] payloads = new Payload[OUTSTANDING];
    private OperationListener listener;
    private String fault;

    private InvokeDriver(
            final String ingress,
            final String tenant,
            final String function,
            final boolean isBooked) {

        for (int i = 0; i < OUTSTANDING; i++) {
            payloads[i] = new Payload();
        }
        final CallListener calls = this::onCallEnded;
        client =
                InvokeClient.connect(
                        new InvokeClientContext()
                                .ingressEndpoints(ingress)
                                .runsDriver(true)
                                .pausesNs(LoaderAeron.PAUSE_NS)
                                .workerIdleCloseNs(LoaderAeron.PAUSE_NS)
                                .bookings(isBooked)
                                .settings(
                                        ClientSettings.defaults()
                                                .withSlots(OUTSTANDING, OUTSTANDING))
                                .errorHandler(Loader::complain)
                                .listener(calls));
        request.functionHandle(client.function(tenant, function)).deadlineNs(DEADLINE_NS);
    }

    /** Connects and waits until the client is ready. {@code isBooked} enables bookings. */
    public static InvokeDriver connect(
            final String ingress,
            final String tenant,
            final String function,
            final boolean isBooked) {
        final InvokeDriver driver = new InvokeDriver(ingress, tenant, function, isBooked);
        if (!driver.client.workUntil(driver.client::isReady, READY_NS)) {
            driver.close();
            throw new IllegalStateException("the balancer does not answer");
        }
        return driver;
    }

    /** Takes the ingress endpoints, tenant, function name and whether to use bookings. */
    public static void main(final String[] args) {
        Loader.serve(() -> connect(args[0], args[1], args[2], Boolean.parseBoolean(args[3])));
    }

    @Override
    public int mostOutstanding() {
        return OUTSTANDING;
    }

    @Override
    public boolean offer(final long operation) {
        final Payload payload = payloads[OperationDriver.slot(operation)];
        payload.buffer.putLong(0, operation);
        client.invoke(request, payload);
        return true;
    }

    @Override
    public int poll(final OperationListener operationListener) {
        listener = operationListener;
        final int work = client.doWork();
        if (client.isClosed() || client.sessions() > 1) {
            throw new IllegalStateException("the cluster session was lost");
        }
        if (fault != null) {
            throw new IllegalStateException(fault);
        }
        return work;
    }

    @Override
    public void idle(final IdleStrategy polling, final int work, final long longestNs) {
        client.idle(work, longestNs);
    }

    private void onCallEnded(final CallOutcome outcome) {
        final long operation = ((Payload) outcome.attachment()).buffer.getLong(0);
        if (outcome.end() != ClientEnd.RAN) {
            fault = "a call ended as " + outcome.end() + " (" + outcome.reason() + ")";
        } else if (outcome.resultLength() != PAYLOAD_LENGTH
                || outcome.result().getLong(outcome.resultOffset()) != operation) {
            fault = "a call received the wrong result";
        } else {
            listener.onAnswered(operation);
            listener.onFinished(operation);
        }
    }

    @Override
    public void close() {
        client.close();
    }

    private static final class Payload implements PayloadSource {
        private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[PAYLOAD_LENGTH]);

        @Override
        public DirectBuffer payloadBuffer() {
            return buffer;
        }

        @Override
        public int payloadOffset() {
            return 0;
        }

        @Override
        public int payloadLength() {
            return PAYLOAD_LENGTH;
        }
    }
}
