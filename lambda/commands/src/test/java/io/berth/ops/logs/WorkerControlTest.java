package io.berth.ops.logs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import io.berth.cluster.WorkerContact;
import io.berth.control.WorkerControlClient;
import io.berth.placement.view.ClusterDirectory;
import io.berth.schemas.protocol.WorkerState;
import io.berth.testing.HttpServers;
import io.berth.transport.FreePorts;
import io.berth.wire.KeyFile;
import io.berth.wire.NodeProof;
import io.berth.worker.control.WorkerControl;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A worker's control service and the client of nodes. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class WorkerControlTest {
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final KeyFile.Entry KEY = KeyFile.Entry.random("w", KeyFile.MAX_KEY_ID);
    private static final byte[] QUESTION = {1, 2, 3};

    private final InetSocketAddress address =
            new InetSocketAddress("127.0.0.1", new FreePorts().next());
    private final String endpoint = "127.0.0.1:" + address.getPort();
    private final BlockingQueue<CompletableFuture<byte[]>> waiting = new LinkedBlockingQueue<>();
    private final List<String> log = new ArrayList<>();
    @AutoClose private final WorkerControl control = start();

    private WorkerControl start() {
        return new WorkerControl(
                address,
                id -> id == KEY.keyId() ? KEY.key() : null,
                Map.of(
                        "/echo", CompletableFuture::completedFuture,
                        "/fail",
                                question -> {
                                    throw new IllegalStateException("ça ne va pas\r\nat all");
                                },
                        "/wait",
                                question -> {
                                    final CompletableFuture<byte[]> answer =
                                            new CompletableFuture<>();
                                    waiting.add(answer);
                                    return answer;
                                }),
                null,
                log::add);
    }

    @Test
    void shouldLetManyWaitWithoutAThreadEachAndAnswerSixMegabytes() throws Exception {
        final int threads = Thread.activeCount();
        final List<CompletableFuture<InputStream>> asked = new ArrayList<>();
        final List<CompletableFuture<byte[]>> served = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            asked.add(ask(KEY, "/wait", LONG));
            served.add(waiting.take());
        }
        assertTrue(Thread.activeCount() < threads + 50);
        final byte[] large = new byte[6 << 20];
        new Random(1).nextBytes(large);

        for (int i = 0; i < asked.size(); i++) {
            final byte[] answer = i == 7 ? large : new byte[i];
            served.get(i).complete(answer);
            assertArrayEquals(answer, read(asked.get(i)));
        }
    }

    @Test
    void shouldTellTheRouteWhenTheNodeHangsUp() throws Exception {
        final CompletableFuture<InputStream> asked = ask(KEY, "/wait", LONG);
        final CompletableFuture<byte[]> served = waiting.take();

        asked.cancel(true);

        assertThrows(CancellationException.class, served::get);
    }

    @Test
    void shouldSayWhyThereIsNoAnswer() {
        final String unknown = "it does not know the key of this node";
        assertEquals(unknown, reason(ask(KeyFile.Entry.random("w", KEY.keyId()), "/echo", LONG)));
        assertEquals(unknown, reason(ask(KeyFile.Entry.random("w", 1), "/echo", LONG)));
        assertEquals("this node has no key for it", reason(ask(null, "/echo", LONG)));
        assertEquals("its version does not know this request", reason(ask(KEY, "/new", LONG)));
        assertEquals("ça ne va pas", reason(ask(KEY, "/fail", LONG)));
        assertEquals(
                "no answer in time from TCP " + endpoint,
                reason(ask(KEY, "/wait", Duration.ofMillis(50))));
    }

    @Test
    void shouldSayThatNobodyListens() {
        control.close();

        assertTrue(reason(ask(KEY, "/echo", LONG)).startsWith("no connection to TCP " + endpoint));
    }

    @Test
    void shouldTakeAProofOnceAndForItsQuestionAlone() throws IOException {
        final String challenge = open("/").getHeaderField(NodeProof.CHALLENGE);
        assertEquals(200, post(challenge, "/echo", QUESTION));
        assertEquals(403, post(challenge, "/echo", QUESTION));
        assertEquals(403, post(open("/").getHeaderField(NodeProof.CHALLENGE), "/fail", QUESTION));
        assertEquals(
                403, post(open("/").getHeaderField(NodeProof.CHALLENGE), "/echo", new byte[1]));
    }

    @Test
    void shouldGoOnAfterNonsenseAndBesideASecondWorkerAtItsPort() throws Exception {
        try (Socket stranger = new Socket(address.getAddress(), address.getPort())) {
            stranger.getOutputStream().write("this is no request\r\n\r\n".getBytes(UTF_8));
            assertEquals(-1, stranger.getInputStream().read());
        }
        start().close();

        assertLinesMatch(List.of("warning: TCP port " + endpoint + " can't be bound .*"), log);
        assertArrayEquals(QUESTION, read(ask(KEY, "/echo", LONG)));
    }

    @Test
    void shouldGiveUpAWorkerThatStandsStillInItsAnswer() throws IOException {
        control.close();
        final HttpServer stalling = HttpServers.bind(address);
        stalling.createContext(
                "/",
                exchange -> {
                    exchange.getResponseHeaders().set(NodeProof.CHALLENGE, "any");
                    if (exchange.getRequestMethod().equals("GET")) {
                        exchange.sendResponseHeaders(200, -1);
                    } else {
                        exchange.sendResponseHeaders(200, 10);
                        exchange.getResponseBody().flush();
                    }
                });
        stalling.start();
        try {
            final Exception problem =
                    assertThrows(
                            Exception.class, () -> read(ask(KEY, "/echo", Duration.ofMillis(700))));
            assertEquals(
                    "no answer in time from TCP " + endpoint,
                    WorkerControlClient.reason(address(), problem));
        } finally {
            stalling.stop(0);
        }
    }

    private HttpURLConnection open(final String path) throws IOException {
        return (HttpURLConnection)
                URI.create("http://" + endpoint + path).toURL().openConnection(Proxy.NO_PROXY);
    }

    /** With the proof of the usual question to /echo. */
    private int post(final String challenge, final String path, final byte[] body)
            throws IOException {
        final HttpURLConnection http = open(path);
        http.setRequestProperty(NodeProof.CHALLENGE, challenge);
        http.setRequestProperty(NodeProof.KEY_ID, Long.toString(KEY.keyId()));
        http.setRequestProperty(
                NodeProof.PROOF, NodeProof.of(KEY.key(), challenge, "/echo", QUESTION));
        http.setDoOutput(true);
        http.getOutputStream().write(body);
        return http.getResponseCode();
    }

    private String address() {
        return new WorkerContact(
                        new ClusterDirectory.Worker(
                                1,
                                "w",
                                "127.0.0.1:" + (address.getPort() - 1),
                                WorkerState.ACTIVE,
                                true),
                        KEY)
                .address();
    }

    private CompletableFuture<InputStream> ask(
            final KeyFile.Entry key, final String path, final Duration limit) {
        return WorkerControlClient.ask(address(), key, path, QUESTION, limit);
    }

    private String reason(final CompletableFuture<InputStream> asked) {
        return WorkerControlClient.reason(
                address(), assertThrows(ExecutionException.class, asked::get).getCause());
    }

    private static byte[] read(final CompletableFuture<InputStream> asked) throws Exception {
        try (InputStream in = asked.get()) {
            return in.readAllBytes();
        }
    }
}
