package io.berth.system;

import static io.berth.system.TestCluster.oneNode;
import static io.berth.system.TestCluster.parse;
import static io.berth.system.TestCluster.threeNodes;
import static io.berth.testing.Berth.BERTH;
import static io.berth.testing.Texts.assertHas;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.front.access.AccessKey;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.LocalProcess;
import io.berth.ops.local.NodeFiles;
import io.berth.proof.harness.Harness;
import io.berth.schemas.protocol.KeyRole;
import io.berth.testing.Berth;
import io.berth.wire.AccessList;
import io.berth.wire.Grant;
import io.berth.wire.Identity;
import io.berth.wire.PublicKey;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.services.lambda.LambdaClient;
import software.amazon.awssdk.services.lambda.model.LambdaException;

/** A restore brings back no key that was revoked after its backup. */
@Tag("long")
@Tag("concurrent")
@Timeout(400)
class RestoredKeysTest {
    @TempDir private Path dir;
    private TestCluster cluster;
    private Berth berth;

    @Test
    void shouldCarryRevocationsOverAlsoPastANodeThatMissedThem() {
        try (TestCluster started = TestCluster.requiringKeys(threeNodes().frontEnds(1))) {
            use(started);
            final LocalCluster local = cluster.local();
            berth.ok("keys add ann --role operator", key("ann"));
            berth.ok("keys add bob --role operator", key("bob"));
            berth.ok("keys add shop --role owner --tenants shop,blog", key("shop"));
            final AccessKey kept = createAccessKey();
            final AccessKey revoked = createAccessKey();
            berth.ok("cluster backup --to", backup());
            final int absent = (local.awaitLeader(Harness.LIMIT) + 1) % 3;
            local.node(absent).stop(Harness.LIMIT);
            berth.ok("keys withdraw ann");
            berth.ok("keys expire bob 30d");
            berth.ok("keys add shop --role caller --tenants shop", key("shop"));
            berth.ok("keys add worker-9 --role worker", key("worker-9"));
            berth.ok("keys withdraw worker-9");
            berth.ok("access-keys revoke --wait 1m", revoked.id());
            local.nodes().forEach(node -> node.stop(Harness.LIMIT));

            for (final LocalProcess node : local.nodes()) {
                final String said =
                        BERTH.ok(
                                "cluster restore --from",
                                backup(),
                                "--config",
                                node.directory().resolve("node.properties"));
                assertEquals(
                        node != local.node(absent),
                        said.contains("will not work: " + revoked.id() + ", ann"),
                        said);
            }
            local.startNodes();

            // This command is waiting while the leader is elected.
            assertHas(
                    berth.run("keys list --connect-timeout 1m --key", dir.resolve("ann")).err(),
                    "revoked");
            berth.ok("cluster raise-epoch --settle 0ms");
            cluster.frontEnd(0).stop(Harness.LIMIT);
            local.frontEnds().start();
            awaitOnly(kept, revoked);
            assertTrue(keys().find(key("worker-9")).isWithdrawn());
            assertEquals(
                    Grant.of("shop", key("shop"), KeyRole.CALLER, "shop"), keys().current("shop"));
            assertTrue(berth.ok("keys list").matches("(?s).*\nbob [^\n]*20\\d\\d-\\d\\d-.*"));
            assertHas(berth.ok("audit"), "revoke-restored-access-keys");
        }
    }

    @Test
    void shouldAskAboutTheKeysOfAnotherClusterAndKeepThoseThatOnlyARestoreRemoved() {
        final Path older = dir.resolve("older");
        try (TestCluster first = TestCluster.requiringKeys(oneNode())) {
            use(first);
            berth.ok("cluster backup --to", older);
            berth.ok("keys add ann --role operator", key("ann"));
            berth.ok("keys add bob --role operator", key("bob"));
            cluster.local().stop();
            berth.ok("cluster backup --to", backup());

            berth.ok("cluster restore --settle 0ms --from", older);
            assertEquals(List.of(), validAmong("ann", "bob"));
            cluster.local().stop();
            berth.ok("cluster restore --settle 0ms --from", backup());
            assertEquals(List.of("ann", "bob"), validAmong("ann", "bob"));
        }
        try (TestCluster second = TestCluster.of(oneNode().frontEnds(1))) {
            use(second);
            cluster.local().stop();
            final String restore = "cluster restore --settle 0ms --from";

            assertHas(
                    berth.expect(2, restore, backup()).err(),
                    "which keys of the backup (ann, bob) were revoked",
                    "--revoke-keys");
            assertHas(
                    berth.expect(2, restore, backup(), "--revoke-keys", "anne").err(),
                    "the backup has no key 'anne'");
            assertFalse(Files.exists(NodeFiles.data(cluster.node(0)).resolve("replaced")));

            berth.ok(restore, backup(), "--revoke-keys", "ann");
            assertEquals(List.of("bob"), validAmong("ann", "bob"));
            assertTrue(keys().isRequired());
        }
    }

    @Test
    void shouldKeepAnAccessKeyRevokedInALocalClusterThatRequiresNoKeys() {
        try (TestCluster started = TestCluster.of(oneNode().frontEnds(1))) {
            use(started);
            final AccessKey kept = createAccessKey();
            final AccessKey revoked = createAccessKey();
            berth.ok("cluster backup --to", backup());
            berth.ok("access-keys revoke --wait 1m", revoked.id());
            cluster.local().stop();

            assertHas(
                    berth.ok("cluster restore --settle 0ms --from", backup()),
                    "will not work: " + revoked.id());

            awaitOnly(kept, revoked);
        }
    }

    private void awaitOnly(final AccessKey kept, final AccessKey revoked) {
        cluster.await(
                "the key that was not revoked",
                () -> {
                    assertNotEquals(200, status(revoked));
                    return status(kept) == 200;
                });
        assertEquals(403, status(revoked));
    }

    private void use(final TestCluster started) {
        cluster = started;
        berth = cluster.berth();
    }

    private Path backup() {
        return dir.resolve("backup");
    }

    private PublicKey key(final String name) {
        return Identity.loadOrMake(dir.resolve(name)).publicKey();
    }

    private AccessList keys() {
        try (AdminSession operator =
                AdminSession.connect(cluster.local().handle(), Harness.LIMIT)) {
            return operator.listKeys().list();
        }
    }

    private List<String> validAmong(final String... names) {
        final AccessList keys = keys();
        return List.of(names).stream().filter(name -> keys.refusal(key(name)) == null).toList();
    }

    private AccessKey createAccessKey() {
        final JsonNode key = parse(berth.ok("access-keys create default --wait 1m --json -"));
        return new AccessKey(key.get("id").asText(), "default", key.get("secret").asText());
    }

    private int status(final AccessKey key) {
        try (LambdaClient sdk =
                TestCluster.pointed(LambdaClient.builder(), cluster.url(0), key).build()) {
            return sdk.getAccountSettings().sdkHttpResponse().statusCode();
        } catch (final LambdaException ex) {
            return ex.statusCode();
        } catch (final SdkClientException notListening) {
            return 0;
        }
    }
}
