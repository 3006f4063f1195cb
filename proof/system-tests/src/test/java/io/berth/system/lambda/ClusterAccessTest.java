package io.berth.system.lambda;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.control.AnyNode;
import io.berth.control.ControlException;
import io.berth.control.ControlJson;
import io.berth.control.SelfRestart;
import io.berth.control.front.FrontEndPoll;
import io.berth.control.front.FrontEndUpdate;
import io.berth.front.access.AccessKey;
import io.berth.front.access.RevokedKeys;
import io.berth.json.Json;
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.LocalClusterContext;
import io.berth.ops.local.Signal;
import io.berth.proof.harness.Harness;
import io.berth.system.Said;
import io.berth.wire.Identity;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.lambda.LambdaClient;
import software.amazon.awssdk.services.lambda.model.LambdaException;

/** Access keys and custom hosts as the state of a real cluster. */
@Tag("long")
@Tag("waiting")
class ClusterAccessTest {
    private static final AccessKey IMPORTED =
            new AccessKey("OLD", "default", "a-secret-from-a-file");

    @TempDir private Path dir;
    private LambdaCluster cell;
    private LocalCluster cluster;

    @Test
    void shouldFollowChangesThroughAFailoverAnOutageAndARestore() throws IOException {
        try (LambdaCluster started =
                new LambdaCluster(new LocalClusterContext().nodes(3).workers(0).frontEnds(1))) {
            cell = started;
            cluster = cell.cluster();
            assertTrue(
                    ask("domains assign --wait 1m Shop.Example.com default")
                            .err()
                            .contains("set berth.front.access=cluster"));
            final AccessKey key = create("default");
            assertEquals(200, status(key));
            assertEquals(403, status(LambdaCluster.ANY_KEY));
            assertEquals(403, status(create("default --invoke-only --expires 1h")));
            final String link = ask("access-keys link").out().strip();
            assertTrue(
                    get("localhost", "Authorization: Bearer " + link.split("#ticket=")[1] + "\r\n")
                            .contains("does not allow this operation"));
            assertEquals(2, run("domains assign shop.example.com other").code());
            assertTrue(get("shop.example.com", "").startsWith("HTTP/1.1 404"));
            giveSecretsOnlyToTheirFrontEnds();
            ask("cluster backup --to " + dir.resolve("backup"));
            json("domains remove shop.example.com");
            assertTrue(get("shop.example.com", "").startsWith("HTTP/1.1 403"));
            revokeAfterAFailover();
            final AccessKey later = create("default");
            serveWithoutALeader(key);

            cell.frontEnd(0).stop(Harness.LIMIT);
            cluster.frontEnds().start();
            assertEquals(500, status(key));
            ask("cluster restore --settle 0ms --from " + dir.resolve("backup"));
            cell.await("the restored key", () -> status(key) == 200);
            assertEquals(403, status(later));
            assertTrue(get("shop.example.com", "").startsWith("HTTP/1.1 404"));
            assertFalse(ask("access-keys list --json -").out().contains(key.secret()));
            assertInNoFile(key.secret(), dir);
            assertInNoFile(key.secret(), cluster.directory());
        }
    }

    private void giveSecretsOnlyToTheirFrontEnds() throws IOException {
        final AccessKey ofShop = create("shop");
        assertEquals(403, status(ofShop));
        final Identity owner = Identity.generate();
        final Identity frontEnd = Identity.generate();
        ask("keys add shop --role owner --tenants shop " + owner.publicKey());
        ask("keys add front-end-b --role owner --tenants shop " + frontEnd.publicKey());

        assertEquals(
                ControlException.REFUSED,
                assertThrows(ControlException.class, () -> poll(owner, 0)).status());
        assertEquals(
                List.of(ofShop),
                poll(frontEnd, 0).access().keys().stream().map(AccessKey::of).toList());
        assertTrue(
                assertThrows(IOException.class, () -> poll(frontEnd, Long.MAX_VALUE))
                        .getMessage()
                        .contains("does not have the state"));
        ask("keys withdraw front-end-b");
    }

    private FrontEndUpdate poll(final Identity key, final long position) throws IOException {
        final FrontEndPoll poll =
                new FrontEndPoll(
                        "http://127.0.0.1:1",
                        false,
                        true,
                        true,
                        1,
                        position,
                        "",
                        "",
                        0,
                        new SelfRestart.Outlook(1, ""));
        return ControlJson.read(
                new AnyNode(cluster.ingress(), () -> key)
                        .ask(
                                FrontEndPoll.PATH,
                                ControlJson.write(poll),
                                (int) Harness.LIMIT.toMillis()),
                FrontEndUpdate.class);
    }

    private void revokeAfterAFailover() throws IOException {
        final Path file =
                Files.writeString(dir.resolve("access.keys"), "OLD = default/" + IMPORTED.secret());
        ask("access-keys import --wait 1m " + file);
        assertTrue(ask("access-keys import " + file).out().contains("imported 0 of 1"));
        assertEquals(200, status(IMPORTED));
        ask(
                "keys add front-end-down --role owner --tenants default "
                        + Identity.generate().publicKey());
        final int leader = cluster.awaitLeader(Harness.LIMIT);
        cluster.node(leader).signal(Signal.KILL);
        cluster.awaitLeader(Harness.LIMIT, node -> node != leader);

        final Said revoked = ask("access-keys revoke OLD --wait 500ms");

        assertTrue(
                revoked.err().contains("not confirmed by front-end-down: it is down"),
                revoked::toString);
        ask("keys withdraw front-end-down");
        assertEquals("{}", json("access-keys list").get("unconfirmed").toString());
        assertTrue(ask("access-keys import " + file).err().contains("stays revoked"));
        assertEquals(403, status(IMPORTED));
        assertEquals(1, run("access-keys revoke OLD").code());
        assertTrue(ask("audit").out().contains("revoke-access-key:OLD"));
    }

    private void serveWithoutALeader(final AccessKey key) throws IOException {
        cluster.nodes().forEach(node -> node.stop(Duration.ZERO));
        final String ticket =
                "Authorization: Bearer " + key.ticket(Instant.now().plusSeconds(600)) + "\r\n";
        assertTrue(get("localhost", ticket).contains("does not allow this operation"));
        final Path revoked =
                Files.writeString(
                        cell.frontEnd(0).directory().resolve(RevokedKeys.FILE_NAME), key.id());
        cell.await(
                "the local revocation",
                () -> get("localhost", ticket).contains("UnrecognizedClientException"));
        Files.delete(revoked);
    }

    private static void assertInNoFile(final String secret, final Path directory)
            throws IOException {
        final Process grep =
                new ProcessBuilder("grep", "-rlsF", secret, directory.toString()).start();
        assertEquals("", new String(grep.getInputStream().readAllBytes(), StandardCharsets.UTF_8));
    }

    private AccessKey create(final String arguments) {
        final JsonNode key = json("access-keys create " + arguments);
        assertEquals(cell.url(0), key.get("endpoint").asText());
        assertEquals("{}", key.get("unconfirmed").toString());
        return new AccessKey(
                key.get("id").asText(), key.get("tenant").asText(), key.get("secret").asText());
    }

    private int status(final AccessKey key) {
        try (LambdaClient sdk =
                LambdaCluster.pointed(LambdaClient.builder(), cell.url(0), key).build()) {
            return sdk.getAccountSettings().sdkHttpResponse().statusCode();
        } catch (final LambdaException ex) {
            return ex.statusCode();
        }
    }

    /** Sends a request for an operation that a console link does not allow. */
    private String get(final String host, final String headers) {
        try (Socket socket = new Socket("127.0.0.1", URI.create(cell.url(0)).getPort())) {
            socket.setSoTimeout((int) Harness.LIMIT.toMillis());
            socket.getOutputStream()
                    .write(
                            ("GET /2016-08-19/account-settings HTTP/1.0\r\nHost: "
                                            + host
                                            + "\r\n"
                                            + headers
                                            + "\r\n")
                                    .getBytes(StandardCharsets.UTF_8));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        } catch (final IOException ex) {
            throw new UncheckedIOException(ex);
        }
    }

    private JsonNode json(final String words) {
        return Json.objectOf(
                ask(words + " --wait 1m --json -").out().getBytes(StandardCharsets.UTF_8));
    }

    private Said run(final String words) {
        return Said.run(words + " --dir", cluster.directory());
    }

    private Said ask(final String words) {
        final Said said = run(words);
        assertEquals(0, said.code(), said::toString);
        return said;
    }
}
