package io.berth.system;

import static io.berth.testing.Berth.BERTH;
import static io.berth.testing.Texts.assertHas;
import static io.berth.testing.Texts.assertLacks;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.berth.config.IngressEndpoints;
import io.berth.embedded.EmbeddedCluster;
import io.berth.ops.local.LocalCluster;
import io.berth.testing.Berth;
import io.berth.testing.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A local cluster with default options, on a machine that has another user. */
@Tag("long")
@Tag("concurrent")
class OtherUsersTest {
    private static final int ROOT = 0;
    private static final int NOBODY = 65_534;
    private static final String CONFIGURATION = "/2015-03-31/functions/f/configuration";

    /** Keeps only the right to read files, because the class path may be in root's home. */
    private static final String AS_NOBODY =
            "setpriv --reuid 65534 --regid 65534 --clear-groups --inh-caps +dac_read_search --ambient-caps +dac_read_search";

    @TempDir private Path directory;
    private Berth berth;

    @BeforeEach
    void requireRoot() {
        Program.requireAll("setpriv", "curl", "python3");
        assumeTrue("root".equals(System.getProperty("user.name")), "this test needs root");
    }

    @AfterEach
    void stop() {
        if (berth != null) {
            berth.ok("cluster stop --delete");
        }
    }

    @Test
    void shouldServeOnlyItsOwnerUntilTheOwnerAllowsAnotherUser() throws IOException {
        berth = BERTH.with("--dir", directory.resolve(".berth"));
        berth.ok("cluster start --nodes 1 --workers 1 --warm-up 0s");
        final Path code = directory.resolve("app.py");
        Files.writeString(code, "def handler(event, context): return 7");
        berth.ok("functions create f --env TOKEN=private --code", code);
        final LocalCluster cluster = LocalCluster.open(directory.resolve(".berth"));
        final String url = cluster.frontEnds().url(0);

        assertHas(curl(ROOT, url + CONFIGURATION), "private", " 200");
        assertEquals("7", berth.ok("invoke f {}").strip());
        for (final String port : portsOf(cluster)) {
            assertHas(curl(NOBODY, port), "--allow-user", " 403");
        }
        assertLacks(listAsNobody(cluster.ingress()), "default");

        berth.ok("cluster stop");
        assertHas(berth.ok("cluster start --allow-user nobody"), "allowed.users=" + NOBODY);

        assertHas(curl(NOBODY, url + CONFIGURATION), "private", " 200");
        assertHas(listAsNobody(cluster.ingress()), "default");
    }

    @Test
    void shouldServeNoOtherUserInAnEmbeddedCluster() {
        try (EmbeddedCluster cluster = EmbeddedCluster.start()) {
            cluster.deploy("shop/f", (payload, context) -> payload);

            assertHas(BERTH.ok("tenants list --ingress", cluster.ingress()), "shop");
            assertLacks(listAsNobody(cluster.ingress()), "shop");
        }
    }

    private static List<String> portsOf(final LocalCluster cluster) {
        final List<String> urls = new ArrayList<>();
        urls.add(cluster.frontEnds().url(0) + CONFIGURATION);
        cluster.processes().forEach(process -> urls.add(process.httpAddress() + "/metrics"));
        urls.addAll(IngressEndpoints.addresses(cluster.ingress()));
        urls.addAll(IngressEndpoints.addresses(cluster.eventStore().orElseThrow()));
        return urls;
    }

    private static String curl(final int user, final String url) {
        return Program.of(
                        "setpriv --clear-groups --reuid",
                        user,
                        "curl",
                        "-qs",
                        "--noproxy",
                        "*",
                        "-w",
                        " %{http_code}",
                        url)
                .ok();
    }

    /** This command opens a session over UDP. */
    private static String listAsNobody(final String ingress) {
        final List<String> command =
                BERTH.inChild(
                                Path.of("/tmp"),
                                "tenants list --connect-timeout 10s --ingress",
                                ingress)
                        .builder()
                        .command();
        return Program.of(AS_NOBODY, command.toArray()).run().text();
    }
}
