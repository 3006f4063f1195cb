package io.berth.worker.process;

import static io.berth.testing.Texts.assertHas;
import static io.berth.worker.sandbox.HostDriver.TAIL;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.isolation.GuestEnd;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.wire.ResultAttributes;
import io.berth.worker.protocol.RunInputs;
import io.berth.worker.sandbox.HostDriver.Call;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.LastHttpContent;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The Runtime API byte by byte, with a guest and a clock that the test plays. */
class RuntimeApiTest extends PlayedSandbox {
    private static final String USUAL_NEXT = NEXT.replace("\r\n\r\n", "\r\nHost: berth\r\n\r\n");
    private static final String CHUNKED =
            "POST " + ROUTE + RESPONSE + " HTTP/1.1\r\nTransfer-Encoding: chunked\r\n";

    @BeforeEach
    void startSandbox() {
        start();
    }

    @Test
    void shouldSendWhatPickyClientsNeedAndNoLineOfTheCallers() {
        assertEquals("", ask(runtime, NEXT));
        box.started().call(0, "event", TAIL.withRequestId("../x y").withTraceId("\0a\r\nEvil: ü"));
        final String event = read(runtime);
        assertTrue(
                event.matches(
                        """
            HTTP/1.1 200 OK\r
            Content-Type: application/json\r
            Content-Length: 7\r
            Lambda-Runtime-Aws-Request-Id: [0-9a-f-]{36}\r
            Lambda-Runtime-Deadline-Ms: \\d{13}\r
            Lambda-Runtime-Invoked-Function-Arn: arn:aws:lambda:us-east-1:0{12}:function:probe:7\r
            Berth-Invocation-Id: 2\r
            Lambda-Runtime-Trace-Id: a  Evil: .u00fc\r
            \r
            "event\""""),
                event);
    }

    @Test
    void shouldRefuseWhatIsOutOfOrderAndEndACallWithTheNextRequest() {
        final Call call = deliver();
        assertHas(ask(runtime, post("invocation/other/response", "", "1")), " 400 ");
        assertHas(ask(runtime, post("init/error", "", "{}")), " 403 ");
        assertHas(ask(runtime, post("invocation/response", "", "")), " 404 ");
        assertTrue(
                ask(runtime, post(RESPONSE, "Expect: 100-continue\r\n", "2"))
                        .matches("(?s).* 100 .* 202 .*\\{\"status\":\"OK\"}"));
        assertHas(ask(runtime, post(RESPONSE, "", "3")), "InvalidStateTransition");
        assertFalse(call.isOver);
        ask(runtime, NEXT);
        assertEquals("2", call.text());
        assertHas(ask(connect(), post(RESPONSE, "", "4")), "InvalidRequestID");
    }

    @Test
    void shouldFreezeABusySandboxAfterFiveSecondsAndAQuietOneAfterOne() {
        deliver();
        for (int i = 0; i < 2_000; i++) {
            respondAndWait();
            box.call(0, "again", TAIL);
            assertHas(read(runtime), "again");
        }
        respondAndWait();
        pass(4_500);
        assertFalse(isFrozen);
        pass(1_000);
        assertTrue(isFrozen);

        box.call(0, "last", TAIL);
        assertHas(read(runtime), "last");
        respondAndWait();
        pass(1_500);
        assertTrue(isFrozen);
    }

    private void respondAndWait() {
        ask(runtime, post(RESPONSE, "", "1"));
        ask(runtime, NEXT);
    }

    @Test
    void shouldLeaveFreezingAndThawingToAnotherThread() {
        final Queue<Runnable> tasks = new ArrayDeque<>();
        freezer = tasks::add;
        deliver();
        ask(runtime, post(RESPONSE, "", "1"));
        ask(runtime, NEXT);
        pass(5_000);
        assertFalse(isFrozen);
        tasks.remove().run();
        assertTrue(isFrozen);

        box.call("again");
        assertTrue(isFrozen);
        tasks.remove().run();
        assertFalse(isFrozen);
    }

    @Test
    void shouldAnswerForARuntimeThatWorksOnAndFreezeItOnlyWhenItIsDone() {
        final Call call = deliver();
        pass(5_000);
        ask(runtime, post(RESPONSE, "", "1"));
        pass(100);
        assertEquals("1", call.text());
        pass(5_000);
        assertFalse(isFrozen);
        ask(runtime, NEXT);
        pass(100);
        assertTrue(isFrozen);
        assertEquals(-1, loop.runScheduledPendingTasks(), "a frozen sandbox has no timer");
        box.call("again");
        assertFalse(isFrozen);
        assertHas(read(runtime), "again");
    }

    @Test
    void shouldGiveBackALargePayloadOnlyWhenItIsWritten() {
        ask(runtime, NEXT);
        final ChannelOutboundHandlerAdapter fullSocket =
                new ChannelOutboundHandlerAdapter() {
                    @Override
                    public void flush(final ChannelHandlerContext context) {}
                };
        runtime.pipeline().addFirst(fullSocket);
        final String payload = "x".repeat(100_000);
        final Call call = box.started().send(payload);
        assertEquals("", read(runtime));
        assertTrue(RunInputs.isLent(call.input));

        runtime.pipeline().remove(fullSocket).flush();
        assertTrue(read(runtime).endsWith("\n" + payload));
        assertFalse(RunInputs.isLent(call.input));
    }

    @Test
    void shouldKeepTheNextCallFromARuntimeThatReportsAnErrorAfterItsResult() {
        final Call call = deliver();
        ask(runtime, post(RESPONSE, "", "1") + post("invocation/the-id/error", "", "{}"));
        pass(500);
        assertFalse(call.isAnswered);
        end.complete(new GuestEnd(GuestEnd.Cause.EXITED, 128));
        pass(0);
        assertEquals("1", call.text());
        assertEquals("stopped", box.state);
    }

    @Test
    void shouldNeverTakeHalfAResponseForAResult() {
        final Call call = deliver();
        ask(runtime, CHUNKED + "\r\n4\r\nhalf\r\n");
        runtime.close();
        pass(2_000);
        assertHas(call.reason(), "Runtime.TruncatedResponse");
    }

    @Test
    void shouldExplainACutResponseByTheEndOfItsProcess() {
        final Call call = deliver();
        ask(runtime, post(RESPONSE, "", "whole").replace("whole", "w"));
        runtime.close();
        end.complete(new GuestEnd(GuestEnd.Cause.OUT_OF_MEMORY, 9));
        pass(0);
        assertHas(call.reason(), "Runtime.OutOfMemory: RequestId: the-id");
    }

    @Test
    void shouldRefuseChunksThatAddUpToTooMuch() {
        final Call call = deliver();
        assertHas(
                ask(
                        runtime,
                        CHUNKED
                                + "\r\n"
                                + ("100000\r\n" + "x".repeat(1 << 20) + "\r\n").repeat(7)
                                + "0\r\n\r\n"),
                " 413 ");
        ask(runtime, NEXT);
        assertHas(call.reason(), ResultAttributes.TOO_LARGE);
    }

    @Test
    void shouldTakeAHugeErrorButFewAtATime() {
        final Call call = deliver();
        final String request =
                post(
                        "invocation/the-id/error",
                        "Cause: " + "x".repeat(1 << 20) + "\r\n",
                        "{\"errorType\":\"Big\",\"errorMessage\":\"" + "y".repeat(1 << 20) + "\"}");
        final EmbeddedChannel second = connect();
        ask(runtime, request.substring(0, 100_000));
        ask(second, request.substring(0, 100_000));
        assertFalse(second.isOpen());
        assertHas(ask(runtime, request.substring(100_000)), " 202 ");
        assertEquals(1, longHeads.availablePermits());
        ask(connect(), NEXT);
        assertTrue(call.reason().startsWith("Big: ") && call.error().length() < 5_000);
    }

    @Test
    void shouldAnswerPipelinedRequestsInTheirOrder() {
        box = driver.start(SandboxKind.PROCESS, "", 2);
        runtime = connect();
        ask(runtime, NEXT);
        final Call first = deliver();
        assertEquals("", ask(runtime, post(RESPONSE, "", "1") + NEXT));
        assertEquals("1", first.text());

        box.call(0, "second", TAIL);
        box.call(1, "third", TAIL);
        final String answers = read(runtime);
        assertTrue(answers.matches("(?s).* 200 .*second.* 202 .* 200 .*third."), answers);
    }

    @Test
    void shouldTreatTheRequestsOfTheBootstrapsAlikeWhereverTheyAreCut() {
        // The body looks like a request, and so does what follows a cut inside it.
        final String requests = usualResult("the-id", USUAL_NEXT) + USUAL_NEXT;
        for (int cut = 0; cut < requests.length(); cut++) {
            start();
            final Call call = deliver();

            final String early = ask(runtime, requests.substring(0, cut));
            final String late = ask(runtime, requests.substring(cut));

            assertEquals(USUAL_NEXT, call.text(), "cut at " + cut);
            assertEquals("application/json", call.attributes.contentType());
            box.call("again");
            final String answers = early + late + read(runtime);
            assertTrue(
                    answers.matches("(?s)HTTP/1.1 202 [^/]*/json[^/]*/1.1 200 .*again."), answers);
        }
    }

    @Test
    void shouldRefuseTheRequestsOfTheBootstrapsAsItRefusesOthers() {
        final Call call = deliver();

        assertHas(ask(runtime, usualResult("other", "1")), "InvalidRequestID");
        assertHas(ask(runtime, usualResult("the-id", "2")), " 202 ");
        assertHas(ask(runtime, usualResult("the-id", "3")), "InvalidStateTransition");
        assertHas(ask(connect(), usualResult("the-id", "").replace(": 0", ": -1")), " 400 ");
        ask(runtime, USUAL_NEXT.repeat(7));

        assertEquals("2", call.text());
        assertFalse(runtime.isOpen());
    }

    @Test
    void shouldRecogniseTheRequestsOfTheBootstrapsWithoutTheGeneralDecoder() {
        final EmbeddedChannel decoder =
                new EmbeddedChannel(new RuntimeDecoder(new HttpDecoderConfig()));

        decoder.writeInbound(
                Unpooled.copiedBuffer(
                        NEXT + usualResult("x".repeat(128), "1") + USUAL_NEXT, ISO_8859_1));

        assertInstanceOf(HttpRequest.class, decoder.readInbound());
        assertInstanceOf(LastHttpContent.class, decoder.readInbound());
        assertInstanceOf(RuntimeDecoder.Result.class, decoder.readInbound());
        assertSame(RuntimeDecoder.NEXT, decoder.readInbound());
    }

    @Test
    void shouldEndACallWhoseEventCannotBeWritten() {
        ask(runtime, NEXT);
        runtime.pipeline()
                .addFirst(
                        new ChannelOutboundHandlerAdapter() {
                            @Override
                            public void write(
                                    final ChannelHandlerContext context,
                                    final Object message,
                                    final ChannelPromise promise) {
                                promise.setFailure(new IOException("Broken pipe"));
                            }
                        });

        final Call call = box.started().call("event");
        pass(2_000);

        assertHas(call.reason(), "Runtime did not take the event");
        assertFalse(runtime.isOpen());
    }

    @Test
    void shouldHangUpOnARuntimeThatPilesUpRequests() {
        ask(runtime, NEXT.repeat(7));
        assertFalse(runtime.isOpen());
        box.started().call("kept");
        assertHas(ask(connect(), NEXT), "kept");
    }

    @Test
    void shouldKeepACallForARuntimeWhoseConnectionWasClosed() {
        ask(runtime, NEXT);
        runtime.close();
        box.started().call("kept");
        assertHas(ask(connect(), NEXT), "kept");
    }

    @Test
    void shouldNotDeliverWhatIsPastItsTimeLimit() {
        ask(runtime, NEXT);
        final Call call = box.started().send(0, "1", TAIL, 0);
        assertEquals("", read(runtime));
        call.interrupt();
        pass(0);
        assertEquals(
                "Sandbox.Timedout: RequestId: the-id Error: Task timed out after 120.00 seconds",
                call.reason());
    }

    @Test
    void shouldGiveAHandlerTimeToCloseButNotForEver() {
        isHandler = true;
        start();
        ask(runtime, NEXT);
        final EmbeddedChannel notYetWaiting = connect();
        stop();
        pass(400);
        assertFalse(runtime.isOpen() || notYetWaiting.isOpen() || end.isDone());
        pass(200);
        assertEquals("stopped", box.state);
    }

    @Test
    void shouldBoundConnectionsAndEndARuntimeThatAsksWithoutEnd() {
        final Call call = deliver();
        assertEquals(
                17,
                Stream.generate(this::connect).limit(30).filter(EmbeddedChannel::isOpen).count());
        for (int i = 0; i < 2_000 && runtime.isOpen(); i++) {
            ask(runtime, "GET / HTTP/1.1\r\n\r\n");
        }
        pass(0);
        assertHas(call.reason(), "Runtime.TooManyRequests");
    }

    @Test
    void shouldEndEachCallOnceWhateverARuntimeSends() {
        final List<String> pieces =
                List.of(
                        NEXT,
                        USUAL_NEXT,
                        post(RESPONSE, "", "1"),
                        usualResult("the-id", "1"),
                        post(
                                "invocation/the-id/error",
                                "",
                                "{\"errorType\":[{}],\"errorMessage\":\"m\"}"),
                        post("init/error", "", ""),
                        CHUNKED + "Lambda-Runtime-Function-Response-Mode: streaming\r\n\r\n",
                        "2\r\nab\r\n",
                        "0\r\n\r\n",
                        "0\r\nLambda-Runtime-Function-Error-Body: e30=\r\n\r\n");
        for (int seed = 0; seed < 500; seed++) {
            final Random random = new Random(seed);
            start();
            final Call call = deliver();
            for (int step = 0; step < 8; step++) {
                final StringBuilder piece =
                        new StringBuilder(pieces.get(random.nextInt(pieces.size())));
                if (random.nextInt(4) == 0) {
                    piece.setCharAt(random.nextInt(piece.length()), (char) random.nextInt(256));
                }
                runtime = runtime.isOpen() && random.nextInt(5) > 0 ? runtime : connect();
                ask(runtime, piece.toString());
                pass(random.nextInt(300));
            }
            stop();
            pass(0);
            assertTrue(call.isOver && box.state.equals("stopped"), "seed " + seed);
        }
    }

    private static String usualResult(final String id, final String body) {
        return post(
                "invocation/" + id + "/response",
                "Host: berth\r\nContent-Type: application/json\r\n",
                body);
    }
}
