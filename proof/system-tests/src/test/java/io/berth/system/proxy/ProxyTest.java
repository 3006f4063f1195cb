package io.berth.system.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.ops.local.Signal;
import io.berth.testing.Program;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What a front end passes between callers and servers, byte for byte. */
@Tag("long")
@Timeout(120)
class ProxyTest extends ProxyFixture {
    private static final String UPGRADE = "Upgrade: websocket|Connection: keep-alive, Upgrade|";

    @Test
    void shouldStreamBothWaysAtOnceFarBeyondTheLimitOfACall() throws Exception {
        final long length = 64L * MIB;
        attach(
                "",
                caller -> {
                    caller.head();
                    caller.send("HTTP/1.1 200 OK|Content-Length: " + length + "||");
                    final byte[] part = new byte[8_192];
                    for (long left = length; left > 0; ) {
                        final int read = caller.in.read(part);
                        caller.socket.getOutputStream().write(part, 0, read);
                        left -= read;
                    }
                });
        final Wire wire = request("PUT /echo", "Content-Length: " + length + "|");
        final Random sent = new Random(93);
        final CompletableFuture<Void> upload =
                CompletableFuture.runAsync(() -> write(wire, sent, 64, new AtomicLong()));

        assertStatus(200, wire.head());
        final Random expected = new Random(93);
        final byte[] part = new byte[MIB];
        for (int i = 0; i < 64; i++) {
            expected.nextBytes(part);
            assertTrue(Arrays.equals(part, wire.in.readNBytes(MIB)), "MiB " + i);
        }
        upload.join();
        assertEquals(
                List.of(length, length),
                List.of(
                        logged("/echo").path("requestBytes").asLong(),
                        logged("/echo").path("responseBytes").asLong()));
    }

    private static void write(
            final Wire wire, final Random random, final int mebibytes, final AtomicLong written) {
        final byte[] part = new byte[MIB];
        try {
            for (int i = 0; i < mebibytes; i++) {
                random.nextBytes(part);
                wire.socket.getOutputStream().write(part);
                written.incrementAndGet();
            }
        } catch (final IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    @Test
    void shouldHoldEachSideBackWhileTheOtherDoesNotRead() throws Exception {
        final AtomicLong downloaded = new AtomicLong();
        final AtomicLong uploaded = new AtomicLong();
        attach(
                "--idle-timeout 2s",
                caller -> {
                    caller.head();
                    write(
                            caller.send("HTTP/1.1 200 OK|Content-Length: 1073741824||"),
                            new Random(1),
                            1_024,
                            downloaded);
                });
        final Wire wire = request("PUT /stalled", "Content-Length: 1073741824|");

        assertThrows(UncheckedIOException.class, () -> write(wire, new Random(2), 1_024, uploaded));

        assertEquals(
                "the stream was silent for too long", logged("/stalled").path("reason").asText());
        assertTrue(
                uploaded.get() < 64
                        && logged("/stalled").path("responseBytes").asLong() < 64L * MIB,
                uploaded + " " + logged("/stalled"));
    }

    @Test
    void shouldGiveASlowUploadNoSlotUntilItIsCompleteOrLarge() throws Exception {
        attach(
                "",
                caller -> {
                    final String head = caller.head();
                    caller.send(
                            "HTTP/1.1 200 OK|Connection: close||"
                                    + (head.startsWith("POST") ? head + caller.until("end") : ""));
                });
        final Wire slow =
                request("POST /slow", "Transfer-Encoding: chunked|Connection: close|")
                        .send("3|the|");

        assertStatus(200, request("GET /quick", "").head());

        final String response = slow.send("3|end|0|X-Berth-Authorizer: forged||").rest();
        assertTrue(
                response.contains("Content-Length: 6|")
                        && response.contains("|theend")
                        && !response.contains("forged"),
                response);
    }

    @Test
    void shouldLetAStreamOutlastTheTimeoutAndPassItsTrailers() throws Exception {
        final CountDownLatch timedOut = new CountDownLatch(1);
        attach(
                "--slots 2 --timeout 1s",
                caller -> {
                    if (caller.head().startsWith("GET /stream")) {
                        caller.send(STREAM + "3|one|");
                        timedOut.await();
                        caller.send("3|two|0|Checksum: 7||");
                    }
                    caller.rest();
                });
        final Wire stream = request("GET /stream", "TE: trailers|");
        stream.until("one|");

        assertStatus(504, request("GET /silent", "").head());
        timedOut.countDown();

        assertEquals("3|two|0|Checksum: 7||", stream.until("||"));
        assertEquals(
                "the server did not respond in time", logged("/silent").path("reason").asText());
    }

    @Test
    void shouldMakeACutResponseLookCut() throws Exception {
        attach(
                "",
                caller ->
                        caller.send(
                                caller.head().startsWith("GET /length")
                                        ? "HTTP/1.1 200 OK|Content-Length: 9||one"
                                        : STREAM + "3|one|"));

        assertTrue(request("GET /length", "").rest().endsWith("||one"));
        assertTrue(request("GET /chunks", "").rest().endsWith("||3|one|"));
        final Wire old = cluster.own(new Wire(new Socket("127.0.0.1", cluster.port(0))));
        old.send("GET /old HTTP/1.0|Host: " + site + ".default.localhost||");
        assertThrows(SocketException.class, old::rest);
        curl("/chunks").run().exits(92);
        assertTrue(logged("/length").path("reason").asText().startsWith("the server failed"));
    }

    @Test
    void shouldServeHttp2FromAServerOfHttp1() throws Exception {
        attach(
                "",
                caller -> {
                    final String head = caller.head();
                    final String body = caller.until("body");
                    caller.send("HTTP/1.1 200 OK|Connection: close||" + head + body);
                });

        final String seen =
                curl("/a%20b?c", "-d", "the body", "-b", "a=1; b=2", "-w", "%{http_version}").ok();

        assertTrue(
                seen.startsWith("POST /a%20b?c HTTP/1.1")
                        && seen.contains("a=1; b=2")
                        && seen.endsWith("the body2"),
                seen);
        assertFalse(seen.contains("http2"), seen);
    }

    @Test
    void shouldKeepLargeResponsesApartWhileOtherCallersStallOrLeave() throws Exception {
        final Wire.Server server =
                attach(
                        "--slots 16",
                        caller -> {
                            while (true) {
                                final int seed = Integer.parseInt(caller.head().split("[ /]")[2]);
                                write(
                                        caller.send(
                                                "HTTP/1.1 200 OK|Content-Length: "
                                                        + 16 * MIB
                                                        + "||"),
                                        new Random(seed),
                                        seed == 0 ? 15 : 16,
                                        new AtomicLong());
                                if (seed == 0) {
                                    return;
                                }
                            }
                        });
        final List<Wire> callers = new ArrayList<>();
        final List<Random> expected = new ArrayList<>();
        for (int seed = 1; seed <= 4; seed++) {
            callers.add(request("GET /" + seed, ""));
            callers.get(seed - 1).head();
            expected.add(new Random(seed));
        }
        final byte[] part = new byte[MIB];
        for (int mebibyte = 0; mebibyte < 16; mebibyte++) {
            if (mebibyte == 2) {
                callers.remove(3).close();
            }
            for (int i = 0; i < callers.size(); i++) {
                expected.get(i).nextBytes(part);
                assertTrue(
                        Arrays.equals(part, callers.get(i).in.readNBytes(MIB)),
                        "caller " + i + ", MiB " + mebibyte);
            }
        }

        final Wire cut =
                callers.get(0).send("GET /0 HTTP/1.1|Host: " + site + ".default.localhost||");
        assertStatus(200, cut.head());
        assertEquals(15 * MIB, cut.in.readAllBytes().length);
        assertEquals(15 * MIB, logged("/0").path("responseBytes").asInt());
        assertEquals(4, server.connections.get());
    }

    @Test
    void shouldCloseAConnectionThatIsIdleAfterALargeResponse() throws Exception {
        attach(
                "",
                caller -> {
                    caller.head();
                    write(
                            caller.send("HTTP/1.1 200 OK|Content-Length: " + 32 * MIB + "||"),
                            new Random(1),
                            32,
                            new AtomicLong());
                });
        final Wire wire = request("GET /", "");
        wire.head();

        assertEquals(32 * MIB, wire.in.readAllBytes().length);
    }

    @Test
    void shouldLetTheServerDecideOnALargeBodyAndPassEarlyHints() throws Exception {
        attach(
                "",
                caller -> {
                    if (caller.head().startsWith("PUT /refused")) {
                        caller.send("HTTP/1.1 413 Too Large|Content-Length: 0||");
                    } else {
                        caller.send(
                                        "HTTP/1.1 103 Early Hints|Link: </a.css>|Set-Cookie: wide=1||HTTP/1.1 100 Continue||")
                                .in
                                .readNBytes(100_000);
                        caller.send(OK);
                    }
                });
        final String expecting = "Expect: 100-continue|Content-Length: 100000|";

        assertStatus(413, request("PUT /refused", expecting).head());

        final Wire wire = request("PUT /taken", expecting);
        assertEquals("HTTP/1.1 103 Early Hints|Link: </a.css>||", wire.head());
        assertStatus(100, wire.head());
        assertStatus(200, wire.send("x".repeat(100_000)).head());
    }

    @Test
    void shouldAskForTheBodyItselfIfTheServerIgnoresExpect() throws Exception {
        attach(
                "",
                caller -> {
                    caller.head();
                    caller.in.readNBytes(100_000);
                    caller.send(OK);
                });
        final Wire wire = request("PUT /", "Expect: 100-continue|Content-Length: 100000|");

        assertStatus(100, wire.head());
        assertStatus(200, wire.send("x".repeat(100_000)).head());
    }

    @Test
    void shouldTunnelAWebSocketOnOneSlotAndNoOtherProtocol() throws Exception {
        final CompletableFuture<String> last = new CompletableFuture<>();
        attach(
                "--queue-timeout 1s",
                caller -> {
                    if (caller.head().toLowerCase(Locale.ROOT).contains("upgrade")) {
                        caller.send("HTTP/1.1 101 Switching Protocols|" + UPGRADE + "|hello.")
                                .send(caller.until("."));
                        last.complete(caller.rest());
                    } else {
                        caller.send(OK);
                    }
                });
        assertStatus(200, request("GET /", "Upgrade: h2c|Connection: Upgrade|").head());
        final Wire socket = request("GET /socket", UPGRADE);

        assertTrue(
                socket.head()
                        .toLowerCase(Locale.ROOT)
                        .matches(
                                "http/1.1 101 .*\\|upgrade: websocket\\|connection: upgrade\\|.*"));
        assertEquals("hello.", socket.until("."));
        assertEquals("not HTTP||.", socket.send("not HTTP||.").until("."));
        assertStatus(429, request("GET /waits", "").head());
        assertTrue(logged("/waits").path("queueUs").asLong() >= 1_000_000);

        socket.send("goodbye").close();
        assertEquals("goodbye", last.get());
        assertStatus(200, request("GET /", "").head());
    }

    @Test
    void shouldTellAServerThatCancelsAtOnceWhenItsCallerLeavesOrItsTimeIsUp() throws Exception {
        final Semaphore begun = new Semaphore(0);
        final Semaphore closed = new Semaphore(0);
        attach(
                "--cancel --timeout 2s",
                caller -> {
                    caller.head();
                    begun.release();
                    caller.rest();
                    closed.release();
                });
        final Wire leaving = request("GET /leaves", "");
        begun.acquire();

        leaving.close();
        closed.acquire();
        assertStatus(504, request("GET /", "").head());
        closed.acquire();

        assertEquals(499, logged("/leaves").path("status").asInt());
    }

    @Test
    void shouldKeepTheSlotWhileAServerWorksForACallerWhoHasLeft() throws Exception {
        final Semaphore begun = new Semaphore(0);
        final Semaphore done = new Semaphore(0);
        attach(
                "--queue-timeout 1s",
                caller -> {
                    while (caller.head().startsWith("GET")) {
                        begun.release();
                        done.acquire();
                        caller.send(OK);
                    }
                });
        final Wire leaving = request("GET /", "");
        begun.acquire();
        leaving.close();

        assertStatus(429, request("GET /", "").head());
        assertEquals(0, begun.availablePermits());
        done.release(2);
        assertStatus(200, request("GET /", "").head());
    }

    @Test
    void shouldBlameTheLackOfAServerForAWaitThatOutlastsTheLastOne() throws Exception {
        final Wire.Server server =
                attach(
                        "--queue-timeout 3s",
                        caller -> {
                            caller.head();
                            caller.send("HTTP/1.1 200 OK|Connection: close||");
                        });
        assertStatus(200, request("GET /", "Connection: close|").rest());

        server.close();

        assertStatus(503, request("GET /", "").head());
    }

    @Test
    void shouldServePipelinedRequestsInOrderOnOneConnectionToTheServer() throws Exception {
        final Wire.Server server =
                attach(
                        "--slots 16",
                        caller -> {
                            while (true) {
                                final String[] words = caller.head().split(" ");
                                caller.send(
                                        "HTTP/1.1 200 OK|Content-Length: 2||"
                                                + (words[0].equals("HEAD") ? "" : words[1]));
                            }
                        });
        final String host = " HTTP/1.1|Host: " + site + ".default.localhost|";

        final String all =
                request("GET /1", "")
                        .send("HEAD /2" + host + "|GET /é" + host + "Connection: close||")
                        .rest();

        assertTrue(
                all.matches(
                        "HTTP/1.1 200 .*\\|\\|/1HTTP/1.1 200 .*Content-Length: 2.*\\|\\|HTTP/1.1 200 .*\\|\\|/é"),
                all);
        assertEquals(1, server.connections.get());
    }

    @Test
    void shouldSendOnlyASafeRequestAgainWhenAReusedConnectionBreaks() throws Exception {
        attach(
                "--slots 16",
                caller -> {
                    caller.head();
                    caller.send(OK).head();
                });

        assertStatus(200, request("GET /", "").head());
        assertStatus(200, request("GET /", "").head());
        assertStatus(502, request("POST /", "Content-Length: 0|").head());
    }

    @Test
    void shouldNotTakeAServersSurplusBytesForTheNextResponse() throws Exception {
        attach(
                "--slots 16",
                caller -> {
                    while (true) {
                        caller.head();
                        caller.send(OK + "surplus");
                    }
                });

        for (int i = 0; i < 3; i++) {
            assertStatus(200, request("POST /", "Content-Length: 0|").head());
        }
    }

    @Test
    void shouldNotSendARequestThatFollowsTheLastResponse() throws Exception {
        final List<String> heads = new CopyOnWriteArrayList<>();
        attach(
                "",
                caller -> {
                    heads.add(caller.head().split(" ")[1]);
                    caller.send("HTTP/1.1 200 OK|Connection: close||");
                });
        final String follower = "GET /behind HTTP/1.1|Host: " + site + ".default.localhost||";

        try (Wire wire = new Wire(new Socket("127.0.0.1", cluster.port(0)))) {
            assertStatus(
                    404,
                    wire.send(
                                    "POST / HTTP/1.1|Host: unknown.default.localhost|Content-Length: 1||x"
                                            + follower)
                            .rest());
        }

        assertStatus(200, request("GET /later", "").head());
        assertEquals(List.of("/later"), heads);
    }

    @Test
    void shouldTakeAWaitingUploadOfHttp2OutOfTheQueueWhenItsCallerLeaves() throws Exception {
        attach(
                "",
                caller -> {
                    caller.head();
                    caller.send(STREAM).rest();
                });
        request("GET /holds", "").head();
        final Path body = Files.write(directory.resolve("body"), new byte[MIB]);

        curl("/leaves", "--upload-file", body, "--max-time", 2).run().exits(28);

        assertEquals(499, logged("/leaves").path("status").asInt());
        assertEquals("", logged("/leaves").path("server").asText());
    }

    @Test
    void shouldServeAgainAfterItHasRunOutOfFileDescriptors() throws Exception {
        Program.require("prlimit");
        attach(
                "",
                caller -> {
                    caller.head();
                    caller.send(OK);
                });
        final long pid = cluster.frontEnd(0).handle().orElseThrow().pid();
        final String limit =
                Program.of("prlimit --nofile --noheadings --output SOFT --pid", pid).ok().strip();
        Program.of("prlimit --nofile=3: --pid", pid).ok();
        final Wire waiting;
        try {
            waiting = request("GET /", "");
            cluster.awaitLog(cluster.frontEnd(0), "Too many open files");
        } finally {
            Program.of("prlimit --nofile=" + limit + ": --pid", pid).ok();
        }

        assertStatus(200, waiting.head());
    }

    @Test
    void shouldCutAStreamOffBeforeItsSlotCouldBeLentAgain() throws Exception {
        attach(
                "--timeout 1s",
                caller -> {
                    final boolean isEndless = caller.head().startsWith("GET /endless");
                    caller.send(isEndless ? STREAM + "3|one|" : OK).rest();
                });
        final Wire stream = request("GET /endless", "");
        stream.until("one|");

        cluster.strike(Signal.STOP, cluster.node(0));
        try {
            assertEquals("", stream.rest());
            assertStatus(503, request("GET /", "").head());
        } finally {
            cluster.strike(Signal.CONT, cluster.node(0));
        }

        assertTrue(
                logged("/endless").path("reason").asText().contains("no contact with the cluster"));
        cluster.awaitActiveWorkers(1);
        cluster.awaitNothingHeld();
    }

    @Test
    void shouldPassTheRequestsOfALabelledFunctionThroughAWorker() throws Exception {
        attach(
                "",
                caller -> {
                    caller.head();
                    caller.send(
                            "HTTP/1.1 200 OK|Connection: close||"
                                    + caller.in.readNBytes(MIB).length);
                });
        final String sent = "x".repeat(MIB);
        final String headers = "Connection: close|Content-Length: " + MIB + "|";
        assertTrue(request("PUT /direct", headers).send(sent).rest().contains("1048576"));

        cluster.berthByAddress().ok("functions update " + site + " --label inside");

        assertTrue(request("PUT /labelled", headers).send(sent).rest().contains("1048576"));
        assertTrue(logged("/direct").has("server") && !logged("/labelled").has("server"));
        assertStatus(
                413,
                request("PUT /", "Expect: 100-continue|Content-Length: " + 7 * MIB + "|").head());
    }

    @Test
    void shouldSendTheHealthChecksHostAndGiveAllSlotsAtOnce() throws Exception {
        final int streams = 600;
        final CountDownLatch open = new CountDownLatch(streams);
        attach(
                "--slots 10000 --health /up --health-host shop.test",
                caller -> {
                    final String head = caller.head();
                    if (head.startsWith("GET /up")) {
                        caller.send(head.contains("|Host: shop.test|") ? OK : "HTTP/1.1 400 No||");
                    } else {
                        open.countDown();
                        open.await();
                        caller.send(OK);
                    }
                });
        final List<Wire> callers = new ArrayList<>();
        for (int i = 0; i < streams; i++) {
            callers.add(request("GET /", ""));
        }

        for (final Wire caller : callers) {
            assertStatus(200, caller.head());
            caller.close();
        }
        cluster.awaitNothingHeld();
    }

    @Test
    void shouldLetARequestFinishWhileItsFrontEndRestarts() throws Exception {
        final CountDownLatch stopping = new CountDownLatch(1);
        attach(
                "",
                caller -> {
                    caller.head();
                    caller.send(STREAM + "3|one|");
                    stopping.await();
                    caller.send("3|two|0||");
                });
        final Wire stream = request("GET /", "");
        stream.until("one|");

        final CompletableFuture<Void> stopped =
                CompletableFuture.runAsync(() -> cluster.strike(Signal.TERM, cluster.frontEnd(0)));
        cluster.await("the closed port", () -> !Wire.isListening(cluster.port(0)));
        stopping.countDown();

        assertEquals("3|two|0||", stream.rest());
        stopped.join();
        cluster.await("the end of the process", () -> !cluster.frontEnd(0).isRunning());
        cluster.restartFrontEnds();
        // Had the slot not been returned, it would stay taken for a minute, and this would get 429.
        assertStatus(200, request("GET /", "").head());
    }
}
