package io.berth.embedded;

import static io.berth.testing.Texts.assertHas;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.sun.management.ThreadMXBean;
import io.aeron.Aeron;
import io.aeron.driver.DefaultReceiveChannelEndpointSupplier;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ReceiveChannelEndpointSupplier;
import io.aeron.driver.ThreadingMode;
import io.berth.client.BerthClient;
import io.berth.client.InvocationResult;
import io.berth.client.InvokeClient;
import io.berth.client.InvokeClientContext;
import io.berth.client.InvokeOptions;
import io.berth.client.PayloadSource;
import io.berth.client.protocol.ClientEnd;
import io.berth.client.protocol.EndReason;
import io.berth.client.protocol.InvokeRequest;
import io.berth.testing.Eventually;
import io.berth.testing.Program;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The ways in which a client gets its media driver. */
@ExtendWith(BerthExtension.class)
@Timeout(180)
class ClientDriversTest {
    private static final byte[] PAYLOAD = "Ada".getBytes(UTF_8);
    private static String ingress;

    private final List<Throwable> errors = new CopyOnWriteArrayList<>();
    private final InvokeClientContext context =
            new InvokeClientContext().ingressEndpoints(ingress).errorHandler(errors::add);

    @TempDir private Path directory;

    @BeforeAll
    static void deploy(final EmbeddedCluster cluster) {
        cluster.deploy("echo", (payload, context) -> payload);
        ingress = cluster.ingress();
    }

    @Test
    void shouldUseTheApplicationsDriverByItsDirectoryOrItsAeronClient() {
        try (MediaDriver driver = MediaDriver.launch(driverContext());
                Aeron aeron =
                        Aeron.connect(
                                new Aeron.Context()
                                        .aeronDirectoryName(driver.aeronDirectoryName()))) {
            assertEquals(
                    "Ada",
                    callOnce(context.clone().aeronDirectoryName(driver.aeronDirectoryName()))
                            .text());
            assertEquals("Ada", callOnce(context.clone().aeron(aeron)).text());
            assertFalse(aeron.isClosed());
        }
        assertEquals(List.of(), errors);
    }

    @Test
    void shouldNameTheErrorOfADriverThatRefusesResponseChannels() {
        final ReceiveChannelEndpointSupplier usual = new DefaultReceiveChannelEndpointSupplier();
        final ReceiveChannelEndpointSupplier older =
                (channel, dispatcher, status, settings) -> {
                    if (channel.isResponseControlMode()) {
                        throw new IllegalArgumentException(
                                "Response Channels is an experimental feature");
                    }
                    return usual.newInstance(channel, dispatcher, status, settings);
                };
        try (MediaDriver driver =
                        MediaDriver.launch(driverContext().receiveChannelEndpointSupplier(older));
                BerthClient client =
                        BerthClient.connect(
                                context.aeronDirectoryName(driver.aeronDirectoryName()))) {
            Eventually.await(Duration.ofMinutes(1), () -> "a session", client::isReady);

            final InvocationResult result =
                    client.invoke(
                                    "echo",
                                    PAYLOAD,
                                    InvokeOptions.defaults().withDeadline(Duration.ofSeconds(3)))
                            .join();

            assertEquals(ClientEnd.NOT_RUN, result.end());
            assertHas(result.message(), "Response Channels", "Aeron 1.48.0 or newer");
            assertHas(errors.toString(), "Response Channels");
        }
    }

    @Test
    void shouldAllocateNothingForWarmCallsOnItsOwnDriver() {
        // The jars of the class path take the lowest file descriptors.
        Program.java(
                        "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
                        "-XX:AutoBoxCacheMax=4096",
                        WarmCalls.class.getName(),
                        ingress)
                .run()
                .exits(0)
                .has("least allocation: 0 bytes");
    }

    private MediaDriver.Context driverContext() {
        return new MediaDriver.Context()
                .aeronDirectoryName(directory.resolve("aeron").toString())
                .threadingMode(ThreadingMode.SHARED)
                .termBufferSparseFile(true)
                .errorHandler(error -> {});
    }

    private static InvocationResult callOnce(final InvokeClientContext context) {
        try (BerthClient client = BerthClient.connect(context)) {
            return client.invoke("echo", PAYLOAD).join();
        }
    }

    /** Prints the least that a round of calls has allocated. The first rounds also connect. */
    static final class WarmCalls {
        private static final int ROUNDS = 20;
        private static final int CALLS = 500;

        private WarmCalls() {}

        public static void main(final String[] args) {
            final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
            final long[] returned = {0};
            final InvokeClientContext context =
                    new InvokeClientContext()
                            .ingressEndpoints(args[0])
                            .runsDriver(true)
                            .listener(
                                    outcome ->
                                            returned[0] +=
                                                    outcome.reason() == EndReason.NONE ? 1 : 0);
            final PayloadSource payload = PayloadSource.of(new byte[] {1});
            long least = Long.MAX_VALUE;
            try (InvokeClient client = InvokeClient.connect(context)) {
                final InvokeRequest request =
                        new InvokeRequest().functionHandle(client.function("default", "echo"));
                for (int round = 1; round <= ROUNDS && least > 0; round++) {
                    final long before = threads.getCurrentThreadAllocatedBytes();
                    for (int call = 0; call < CALLS; call++) {
                        client.invoke(request, payload);
                        while (client.openCalls() > 0) {
                            final int work = client.doWork();
                            client.idle(client.openCalls() == 0 ? 1 : work, 1_000_000);
                        }
                    }
                    least = Math.min(least, threads.getCurrentThreadAllocatedBytes() - before);
                    assertEquals((long) round * CALLS, returned[0]);
                }
            }
            System.out.println("least allocation: " + least + " bytes");
        }
    }
}
