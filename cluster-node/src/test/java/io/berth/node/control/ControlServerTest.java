package io.berth.node.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.control.ControlException;
import io.berth.control.ControlGate;
import io.berth.node.TestCluster;
import io.berth.node.member.MemberEndpoints;
import io.berth.node.member.NodeAccess;
import io.berth.node.member.NodeConfiguration;
import io.berth.schemas.protocol.KeyRole;
import io.berth.storage.Sha256;
import io.berth.wire.AccessList;
import io.berth.wire.Grant;
import io.berth.wire.Identity;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Whom the control service lets in. No node runs behind it. */
@Timeout(120)
class ControlServerTest implements ControlServer.Restarts {
    private static final Identity OPERATOR = Identity.generate();
    private static final Identity WORKER = Identity.generate();
    private static final Identity WITHDRAWN = Identity.generate();

    @TempDir private Path dir;
    private final List<String> said = new CopyOnWriteArrayList<>();
    private NodeConfiguration configuration;
    private ControlServer server;

    @Override
    public void check() {}

    @Override
    public void restart() {
        said.add("restarted");
    }

    @BeforeEach
    void serve() throws IOException {
        configuration = new TestCluster(dir, 3).configuration(1);
        Files.createDirectories(configuration.nodeDir());
        server =
                new ControlServer(
                        configuration, new NodeAccess(configuration, said::add), said::add, this);
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private void requireKeys() throws IOException {
        new NodeAccess(configuration, said::add)
                .keep(
                        AccessList.OPEN
                                .add(Grant.of("ann", OPERATOR.publicKey(), KeyRole.OPERATOR))
                                .add(Grant.of("w", WORKER.publicKey(), KeyRole.WORKER))
                                .add(Grant.of("bob", WITHDRAWN.publicKey(), KeyRole.OPERATOR))
                                .withdraw("bob", false)
                                .require(true));
        server.admitBy(new NodeAccess(configuration, said::add));
    }

    private void catchUp() throws IOException {
        final NodeAccess access = new NodeAccess(configuration, said::add);
        access.keep(AccessList.OPEN);
        server.admitBy(access);
    }

    private ControlClient as(final Identity identity) {
        return new ControlClient(configuration.self().ingress(), identity);
    }

    private String send(final String request, final String... headers) throws IOException {
        try (Socket socket =
                new Socket(
                        TestCluster.HOST, MemberEndpoints.port(configuration.self().ingress()))) {
            socket.setSoTimeout(30_000);
            socket.getOutputStream()
                    .write(
                            (request + " HTTP/1.0\r\n" + String.join("\r\n", headers) + "\r\n\r\n")
                                    .getBytes(StandardCharsets.UTF_8));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private int status(final String request, final String... headers) throws IOException {
        return Integer.parseInt(send(request, headers).split(" ")[1]);
    }

    /** Headers that show the operator's key, with a new challenge. */
    private String[] signed(final Identity signer, final String request) throws IOException {
        final String key = "Berth-Key: " + OPERATOR.publicKey();
        final String challenge =
                send("POST " + request, key).replaceAll("(?si).*berth-challenge: (\\w+).*", "$1");
        final byte[] signature =
                signer.sign(ControlGate.PURPOSE, ControlGate.signed(challenge, request, null));
        return new String[] {
            key,
            "Berth-Challenge: " + challenge,
            "Berth-Signature: " + HexFormat.of().formatHex(signature)
        };
    }

    @Test
    void shouldRefuseEverythingToAllButOperators() throws IOException {
        requireKeys();
        final NodeAccess current = new NodeAccess(configuration, said::add);
        current.view().list(current.known());
        current.keep(current.known());
        server.admitBy(current);
        final long run = as(OPERATOR).report().run();

        for (final Identity other : Arrays.asList(null, Identity.generate(), WORKER, WITHDRAWN)) {
            final ControlClient client = as(other);
            for (final Executable request :
                    List.<Executable>of(
                            client::report,
                            client::disk,
                            client::snapshots,
                            client::requestSnapshot,
                            () -> client.purge(0),
                            () -> client.backup(dir.resolve("to")),
                            () -> client.restart(run))) {
                assertEquals(403, assertThrows(ControlException.class, request).status());
            }
        }
        assertEquals(List.of(), said);
    }

    @Test
    void shouldTakeASignatureOnceForItsRequestAndOfItsKey() throws IOException {
        requireKeys();
        final String[] headers = signed(OPERATOR, "/report");

        assertEquals(200, status("POST /report", headers));
        assertEquals(403, status("POST /report", headers));
        assertEquals(403, status("POST /backup", signed(OPERATOR, "/report")));
        assertEquals(403, status("POST /report", signed(WORKER, "/report")));
        assertEquals(
                403,
                status(
                        "POST /report",
                        String.join("\r\n", signed(OPERATOR, "/report")),
                        "Berth-Body: added"));
    }

    @Test
    void shouldTellOnlyOfItselfUntilItKnowsTheKeysInForce() throws IOException {
        requireKeys();
        assertEquals(configuration.ingress(), as(OPERATOR).report().ingress());
        for (final String request : List.of("/overview", "/backup", "/purge?1", "/restart?1")) {
            final String answer = send("POST " + request, signed(OPERATOR, request));
            assertTrue(answer.contains("not caught up"), answer);
        }

        catchUp();
        final String answer = send("POST /overview", "Berth-Key: none");
        assertTrue(answer.contains("its state machine is too busy to respond"), answer);
    }

    @Test
    void shouldServeAnOpenCellButNoWebPage() throws IOException {
        assertEquals(configuration.ingress(), as(null).report().ingress());
        assertEquals(403, status("POST /report", "Accept: */*"));
        assertEquals(403, status("GET /report", "Berth-Key: none"));
        assertEquals(403, status("POST /report", "Berth-Key: none", "Origin: null"));
    }

    @Test
    void shouldAnswerWhatItCannotDoAndGoOn() throws IOException {
        catchUp();
        assertEquals(403, status("POST /report", "Berth-Key: nonsense"));
        assertEquals(404, status("POST /other", "Berth-Key: none"));
        for (final String request :
                List.of(
                        "/restart",
                        "/restart?x",
                        "/restart?" + as(null).report().run(),
                        "/backup",
                        "/purge?1",
                        "/snapshots")) {
            assertEquals(409, status("POST " + request, "Berth-Key: none"), request);
        }
        assertEquals(List.of(), said);
    }

    @Test
    void shouldOnlyWarnOfAPortThatIsTaken() {
        new ControlServer(configuration, new NodeAccess(configuration, said::add), said::add, this)
                .close();

        assertTrue(
                said.get(0).startsWith("warning: TCP port " + configuration.self().ingress()),
                said::toString);
    }

    @Test
    void shouldGiveARouteOnlyTheBodyThatWasAnnounced() throws IOException {
        server.route("/echo", request -> request.answer(request.body()));
        catchUp();
        final String head =
                "Berth-Key: none\r\nContent-Length: 5\r\nBerth-Body: "
                        + Sha256.of("a\r\n\r\n".getBytes(StandardCharsets.UTF_8));

        assertEquals(200, status("POST /echo", head, "", "a"));
        assertEquals(409, status("POST /echo", head, "", "b"));
    }
}
