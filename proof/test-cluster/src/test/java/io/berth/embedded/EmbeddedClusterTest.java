package io.berth.embedded;

import static io.berth.testing.Texts.assertHas;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.client.FunctionCaller;
import io.berth.client.FunctionSettings;
import io.berth.client.InvocationResult;
import io.berth.client.InvokeOptions;
import io.berth.client.protocol.ClientEnd;
import io.berth.client.protocol.EndReason;
import io.berth.worker.function.FunctionHandler;
import io.berth.worker.function.InvocationContext;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(BerthExtension.class)
@Timeout(120)
class EmbeddedClusterTest {
    private static EmbeddedCluster shared;

    @BeforeAll
    static void share(final EmbeddedCluster cluster) {
        shared = cluster;
    }

    @Test
    void shouldGiveEveryTestTheClusterOfItsClass(
            final EmbeddedCluster cluster, final FunctionCaller caller) {
        assertSame(shared, cluster);
        assertSame(shared.client(), caller);
    }

    @Test
    void shouldRunAndReplaceALambda() {
        shared.deploy("shop/echo", (payload, context) -> payload);
        assertEquals("Ada", call("shop/echo").join().text());

        shared.deploy(
                "shop/echo",
                (payload, context) -> {
                    throw new IllegalStateException("out of stock");
                });
        final InvocationResult failed = call("shop/echo").join();
        assertEquals(EndReason.FUNCTION_ERROR, failed.reason());
        assertHas(failed.text(), "out of stock");
    }

    @Test
    void shouldPassTheEnvironmentToTheHandler() {
        shared.deploy(
                FunctionSettings.defaults("default", "greeter"),
                Map.of("GREETING", "hi"),
                Greeter::new);
        assertEquals("hi from greeter", call("greeter").join().text());
    }

    @Test
    void shouldEnforceAReservationWithTheRealStateMachine() throws InterruptedException {
        final CountDownLatch running = new CountDownLatch(1);
        final CountDownLatch released = new CountDownLatch(1);
        shared.deploy(
                FunctionSettings.defaults("default", "one").with(s -> s.reservedConcurrency = 1),
                Map.of(),
                () ->
                        (payload, context) -> {
                            running.countDown();
                            released.await();
                            return payload;
                        });
        final CompletableFuture<InvocationResult> first = call("one");
        running.await();

        final InvocationResult second =
                shared.client()
                        .invoke("one", new byte[0], InvokeOptions.defaults().withMayWait(false))
                        .join();
        released.countDown();

        assertEquals(ClientEnd.NOT_RUN, second.end());
        assertEquals(1, second.limitAllowed(), second::toString);
        assertTrue(first.join().isOk());
    }

    @Test
    void shouldFreeItsPortAndRefuseDeploymentsOnceItIsClosed() throws IOException {
        final EmbeddedCluster own = EmbeddedCluster.start();
        final String ingress = own.ingress();
        own.close();

        assertThrows(
                IllegalStateException.class, () -> own.deploy("f", (payload, context) -> payload));
        new DatagramSocket(
                        Integer.parseInt(ingress.substring(ingress.lastIndexOf(':') + 1)),
                        InetAddress.getLoopbackAddress())
                .close();
    }

    @Test
    void shouldNameAFunctionThatDoesNotExist() {
        assertEquals(
                "NOT_RUN(UNKNOWN_FUNCTION): function default/absent does not exist",
                call("absent").join().message());
    }

    private static CompletableFuture<InvocationResult> call(final String function) {
        return shared.client().invoke(function, "Ada".getBytes(UTF_8));
    }

    private static final class Greeter implements FunctionHandler {
        private String greeting;

        @Override
        public void init(final String name, final Map<String, String> environment) {
            greeting = environment.get("GREETING") + " from " + name;
        }

        @Override
        public byte[] handle(final byte[] payload, final InvocationContext context) {
            return greeting.getBytes(UTF_8);
        }
    }
}
