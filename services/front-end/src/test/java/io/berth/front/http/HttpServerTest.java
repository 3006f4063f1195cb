package io.berth.front.http;

import static io.berth.front.http.Peer.request;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.front.access.LoopbackAuthenticator;
import io.berth.testing.Eventually;
import io.berth.testing.Program;
import io.netty.handler.codec.DateFormatter;
import java.io.IOException;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class HttpServerTest {
    private static final int MIB = 1 << 20;
    private static final String CHUNKED =
            "POST /echo HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n";
    private static final String BUSY = "429 TooManyRequestsException";

    private final Routes routes = new Routes();
    private final BlockingQueue<CompletableFuture<Response>> held = new LinkedBlockingQueue<>();
    private final BlockingQueue<CompletableFuture<byte[]>> pulled = new LinkedBlockingQueue<>();
    private final CountDownLatch abandoned = new CountDownLatch(1);
    @AutoClose private Served served;

    private void serve(final HttpLimits limits) throws IOException {
        routes.addBlocking("POST", "/echo", request -> Response.of(200, null, request.body()));
        routes.addBlocking(
                "GET",
                "/name/{name}/*",
                request -> text(request.parameter("name") + request.rest()));
        routes.add("POST", "/hold", request -> promise(held));
        routes.addBlocking(
                "GET",
                "/stream",
                request ->
                        Response.streamed(
                                        200,
                                        null,
                                        new Chunks() {
                                            @Override
                                            public CompletableFuture<byte[]> next() {
                                                return promise(pulled);
                                            }

                                            @Override
                                            public void abandon() {
                                                abandoned.countDown();
                                            }
                                        })
                                .header("Content-Length", request.headers().get("X-Length", ""))
                                .keepLength());
        served = new Served(routes, new LoopbackAuthenticator(), limits);
    }

    private static <T> CompletableFuture<T> promise(final Queue<CompletableFuture<T>> queue) {
        final CompletableFuture<T> future = new CompletableFuture<>();
        queue.add(future);
        return future;
    }

    private static Response text(final String text) {
        return Response.of(200, null, text.getBytes(UTF_8));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 4_097, (64 << 10) + 1, MIB})
    void shouldEchoABodyOverHttp2(final int length, @TempDir final Path directory)
            throws IOException {
        Program.require("curl");
        serve(Served.ROOMY);
        final byte[] body = new byte[length];
        new Random(length).nextBytes(body);
        final Path sent = Files.write(directory.resolve("sent"), body);
        final Path received = Files.createFile(directory.resolve("received"));

        Program.of(
                        "curl --silent --fail --noproxy * --http2-prior-knowledge --data-binary",
                        "@" + sent,
                        "--output",
                        received,
                        "http://127.0.0.1:" + served.port + "/echo")
                .ok();

        assertEquals(-1, Files.mismatch(sent, received));
    }

    @Test
    void shouldAnswerPipelinedRequestsInTheirOrder() throws Exception {
        serve(Served.ROOMY);
        final Peer peer =
                served.send(
                        request("POST /hold", "")
                                + request("HEAD /name/x", "")
                                + request("GET /name/a%3Ab+c/d/e", "")
                                + CHUNKED
                                + "1\r\na\r\n2\r\nbc\r\n0\r\n\r\n");
        held.take().complete(text("first"));

        assertEquals("200 first", peer.answer().summary());
        assertEquals("2", peer.head().headers().get("Content-Length"));
        assertEquals("200 a:b+c/d/e", peer.answer().summary());
        assertEquals("200 abc", peer.answer().summary());
        assertEquals("200 on", peer.send(request("POST /echo/", "on")).answer().summary());
    }

    @Test
    void shouldGiveAnAnswerThatIsReadyToAPeerThatHasStoppedSending() throws Exception {
        routes.add("GET", "/ready", request -> CompletableFuture.completedFuture(text("yes")));
        serve(Served.ROOMY);
        final Peer peer = served.connect();
        awaitConnections(1);
        // The server is to find the request and the end of the input together.
        final Semaphore sent = new Semaphore(0);
        served.server.forEachLoop(loop -> loop.execute(sent::acquireUninterruptibly));
        try {
            peer.send(request("GET /ready", "")).shutDownOutput();
        } finally {
            sent.release(HttpServer.THREADS);
        }

        assertEquals("200 yes", peer.answer().summary());
        assertEquals("", peer.rest());
    }

    @Test
    void shouldAnswerThePipelinedRequestsOfAPeerThatHasStoppedSending() throws Exception {
        serve(Served.ROOMY);
        final Peer peer =
                served.send(request("POST /hold", "") + request("POST /hold", "")).shutDownOutput();
        // This takes long enough for the server to see the end of the input.
        assertEquals("200 x", served.ask("POST /echo", "x").summary());
        held.take().complete(text("first"));
        assertEquals("200 first", peer.answer().summary());
        held.take().complete(text("second"));

        assertEquals("200 second", peer.answer().summary());
        assertEquals("", peer.rest());
    }

    @Test
    void shouldTakeTheLargestBodyAndRefuseOneByteMore() throws IOException {
        serve(Served.ROOMY);
        final String largest = "0123456789abcdef".repeat(MIB / 16);
        final String tooLarge = "413 RequestTooLargeException";
        final String expecting =
                "POST /echo HTTP/1.1\r\nExpect: 100-continue\r\nContent-Length: %s\r\n\r\n";

        assertEquals(largest, served.ask("POST /echo", largest).body());
        assertEquals(tooLarge, served.ask("POST /echo", largest + "x").summary());
        assertEquals(
                tooLarge,
                served.send(CHUNKED + "100001\r\n" + largest + "x\r\n0\r\n\r\n")
                        .answer()
                        .summary());
        assertEquals(tooLarge, served.send(expecting.formatted(1L << 40)).answer().summary());
        final Peer peer = served.send(expecting.formatted(1));
        assertEquals(100, peer.head().status());
        assertEquals("200 x", peer.send("x").answer().summary());
    }

    @Test
    void shouldSayWhatIsWrongWithARequest() throws IOException {
        serve(Served.ROOMY);
        for (final String wrong :
                List.of(
                        "hello\r\n\r\n",
                        CHUNKED + "zz\r\n",
                        request("POST /echo", "", "Content-Length: 7"),
                        request("POST /echo", "", "X: " + "x".repeat(17_000)))) {
            assertEquals(
                    "400 InvalidRequestContentException", served.send(wrong).answer().summary());
        }
        assertEquals(
                "400 InvalidParameterValueException", served.ask("GET /name/%z", "").summary());
        assertEquals("404 UnknownOperationException", served.ask("PUT /echo", "").summary());
        assertEquals(List.of(), served.log);
    }

    @Test
    void shouldInviteNoRepeatWhereARouteFailsThatRunsAFunction() throws IOException {
        final Routes.Handler failing =
                request -> {
                    throw new IllegalStateException("a defect");
                };
        routes.add("GET", "/reads", failing);
        routes.add("GET", "/runs", failing).runsFunction();
        serve(Served.ROOMY);

        assertEquals("500 ServiceException", served.ask("GET /reads", "").summary());
        final Peer.Answer answer = served.ask("GET /runs", "");
        assertEquals("409 OutcomeUnknownException", answer.summary());
        assertTrue(served.log.get(1).contains(answer.headers().get("x-amzn-RequestId")));
    }

    @Test
    void shouldRefuseLargeBodiesAloneWhileTheirMemoryIsTaken() throws Exception {
        serve(new HttpLimits(100, 2 * MIB, Served.ROOMY.idleNs()));
        final String large = "x".repeat(MIB);
        final Peer holder = served.send(request("POST /hold", large));
        final CompletableFuture<Response> answer = held.take();

        assertEquals(BUSY, served.ask("POST /echo", large).summary());
        assertEquals("200 small", served.ask("POST /echo", "small").summary());
        answer.complete(text(large.repeat(3)));
        assertEquals("409 ResultLostException", holder.answer().summary());
        assertEquals(200, served.ask("POST /echo", large).status());
    }

    @Test
    void shouldCutOffPeersThatStandStillButNoCallThatLasts() throws Exception {
        serve(new HttpLimits(100, 64 * MIB, TimeUnit.SECONDS.toNanos(1)));
        final Peer patient = served.send(request("POST /hold", ""));
        final CompletableFuture<Response> lasting = held.take();
        served.send(request("POST /hold", ""));
        held.take().complete(Response.of(200, null, new byte[24 * MIB]));
        final Peer silent = served.connect();
        final Peer halfWay = served.send(CHUNKED + "fffff\r\n" + "x".repeat(20_000));

        assertEquals("", silent.rest());
        assertEquals("", halfWay.rest());
        awaitConnections(1);
        // It fits only if the others have given back every byte.
        lasting.complete(Response.of(200, null, new byte[64 * MIB]));
        assertEquals(200, patient.head().status());
    }

    private void awaitConnections(final int count) {
        Eventually.await(
                Duration.ofSeconds(30),
                () -> count + " connections",
                () -> served.server.traffic.connections.get() == count);
    }

    @Test
    void shouldCountACallThatGoesOnWithoutItsConnection() throws Exception {
        serve(new HttpLimits(1, MIB, Served.ROOMY.idleNs()));
        final Peer first = served.send(request("POST /hold", ""));
        final CompletableFuture<Response> call = held.take();
        assertEquals(BUSY, served.ask("POST /echo", "").summary());

        first.reset();
        awaitConnections(0);
        assertEquals(BUSY, served.ask("POST /echo", "").summary());
        awaitConnections(0);
        assertFalse(served.server.drain(0));
        assertTrue(call.complete(text("")), "it was cancelled");
        assertTrue(served.server.drain(Served.ROOMY.idleNs()));
    }

    @Test
    void shouldServeOneMoreRequestOnEachConnectionBeforeItStops() throws Exception {
        serve(Served.ROOMY);
        final Peer kept = served.connect();
        kept.send(request("POST /echo", "first")).answer();

        served.server.stopKeepingAlive();

        for (final Peer peer : List.of(kept, served.connect())) {
            final Peer.Answer answer = peer.send(request("POST /echo", "last")).answer();
            assertEquals("200 last", answer.summary());
            assertEquals("close", answer.headers().get("Connection"));
            assertEquals("", peer.rest());
        }
    }

    @Test
    void shouldAnswerWhatItHasWhenItDrains() throws Exception {
        serve(Served.ROOMY);
        final Peer idle = served.connect();
        final Peer busy = served.send(request("POST /hold", ""));
        final CompletableFuture<Response> call = held.take();
        awaitConnections(2);

        assertFalse(served.server.drain(0));
        assertEquals("", idle.rest());
        call.complete(text("done"));
        final Peer.Answer answer = busy.answer();
        assertEquals("200 done", answer.summary());
        assertEquals("close", answer.headers().get("Connection"));
        assertEquals("", busy.rest());
    }

    @Test
    void shouldStreamAsItComesAndNeverEndAShortBody() throws Exception {
        serve(Served.ROOMY);
        final Peer peer = served.send(request("GET /stream", ""));
        peer.head();
        pulled.take().complete("one".getBytes(UTF_8));
        assertEquals(List.of("3", "one"), List.of(peer.line(), peer.line()));
        pulled.take().complete(null);
        assertEquals(List.of("0", ""), List.of(peer.line(), peer.line()));

        peer.send(request("GET /stream", "")).head();
        pulled.take().completeExceptionally(new IOException("lost"));
        assertEquals("", peer.rest());
    }

    @ParameterizedTest
    @ValueSource(strings = {"fails", "stops", "ends"})
    void shouldResetAnHttp10ConnectionUnlessItsStreamIsWhole(final String end) throws Exception {
        serve(Served.ROOMY);
        final Peer peer = served.send("GET /stream HTTP/1.0\r\n\r\n");
        peer.head();
        pulled.take().complete("half\r\n".getBytes(UTF_8));
        assertEquals("half", peer.line());

        switch (end) {
            case "fails" -> pulled.take().completeExceptionally(new IOException("lost"));
            case "stops" -> served.server.close();
            default -> pulled.take().complete(null);
        }

        if (end.equals("ends")) {
            assertEquals("", peer.rest());
        } else {
            assertThrows(SocketException.class, peer::rest);
        }
    }

    @ParameterizedTest
    @CsvSource({"ab cd,abcd", "ab c,abc", "ab cde,ab", "ab cd e,ab"})
    void shouldCompleteAStreamWithALengthOnlyIfItHasThatLength(
            final String chunks, final String received) throws Exception {
        serve(Served.ROOMY);
        final Peer peer =
                served.send(request("GET /stream", "", "X-Length: 4", "Connection: close"));
        assertEquals("4", peer.head().headers().get("Content-Length"));

        for (final String chunk : chunks.split(" ")) {
            pulled.take().complete(chunk.getBytes(UTF_8));
        }
        if (!chunks.endsWith("e")) {
            pulled.take().complete(null);
        }

        assertEquals(received, peer.rest());
    }

    @Test
    void shouldAskForNoMoreThanItsPeerReads() throws Exception {
        serve(Served.ROOMY);
        final Peer peer = served.send(request("GET /stream", ""));
        peer.head();
        pulled.take().complete(new byte[64 * MIB]);
        peer.line();
        peer.close();

        abandoned.await();
        assertEquals(0, pulled.size());
    }

    @Test
    void shouldAnswerASlowRequestOfAPeerThatHasStoppedSending() throws Exception {
        serve(Served.ROOMY);
        final Peer peer = served.send(request("POST /hold", "")).shutDownOutput();
        // This takes long enough for the server to see the end of the input.
        assertEquals("200 x", served.ask("POST /echo", "x").summary());
        held.take().complete(text("late"));

        assertEquals("200 late", peer.answer().summary());
        assertEquals("", peer.rest());
    }

    @Test
    void shouldAcceptAnAbsoluteTargetAndSendTheDate() throws IOException {
        serve(Served.ROOMY);
        final Peer.Answer answer = served.ask("GET HTTP://localhost:9000/name/a/b?c", "");

        assertEquals("200 a/b", answer.summary());
        final long sentMs = DateFormatter.parseHttpDate(answer.headers().get("Date")).getTime();
        assertEquals(System.currentTimeMillis(), sentMs, 60_000.0);
        assertEquals(
                403, served.ask("GET http://shop.example/name/a", "", "Host: localhost").status());
    }

    @Test
    void shouldRefuseAnUnknownPathAtItsHeadAndKeepTheConnectionIfThereIsNoBody()
            throws IOException {
        serve(Served.ROOMY);
        final Peer peer = served.connect();

        assertEquals(404, peer.send(request("GET /none", "")).answer().status());
        assertEquals("200 x", peer.send(request("POST /echo", "x")).answer().summary());
        assertEquals(
                404,
                peer.send("PUT /none HTTP/1.1\r\nContent-Length: 9\r\n\r\n").answer().status());
    }
}
