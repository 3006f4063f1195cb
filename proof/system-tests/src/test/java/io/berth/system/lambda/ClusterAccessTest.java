package io.berth.system.lambda;

import static io.berth.system.TestCluster.parse;
import static io.berth.system.TestCluster.threeNodes;
import static io.berth.testing.Texts.assertHas;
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
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.Signal;
import io.berth.proof.harness.Harness;
import io.berth.system.TestCluster;
import io.berth.testing.Berth;
import io.berth.testing.Http;
import io.berth.testing.Output;
import io.berth.wire.Identity;
import java.io.IOException;
import java.net.http.HttpResponse;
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
@Tag("concurrent")
class ClusterAccessTest {
    private static final String SETTINGS = "/2016-08-19/account-settings";
    private static final AccessKey IMPORTED =
            new AccessKey("OLD", "default", "a-secret-from-a-file");

    @TempDir private Path dir;
    private TestCluster cluster;
    private LocalCluster local;
    private Berth berth;

    @Test
    void shouldFollowChangesThroughAFailoverAnOutageAndARestore() throws IOException {
        try (TestCluster started = TestCluster.of(threeNodes().workers(0).frontEnds(1))) {
            cluster = started;
            local = cluster.local();
            berth = cluster.berth();
            assertHas(
                    berth.expect(0, "domains assign --wait 1m Shop.Example.com default").err(),
                    "set berth.front.access=cluster");
            final AccessKey key = create("default");
            assertEquals(200, status(key));
            assertEquals(403, status(TestCluster.ANY_KEY));
            assertEquals(403, status(create("default --invoke-only --expires 1h")));
            final String link = berth.ok("access-keys link").strip();
            assertTrue(
                    getWith(link.split("#ticket=")[1]).contains("does not allow this operation"));
            berth.expect(2, "domains assign shop.example.com other");
            assertTrue(getAtShop().startsWith("404 "));
            giveSecretsOnlyToTheirFrontEnds();
            berth.ok("cluster backup --to " + dir.resolve("backup"));
            json("domains remove shop.example.com");
            assertTrue(getAtShop().startsWith("403 "));
            revokeAfterAFailover();
            final AccessKey later = create("default");
            serveWithoutALeader(key);

            cluster.frontEnd(0).stop(Harness.LIMIT);
            local.frontEnds().start();
            assertEquals(500, status(key));
            berth.ok("cluster restore --settle 0ms --from " + dir.resolve("backup"));
            cluster.await("the restored key", () -> status(key) == 200);
            assertEquals(403, status(later));
            assertTrue(getAtShop().startsWith("404 "));
            assertFalse(berth.ok("access-keys list --json -").contains(key.secret()));
            assertEquals(List.of(), ClientScripts.filesWith(key.secret(), dir));
            assertEquals(List.of(), ClientScripts.filesWith(key.secret(), local.directory()));
        }
    }

    private void giveSecretsOnlyToTheirFrontEnds() throws IOException {
        final AccessKey ofShop = create("shop");
        assertEquals(403, status(ofShop));
        final Identity owner = Identity.generate();
        final Identity frontEnd = Identity.generate();
        berth.ok("keys add shop --role owner --tenants shop " + owner.publicKey());
        berth.ok("keys add front-end-b --role owner --tenants shop " + frontEnd.publicKey());

        assertEquals(
                ControlException.REFUSED,
                assertThrows(ControlException.class, () -> poll(owner, 0)).status());
        assertEquals(
                List.of(ofShop),
                poll(frontEnd, 0).access().keys().stream().map(AccessKey::of).toList());
        assertHas(
                assertThrows(IOException.class, () -> poll(frontEnd, Long.MAX_VALUE)).getMessage(),
                "does not have the state");
        berth.ok("keys withdraw front-end-b");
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
                new AnyNode(local.ingress(), () -> key)
                        .ask(
                                FrontEndPoll.PATH,
                                ControlJson.write(poll),
                                (int) Harness.LIMIT.toMillis()),
                FrontEndUpdate.class);
    }

    private void revokeAfterAFailover() throws IOException {
        final Path file =
                Files.writeString(dir.resolve("access.keys"), "OLD = default/" + IMPORTED.secret());
        berth.ok("access-keys import --wait 1m " + file);
        assertHas(berth.ok("access-keys import " + file), "imported 0 of 1");
        assertEquals(200, status(IMPORTED));
        berth.ok(
                "keys add front-end-down --role owner --tenants default "
                        + Identity.generate().publicKey());
        final int leader = local.awaitLeader(Harness.LIMIT);
        local.node(leader).signal(Signal.KILL);
        local.awaitLeader(Harness.LIMIT, node -> node != leader);

        final Output revoked = berth.expect(1, "access-keys revoke OLD --wait 500ms");

        assertTrue(
                revoked.err().contains("not confirmed by front-end-down (it is down"),
                revoked::toString);
        berth.ok("domains assign gone.example.com default --wait 0s");
        assertHas(
                berth.expect(1, "domains remove gone.example.com --wait 0s").err(),
                "front-end-down (it is down");
        berth.ok("keys withdraw front-end-down");
        assertEquals("{}", json("access-keys list").get("unconfirmed").toString());
        assertHas(berth.expect(0, "access-keys import " + file).err(), "stays revoked");
        assertEquals(403, status(IMPORTED));
        berth.expect(1, "access-keys revoke OLD");
        assertHas(berth.ok("audit"), "revoke-access-key:OLD");
    }

    private void serveWithoutALeader(final AccessKey key) throws IOException {
        local.nodes().forEach(node -> node.stop(Duration.ZERO));
        final String ticket = key.ticket(Instant.now().plusSeconds(600));
        assertTrue(getWith(ticket).contains("does not allow this operation"));
        final Path revoked =
                Files.writeString(
                        cluster.frontEnd(0).directory().resolve(RevokedKeys.FILE_NAME), key.id());
        cluster.await(
                "the local revocation",
                () -> getWith(ticket).contains("UnrecognizedClientException"));
        Files.delete(revoked);
    }

    private AccessKey create(final String arguments) {
        final JsonNode key = json("access-keys create " + arguments);
        assertEquals(cluster.url(0), key.get("endpoint").asText());
        assertEquals("{}", key.get("unconfirmed").toString());
        return new AccessKey(
                key.get("id").asText(), key.get("tenant").asText(), key.get("secret").asText());
    }

    private int status(final AccessKey key) {
        try (LambdaClient sdk =
                TestCluster.pointed(LambdaClient.builder(), cluster.url(0), key).build()) {
            return sdk.getAccountSettings().sdkHttpResponse().statusCode();
        } catch (final LambdaException ex) {
            return ex.statusCode();
        }
    }

    /** Sends a request for an operation that a console link does not allow. */
    private String getWith(final String ticket) {
        final HttpResponse<String> response =
                Http.get(cluster.url(0) + SETTINGS)
                        .header("Authorization", "Bearer " + ticket)
                        .send();
        return response.headers() + " " + response.body();
    }

    private String getAtShop() {
        return Http.sendToHost(cluster.port(0), "shop.example.com", "GET " + SETTINGS, "");
    }

    private JsonNode json(final String words) {
        return parse(berth.ok(words + " --wait 1m --json -"));
    }
}
