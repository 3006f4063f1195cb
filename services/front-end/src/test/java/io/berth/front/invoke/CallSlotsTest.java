package io.berth.front.invoke;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.aws.FunctionName;
import io.berth.client.BerthClient;
import io.berth.client.InvocationResult;
import io.berth.client.InvokeOptions;
import io.berth.client.ResultStream;
import io.berth.client.protocol.EndReason;
import io.berth.errors.Failure;
import io.berth.invoker.Invocation;
import io.berth.invoker.Invoker;
import io.berth.invoker.OnDemandClient;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** How calls are divided between the two clients of a front end. */
@Timeout(60)
class CallSlotsTest {
    private static final int SLOTS = 40;

    private final OpenCalls first = new OpenCalls();
    private final OpenCalls second = new OpenCalls();
    private final CallSlots slots = new CallSlots(first, second, SLOTS);

    /** Its calls stay open until the test ends them. */
    private static final class OpenCalls implements Invoker {
        final List<String> tenants = new ArrayList<>();
        final List<CompletableFuture<InvocationResult>> results = new ArrayList<>();

        @Override
        public CompletableFuture<InvocationResult> invoke(final Invocation call) {
            if (call.function().tenant().isEmpty()) {
                throw new IllegalArgumentException("a call needs a tenant");
            }
            tenants.add(call.function().tenant());
            results.add(new CompletableFuture<>());
            return results.get(results.size() - 1);
        }

        @Override
        public CompletableFuture<ResultStream> stream(final Invocation call) {
            throw new UnsupportedOperationException();
        }

        void endAll() {
            results.forEach(result -> result.complete(null));
            results.clear();
            tenants.clear();
        }
    }

    private static Invocation callOf(final String tenant) {
        return new Invocation(
                new FunctionName(tenant, "local", "f", null),
                new byte[0],
                InvokeOptions.defaults(),
                null,
                0);
    }

    private void invoke(final String tenant, final int calls) {
        for (int i = 0; i < calls; i++) {
            slots.invoke(callOf(tenant));
        }
    }

    @Test
    void shouldGiveALoneTenantEverySlotOfTheFirstClient() {
        invoke("a", SLOTS);
        assertEquals(List.of(), second.tenants);

        invoke("b", 1);
        assertEquals(List.of("b"), second.tenants);
    }

    @Test
    void shouldKeepSlotsForOtherTenantsAndQueueTheRestOfABurst() {
        for (int round = 0; round < 2; round++) {
            invoke("a", 3 * SLOTS);
            invoke("b", SLOTS);
            invoke("c", 1);

            assertEquals(
                    List.of("a", "b", "b", "b", "b", "c"),
                    second.tenants.subList(31, second.tenants.size()));
            assertEquals(4 * SLOTS + 1, first.tenants.size() + second.tenants.size());
            first.endAll();
            second.endAll();
        }
    }

    @Test
    void shouldFreeTheSlotOfACallThatFailsAtOnce() {
        invoke("a", SLOTS - 1);
        assertThrows(IllegalArgumentException.class, () -> slots.invoke(callOf("")));
        assertTrue(slots.stream(callOf("a")).isCompletedExceptionally());
        invoke("a", 1);

        assertEquals(List.of(), second.tenants);
    }

    @Test
    void shouldKeepTheSecondClientOnlyWhileItIsUsed() throws Exception {
        final List<BerthClient> clients = new CopyOnWriteArrayList<>();
        final AtomicBoolean canConnect = new AtomicBoolean();
        try (DatagramSocket silentNode = new DatagramSocket(0, InetAddress.getByName("127.0.0.1"));
                OnDemandClient client =
                        new OnDemandClient(
                                () -> {
                                    if (!canConnect.get()) {
                                        throw new IllegalStateException("no memory");
                                    }
                                    clients.add(
                                            BerthClient.connect(
                                                    "0=127.0.0.1:" + silentNode.getLocalPort()));
                                    return clients.get(clients.size() - 1);
                                })) {
            assertInstanceOf(
                    Failure.class,
                    assertThrows(CompletionException.class, client.invoke(callOf("a"))::join)
                            .getCause());
            canConnect.set(true);

            final ResultStream stream = client.stream(callOf("a")).join();
            passIdleTime(client);
            assertFalse(clients.get(0).isClosed(), "a stream is open");

            stream.close();
            while (!clients.get(0).isClosed()) {
                assertFalse(Thread.interrupted(), "the idle client was not closed");
                passIdleTime(client);
            }
            assertEquals(EndReason.CANCELLED, stream.result().join().reason());

            client.stream(callOf("a")).join();
            assertFalse(clients.get(1).isClosed());
        }
        assertTrue(clients.get(1).isClosed());
    }

    private static void passIdleTime(final OnDemandClient client) {
        for (int i = 0; i < OnDemandClient.IDLE_CHECKS; i++) {
            client.closeIfIdle();
        }
    }
}
