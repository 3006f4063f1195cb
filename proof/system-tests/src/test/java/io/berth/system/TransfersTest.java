package io.berth.system;

import static io.berth.system.TestCluster.TENANT;
import static io.berth.system.TestCluster.oneNode;
import static io.berth.testing.Texts.assertHas;
import static io.berth.wire.PayloadLimits.INLINE;
import static io.berth.wire.PayloadLimits.STREAMED;
import static io.berth.wire.PayloadLimits.WHOLE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.client.BerthClient;
import io.berth.client.FunctionSettings;
import io.berth.client.InvocationFuture;
import io.berth.client.InvocationResult;
import io.berth.client.InvokeOptions;
import io.berth.client.PayloadSource;
import io.berth.client.ResultStream;
import io.berth.client.protocol.ClientEnd;
import io.berth.client.protocol.EndReason;
import io.berth.concurrent.Await;
import io.berth.ops.BerthCommand;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.admin.InvokeTool;
import io.berth.ops.local.Signal;
import io.berth.proof.harness.FunctionJar;
import io.berth.proof.harness.Harness;
import io.berth.schemas.protocol.BookingMode;
import io.berth.wire.ResultAttributes;
import io.berth.worker.function.FunctionHandler;
import io.berth.worker.function.InvocationContext;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Large payloads and streams on a real cluster. Each wait ends with the deadline of its call. */
@Tag("long")
@Tag("concurrent")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class TransfersTest {
    private static final String FUNCTION = TENANT + "/writer";
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final InvokeOptions OPTIONS = InvokeOptions.defaults().withDeadline(LIMIT);

    @TempDir static Path directory;
    @AutoClose private static TestCluster cluster;
    private static BerthClient client;

    /** Sends a long payload back. A short one says how many bytes to stream, and what then. */
    public static final class Writer implements FunctionHandler {
        @Override
        public byte[] handle(final byte[] payload, final InvocationContext context)
                throws Exception {
            if (payload.length > 100) {
                return payload;
            }
            final String[] order = new String(payload, UTF_8).split(" ");
            final byte[] part = new byte[INLINE];
            for (int left = Integer.parseInt(order[0]); left > 0; left -= part.length) {
                context.resultStream().write(part, 0, Math.min(left, part.length));
            }
            if (order[1].equals("wait")) {
                new CountDownLatch(1).await();
            } else if (order[1].equals("fail")) {
                throw new IOException("as asked");
            }
            return new byte[0];
        }
    }

    @BeforeAll
    static void start() {
        cluster = TestCluster.of(oneNode());
        client = cluster.client();
        final Consumer<FunctionSettings.Draft> code =
                FunctionJar.asCode(directory.resolve("writer.jar"), Writer.class);
        final AdminSession operator = cluster.newOperator();
        for (final String name : List.of("writer", "booked")) {
            operator.createFunction(Harness.synthetic(TENANT, name, LIMIT, 12, 100).with(code));
        }
        operator.setBookings(TENANT, "booked", BookingMode.ON);
    }

    @Test
    void shouldCarrySixMegabytesBothWaysFromMemoryFileAndStream() throws IOException {
        final byte[] bytes = new byte[WHOLE];
        new SplittableRandom(1).nextBytes(bytes);
        final List<InvocationFuture> calls =
                Stream.generate(() -> client.invoke(FUNCTION, bytes, OPTIONS)).limit(14).toList();
        calls.forEach(call -> assertArrayEquals(bytes, call.join().orThrow()));

        final PayloadSource file = PayloadSource.of(Files.write(directory.resolve("in"), bytes));
        assertArrayEquals(
                bytes, client.stream(FUNCTION, file, OPTIONS.withMayBook(false)).readAllBytes());
        assertArrayEquals(
                bytes,
                client.invoke(FUNCTION, new ByteArrayInputStream(bytes), WHOLE, OPTIONS)
                        .join()
                        .orThrow());
        assertThrows(
                EOFException.class,
                () ->
                        client.invoke(
                                FUNCTION,
                                new ByteArrayInputStream(bytes, 1, WHOLE),
                                WHOLE,
                                OPTIONS));
        cluster.awaitNothingHeld(LIMIT);
    }

    @Test
    void shouldCarrySixMegabytesBothWaysUnderABooking() {
        final String function = TENANT + "/booked";
        final byte[] bytes = new byte[WHOLE];
        new SplittableRandom(2).nextBytes(bytes);
        try (BerthClient booking = cluster.newBookingClient()) {
            final BooleanSupplier sharesItsBooking =
                    () -> {
                        booking.invoke(function, order(1, "end"), OPTIONS).join();
                        final InvocationResult small =
                                booking.invoke(function, order(1, "end"), OPTIONS).join();
                        final InvocationResult large =
                                booking.invoke(function, bytes, OPTIONS).join();
                        assertArrayEquals(bytes, large.orThrow());
                        return large.invocationId() == small.invocationId();
                    };
            assertTrue(Await.until(LIMIT, Duration.ofMillis(1), sharesItsBooking));
        }
    }

    @Test
    void shouldFailACommandWhoseResultCannotBeWritten() {
        final PrintStream closed = new PrintStream(OutputStream.nullOutputStream());
        closed.close();
        final ByteArrayOutputStream said = new ByteArrayOutputStream();

        final int code =
                BerthCommand.execute(
                        closed,
                        new PrintStream(said, true, UTF_8),
                        "invoke",
                        "writer",
                        "100000 end",
                        "--tenant",
                        TENANT,
                        "--ingress",
                        cluster.ingress());

        assertEquals("berth: cannot write the result to standard output\n", said.toString(UTF_8));
        assertEquals(2, code);
    }

    @Test
    void shouldNameTheLimitThatWasPassed() throws Exception {
        assertEquals(
                "NOT_RUN(PAYLOAD_TOO_LARGE): at most 6291556 bytes",
                client.invoke(FUNCTION, new byte[WHOLE + 1]).join().message());
        assertEquals(
                ResultAttributes.TOO_LARGE,
                client.invoke(FUNCTION, order(WHOLE + 1, "end"), OPTIONS)
                        .join()
                        .attributes()
                        .errorType());
    }

    @Test
    void shouldStreamTwoHundredMegabytesToAReaderThatNeverBlocks() {
        final ResultStream stream = client.stream(FUNCTION, order(STREAMED, "end"), OPTIONS);
        final AtomicLong bytes = new AtomicLong();
        stream.onReady(() -> bytes.addAndGet(stream.poll().length));

        stream.result().join().orThrow();

        assertEquals(STREAMED, bytes.get());
        assertTrue(stream.isEnded());
    }

    @Test
    void shouldGiveTheFirstByteDuringTheRunAndCancelOnClose() throws IOException {
        final ResultStream stream = client.stream(FUNCTION, order(1, "wait"), OPTIONS);
        assertEquals(0, stream.read());
        assertFalse(stream.isEnded());

        stream.close();

        assertEquals("RAN(CANCELLED)", stream.result().join().message());
    }

    @Test
    void shouldPrintWhatCameBeforeAnErrorAndBringTheLog() {
        final ByteArrayOutputStream out = new ByteArrayOutputStream();
        final InvokeTool.Answer answer =
                new InvokeTool(cluster.local().handle(), LIMIT)
                        .withLogTail()
                        .streamingTo(new PrintStream(out))
                        .invoke(TENANT, "writer", order(1_000_000, "fail"), LIMIT, true, 1);

        assertEquals(1_000_000, out.size());
        assertEquals(EndReason.FUNCTION_ERROR, answer.reason());
        assertTrue(new String(answer.result(), UTF_8).contains("as asked"));
        assertHas(answer.logTail(), "as asked");
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void shouldNeverEndShortWhenTheWorkerDies() throws IOException {
        final ResultStream stream =
                client.stream(FUNCTION, order(STREAMED, "end"), OPTIONS.withSafeToRepeat(true));
        stream.skipNBytes(1_000_000);
        cluster.strike(Signal.KILL, cluster.worker(0));

        assertThrows(IOException.class, () -> stream.transferTo(OutputStream.nullOutputStream()));
        final InvocationResult result = stream.result().join();
        assertEquals(ClientEnd.UNKNOWN, result.end(), result::toString);
    }

    private static byte[] order(final int bytes, final String then) {
        return (bytes + " " + then).getBytes(UTF_8);
    }
}
