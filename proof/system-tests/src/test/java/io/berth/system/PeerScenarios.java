package io.berth.system;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.client.AdminClient;
import io.berth.client.AdminReply;
import io.berth.client.BerthClient;
import io.berth.client.FunctionInfo;
import io.berth.client.FunctionSettings;
import io.berth.client.InvocationFuture;
import io.berth.client.InvocationResult;
import io.berth.client.InvokeOptions;
import io.berth.client.WorkerInfo;
import io.berth.client.protocol.EndReason;
import io.berth.schemas.protocol.BookingMode;
import io.berth.wire.CallAttributes;
import io.berth.wire.Route;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * What programs do with the client library. {@link MixedFleet} loads these classes once with a
 * release's library and once with today's, so they may use only the public API that both have. A
 * scenario takes the ingress endpoints and the labels of the workers to use.
 */
public final class PeerScenarios {
    private static final String TENANT = "tests";
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final InvokeOptions OPTIONS = InvokeOptions.defaults().withDeadline(LIMIT);

    private PeerScenarios() {}

    /** Returns a synthetic function that runs only on workers with this label. */
    static FunctionSettings functionOn(final String label, final String name) {
        return FunctionSettings.defaults(TENANT, name)
                .with(
                        settings -> {
                            settings.labels = label;
                            settings.expectedStartUpNs = Duration.ofMillis(10).toNanos();
                        });
    }

    /** Uses plain calls, bookings, shared sandboxes, aliases and the operator's queries. */
    public static final class SyntheticFunctions implements BiConsumer<String, List<String>> {
        private static final int PER_SANDBOX = 4;

        private AdminClient admin;
        private BerthClient client;

        @Override
        public void accept(final String ingress, final List<String> labels) {
            try (AdminClient newAdmin = AdminClient.connect(ingress, LIMIT);
                    BerthClient newClient = BerthClient.connect(ingress)) {
                admin = newAdmin;
                client = newClient;
                for (final String label : labels) {
                    final String name = create(label);
                    callOnce(name, label);
                    callUnderABooking(name);
                    callByAlias(name);
                    shareASandbox(create(label));
                }
                readTheCell();
            }
        }

        private String create(final String label) {
            final String name = label + "-" + admin.listFunctions().size();
            assertDone(admin.createFunction(functionOn(label, name)));
            return name;
        }

        private void callOnce(final String name, final String label) {
            final WorkerInfo worker =
                    admin.listWorkers().stream()
                            .filter(one -> List.of(one.labels().split(",")).contains(label))
                            .findFirst()
                            .orElseThrow();
            final InvocationResult result = returned(invoke(name, "1000"));
            assertEquals("done", result.text());
            assertEquals(worker.workerId(), result.workerId());
            assertEquals(
                    worker.name(), admin.explain().ofFunction(TENANT, name).get(0).workerName());
            assertEquals(EndReason.FUNCTION_ERROR, invoke(name, "1000,fail").join().reason());
        }

        private void callUnderABooking(final String name) {
            final long deadlineNs = System.nanoTime() + LIMIT.toNanos();
            // The runs under one booking share the id of the invocation that placed it.
            long previous = -1;
            long current = returned(invoke(name, "100")).invocationId();
            while (current != previous) {
                assertTrue(System.nanoTime() - deadlineNs < 0, name + " gets no booking");
                previous = current;
                current = returned(invoke(name, "100")).invocationId();
            }
        }

        private void callByAlias(final String name) {
            assertDone(admin.versions().publish(admin.versions().read(TENANT, name)));
            assertDone(
                    admin.versions()
                            .setAlias(admin.versions().read(TENANT, name), "live", Route.to(1)));
            assertEquals(1, returned(invoke(name + ":live", "1000")).version());
        }

        private void shareASandbox(final String name) {
            assertDone(admin.setPerSandbox(TENANT, name, PER_SANDBOX));
            assertDone(admin.setBookings(TENANT, name, BookingMode.OFF));
            returned(invoke(name, "1000"));
            Stream.generate(() -> invoke(name, "200000"))
                    .limit(PER_SANDBOX)
                    .toList()
                    .forEach(PeerScenarios::returned);
            final FunctionInfo function = admin.describeFunction(TENANT, name);
            assertTrue(
                    function.idle() + function.busy() + function.starting() < PER_SANDBOX,
                    function::toString);
        }

        private void readTheCell() {
            assertTrue(admin.status().completed() > 0);
            assertEquals(admin.listWorkers().size(), admin.status().workersActive());
            assertEquals(TENANT, admin.listTenants().get(0).name());
            assertDone(admin.setPolicy(admin.policy().settings()));
            assertFalse(admin.keys().list().list().isRequired());
            assertEquals(1, admin.cellEpoch().cellEpoch());
        }

        private InvocationFuture invoke(final String name, final String payload) {
            return client.invoke(TENANT + "/" + name, payload.getBytes(UTF_8), OPTIONS);
        }
    }

    /**
     * Calls a function in a process, with a log tail, a payload in chunks and a streamed result.
     */
    public static final class PythonFunction implements BiConsumer<String, List<String>> {
        private static final int LENGTH = 200_000;

        @Override
        public void accept(final String ingress, final List<String> labels) {
            final String text = '"' + "x".repeat(LENGTH) + '"';
            final byte[] payload = text.getBytes(UTF_8);
            final InvokeOptions withTail =
                    OPTIONS.withAttributes(CallAttributes.NONE.withLogTail(true));
            try (BerthClient client = BerthClient.connect(ingress)) {
                for (final String label : labels) {
                    final String function = TENANT + "/python-" + label;
                    final InvocationResult result =
                            returned(client.invoke(function, payload, withTail));
                    assertTrue(text.replace('x', 'X').equals(result.text()), function);
                    final String tail = new String(result.attributes().logTail(), UTF_8);
                    assertTrue(tail.contains("length " + LENGTH), tail);

                    try (InputStream stream =
                            client.stream(function, "\"a\"".getBytes(UTF_8), OPTIONS)) {
                        assertEquals("\"A\"", new String(stream.readAllBytes(), UTF_8));
                    }
                }
            } catch (final IOException ex) {
                throw new UncheckedIOException(ex);
            }
        }
    }

    private static InvocationResult returned(final InvocationFuture call) {
        final InvocationResult result = call.join();
        assertTrue(result.isOk(), result::message);
        return result;
    }

    private static void assertDone(final AdminReply reply) {
        assertTrue(reply.isDone(), reply::toString);
    }
}
