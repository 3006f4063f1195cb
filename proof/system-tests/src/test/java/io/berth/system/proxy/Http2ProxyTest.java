package io.berth.system.proxy;

import static io.netty.handler.codec.http2.Http2FrameTypes.DATA;
import static io.netty.handler.codec.http2.Http2FrameTypes.GO_AWAY;
import static io.netty.handler.codec.http2.Http2FrameTypes.HEADERS;
import static io.netty.handler.codec.http2.Http2FrameTypes.RST_STREAM;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.ops.local.Signal;
import io.berth.testing.Program;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Settings;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What a front end makes of the frames of HTTP/2, from callers and from servers. */
@Tag("long")
@Timeout(120)
class Http2ProxyTest extends ProxyFixture {
    private static final int LARGE = 64 * MIB;
    private static final int FRAME = 16 << 10;

    private FramePeer connect(final int window) throws IOException {
        return FramePeer.caller(
                        cluster.own(new Wire(new Socket("127.0.0.1", cluster.port(0)))),
                        new Http2Settings().initialWindowSize(window))
                .allow(0, 1 << 30);
    }

    private FramePeer ask(
            final FramePeer caller,
            final int stream,
            final String method,
            final String path,
            final String... headers)
            throws Exception {
        final Stream<String> first =
                Stream.of(
                        ":method",
                        method,
                        ":scheme",
                        "http",
                        ":path",
                        path,
                        ":authority",
                        site + ".default.localhost");
        return caller.sendHeaders(
                stream,
                method.equals("GET"),
                Stream.concat(first, Stream.of(headers)).toArray(String[]::new));
    }

    private static String statusOf(final FramePeer caller) throws Exception {
        return caller.next(HEADERS).headers().status().toString();
    }

    /**
     * Attaches a server whose path /large has a large body, and returns the MiB that it has sent.
     */
    private AtomicLong attachDownloads(final String options) throws IOException {
        final AtomicLong sent = new AtomicLong();
        attach(
                options,
                caller -> {
                    while (true) {
                        if (caller.head().startsWith("GET /large")) {
                            caller.send("HTTP/1.1 200 OK|Content-Length: " + LARGE + "||");
                            for (int i = 0; i < LARGE / MIB; i++) {
                                caller.socket.getOutputStream().write(new byte[MIB]);
                                sent.incrementAndGet();
                            }
                        } else {
                            caller.send(OK);
                        }
                    }
                });
        return sent;
    }

    @Test
    void shouldHoldAServerBackForAStreamWithoutAWindowAndNoOtherStream() throws Exception {
        final AtomicLong sent = attachDownloads("--slots 2");
        final FramePeer caller = ask(connect(2), 1, "GET", "/large");
        assertEquals(2, caller.next(DATA).payload().length);

        for (int stream = 3; stream < 20; stream += 2) {
            assertEquals(2, ask(caller, stream, "GET", "/").skipBody(stream));
        }

        assertTrue(sent.get() < LARGE / MIB / 2, sent + " MiB");
        assertEquals(LARGE - 2, caller.allow(1, LARGE).skipBody(1));
    }

    /** Like Node, the caller has a window for the connection that is no larger than a stream's. */
    @Test
    void shouldLetADownloadPassAStalledOneThroughASmallWindow() throws Exception {
        attachDownloads("--slots 2");
        final FramePeer caller =
                FramePeer.caller(
                        cluster.own(new Wire(new Socket("127.0.0.1", cluster.port(0)))),
                        new Http2Settings());
        ask(caller, 1, "GET", "/large");
        for (int left = Http2CodecUtil.DEFAULT_WINDOW_SIZE; left > 0; ) {
            left -= caller.next(DATA).payload().length;
        }

        ask(caller.allow(0, Http2CodecUtil.DEFAULT_WINDOW_SIZE), 3, "GET", "/large2")
                .allow(3, LARGE);

        for (long left = LARGE; left > 0; ) {
            final int length = caller.next(DATA).payload().length;
            left -= length;
            caller.allow(0, length);
        }
        assertEquals(LARGE, logged("/large2").path("responseBytes").asLong());
    }

    @Test
    void shouldResetAStreamThatStaysWithoutAWindowAndKeepItsConnection() throws Exception {
        attachDownloads("");
        final FramePeer caller = ask(connect(2), 1, "GET", "/large");

        assertEquals(1, caller.next(RST_STREAM).stream());

        assertEquals(2, ask(caller, 3, "GET", "/").skipBody(3));
    }

    @Test
    void shouldCloseTheFullSocketOfACallerWhoReadsNothing() throws Exception {
        attachDownloads("");
        final FramePeer caller = ask(connect(LARGE), 1, "GET", "/large");
        statusOf(caller);

        assertTrue(logged("/large").path("responseBytes").asLong() < LARGE);

        cluster.await("the closed connection", () -> !isOpen(caller));
        assertStatus(200, request("GET /", "").head());
    }

    /** Sends a frame of an unknown type, which the front end ignores, and reads nothing. */
    private static boolean isOpen(final FramePeer caller) {
        try {
            caller.send(0x7f, 0, 0, new byte[0]);
            return true;
        } catch (final IOException closed) {
            return false;
        }
    }

    @Test
    void shouldGiveAnUploadThatWaitsNoMoreThanItsWindowAndThenPassAllOfIt() throws Exception {
        final CountDownLatch freed = new CountDownLatch(1);
        attach(
                "",
                caller -> {
                    final boolean holds = caller.head().startsWith("GET");
                    caller.send("HTTP/1.1 200 OK|Connection: close||");
                    freed.await();
                    caller.send(holds ? "" : "" + caller.in.readNBytes(4 * MIB).length);
                });
        request("GET /holds", "").head();
        final Path body = Files.write(directory.resolve("body"), new byte[4 * MIB]);
        final Program refused =
                curl("/", "--upload-file", body, "--max-time", 2, "-w", "%{size_upload}");

        assertTrue(Long.parseLong(refused.run().exits(28).out().strip()) < MIB);

        freed.countDown();
        assertEquals("" + 4 * MIB, curl("/", "--upload-file", body).ok());
    }

    @Test
    void shouldKeepAConnectionOnWhichManyCallsAreCancelled() throws Exception {
        attachDownloads("");
        final FramePeer caller = connect(MIB);
        int stream = 1;
        for (; stream < 2_000; stream += 2) {
            ask(caller, stream, "POST", "/")
                    .sendInt(RST_STREAM, stream, (int) Http2Error.CANCEL.code());
        }

        assertEquals(2, ask(caller, stream, "GET", "/").skipBody(stream));
    }

    @Test
    void shouldResetAStreamThatWouldBecomeTwoRequests() throws Exception {
        final Wire.Server server =
                attach(
                        "",
                        caller -> {
                            caller.head();
                            caller.send(OK);
                        });
        final FramePeer caller = connect(MIB);

        ask(caller, 1, "GET", "/", "content-length", "5").next(RST_STREAM);
        ask(caller, 3, "GET", "/", "a", "b\r\n\r\nGET /second HTTP/1.1").next(RST_STREAM);
        ask(caller, 5, "GET", "/", "transfer-encoding", "chunked").next(RST_STREAM);
        ask(caller, 7, "GET", "/ HTTP/1.1\r\n\r\nGET /second").next(RST_STREAM);
        ask(caller, 9, "POST", "/", "content-length", "1")
                .sendData(9, "GET /second", true)
                .next(RST_STREAM);

        assertEquals(0, server.connections.get());
        assertEquals("200", statusOf(ask(caller, 11, "GET", "/")));
    }

    @Test
    void shouldFailAResponseOfHttp2ThatHasALengthButNoBodyOrNoHead() throws Exception {
        attach(
                "--http2",
                wire -> {
                    final FramePeer proxy = FramePeer.server(wire, new Http2Settings());
                    proxy.sendHeaders(
                            proxy.next(HEADERS).stream(),
                            true,
                            ":status",
                            "200",
                            "content-length",
                            "5");
                    proxy.sendData(proxy.next(HEADERS).stream(), "headless", true);
                    wire.rest();
                });

        assertTrue(request("GET /empty", "").rest().matches("(?i).*content-length: 5\\|.*\\|\\|"));
        assertTrue(logged("/empty").path("reason").asText().endsWith("a length, but no body"));
        assertStatus(502, request("POST /headless", "Content-Length: 0|").head());
    }

    @Test
    void shouldFreeTheSlotOfARequestThatAServerOfHttp2CannotBeSent() throws Exception {
        attach(
                "--http2",
                wire -> {
                    final FramePeer proxy =
                            FramePeer.server(wire, new Http2Settings().maxHeaderListSize(1_024));
                    while (true) {
                        proxy.sendHeaders(proxy.next(HEADERS).stream(), true, ":status", "204");
                    }
                });

        assertStatus(502, request("GET /", "Cookie: " + "a".repeat(2_048) + "|").head());
        assertStatus(204, request("GET /", "").head());
    }

    @Test
    void shouldWaitForAServersWindowAndPassItsTrailers() throws Exception {
        attach(
                "--http2",
                wire -> {
                    final FramePeer proxy =
                            FramePeer.server(wire, new Http2Settings().initialWindowSize(FRAME));
                    final int stream = proxy.next(HEADERS).stream();
                    long length = 0;
                    FramePeer.Frame frame;
                    do {
                        frame = proxy.next(DATA);
                        length += frame.payload().length;
                        proxy.allow(0, frame.payload().length + 1)
                                .allow(stream, frame.payload().length + 1);
                    } while (!frame.isEnd());
                    proxy.sendHeaders(stream, false, ":status", "200")
                            .sendData(stream, "got", false)
                            .sendHeaders(stream, true, "length", "" + length);
                    wire.rest();
                });

        final Wire wire =
                request("PUT /", "Content-Length: " + 4 * MIB + "|").send("x".repeat(4 * MIB));

        assertStatus(200, wire.head());
        assertEquals("3|got|0|length: " + 4 * MIB + "||", wire.until("||"));
    }

    @Test
    void shouldLetAStreamFinishWhileItsFrontEndRestarts() throws Exception {
        attachDownloads("");
        final FramePeer caller = ask(connect(0), 1, "GET", "/large");
        statusOf(caller);

        final CompletableFuture<Void> stopped =
                CompletableFuture.runAsync(() -> cluster.strike(Signal.TERM, cluster.frontEnd(0)));
        assertEquals(Http2Error.NO_ERROR.code(), caller.next(GO_AWAY).errorCode());

        assertEquals(LARGE, caller.allow(1, LARGE).skipBody(1));
        stopped.join();
        cluster.await("the end of the process", () -> !cluster.frontEnd(0).isRunning());
        cluster.restartFrontEnds();
    }
}
