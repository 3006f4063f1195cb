package io.berth.system;

import static io.berth.system.TestCluster.TENANT;
import static io.berth.system.TestCluster.threeNodes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.client.AdminClient;
import io.berth.client.BerthClient;
import io.berth.client.FunctionInfo;
import io.berth.client.FunctionSettings;
import io.berth.client.InvokeOptions;
import io.berth.concurrent.Await;
import io.berth.schemas.protocol.BookingMode;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What an operator sees and sets of bookings, on a real cluster. */
@Tag("long")
@Tag("concurrent")
@Timeout(180)
class BookingCommandsTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final String NAME = "busy";
    private static final int CALLERS = 8;
    private static final byte[] RUN_MICROS = "100000".getBytes(StandardCharsets.US_ASCII);

    private final AtomicLong ran = new AtomicLong();
    private volatile boolean isOver;

    @Test
    void shouldShowAndSteerBookingsAndCountEveryCall() throws Exception {
        try (TestCluster cluster = TestCluster.of(threeNodes());
                AdminClient admin = AdminClient.connect(cluster.ingress(), LIMIT);
                BerthClient client = cluster.newBookingClient()) {
            assertTrue(admin.setLease(LIMIT).isDone());
            assertEquals(LIMIT.toNanos(), admin.policy().lease().leaseNs());
            reserve(admin, 3);
            final long before = admin.status().completed();
            final CompletableFuture<?>[] callers = new CompletableFuture<?>[CALLERS];
            Arrays.setAll(callers, i -> call(client));

            await(admin, new FunctionInfo.Bookings(BookingMode.AUTO, true, 3, 3));
            assertTrue(admin.listInvocations().stream().anyMatch(one -> one.booking() != null));
            assertTrue(Await.until(LIMIT, () -> admin.listHeldCalls().size() == 1));

            reserve(admin, 2);
            await(admin, new FunctionInfo.Bookings(BookingMode.AUTO, true, 2, 2));
            assertEquals(1, admin.setBookings(TENANT, NAME, BookingMode.OFF).version());
            await(admin, new FunctionInfo.Bookings(BookingMode.OFF, false, 0, 0));

            isOver = true;
            CompletableFuture.allOf(callers).get();
            assertTrue(Await.until(LIMIT, () -> admin.status().completed() - before == ran.get()));
            cluster.awaitNothingHeld(LIMIT);
            cluster.assertSound();
        }
    }

    private static void reserve(final AdminClient admin, final int slots) {
        final FunctionSettings settings = FunctionSettings.defaults(TENANT, NAME);
        assertTrue(
                admin.createFunction(settings.with(s -> s.reservedConcurrency = slots)).isDone());
    }

    private static void await(final AdminClient admin, final FunctionInfo.Bookings wanted) {
        final Supplier<Object> shown = () -> admin.describeFunction(TENANT, NAME).bookings();
        assertTrue(
                Await.until(LIMIT, () -> wanted.equals(shown.get())), () -> shown.get().toString());
    }

    /** Call after call until it is over. */
    private CompletableFuture<Void> call(final BerthClient client) {
        return client.invoke(TENANT + "/" + NAME, RUN_MICROS, InvokeOptions.defaults())
                .thenCompose(
                        result -> {
                            assertTrue(result.isOk(), result::message);
                            ran.incrementAndGet();
                            return isOver ? CompletableFuture.completedFuture(null) : call(client);
                        });
    }
}
