package io.berth.system;

import static io.berth.system.TestCluster.oneNode;
import static io.berth.system.TestCluster.parse;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.client.AdminClient;
import io.berth.client.FunctionInfo;
import io.berth.client.FunctionSettings;
import io.berth.client.FunctionVersions;
import io.berth.client.PolicyInfo;
import io.berth.json.Json;
import io.berth.ops.local.LocalClusterContext;
import io.berth.placement.state.FeatureLevel;
import io.berth.schemas.protocol.BookingMode;
import io.berth.testing.Berth;
import io.berth.testing.Http;
import io.berth.testing.Zip;
import io.berth.wire.Qualifier;
import io.berth.wire.Route;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Changes with several parts, and lists, on today's nodes and on those of the previous release. */
@Tag("long")
@Timeout(180)
@Tag("concurrent")
class FunctionChangesTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);

    /** The size of the cluster's table of functions and versions, and of its table of aliases. */
    private static final int TABLE_SIZE = Qualifier.MAX_VERSIONS + 8;

    private static final String FUNCTIONS = "/2015-03-31/functions";

    private TestCluster cluster;
    private Berth berth;
    private AdminClient admin;

    @ParameterizedTest(name = "released nodes: {0}")
    @ValueSource(booleans = {false, true})
    void shouldApplyAllPartsOfAChangeOrNone(final boolean isReleased) throws Exception {
        final LocalClusterContext context =
                oneNode()
                        .workers(0)
                        .frontEnds(1)
                        .nodeProperty("berth.cell.max.functions", Integer.toString(TABLE_SIZE));
        try (TestCluster started =
                        TestCluster.of(isReleased ? Released.newest().runNodes(context) : context);
                AdminClient client = AdminClient.connect(started.ingress(), LIMIT)) {
            cluster = started;
            berth = started.berthByAddress();
            admin = client;
            assertEquals(
                    isReleased ? Released.newest().level() : FeatureLevel.NEWEST,
                    admin.featureLevel());
            send(
                    201,
                    "POST",
                    FUNCTIONS,
                    Map.of(
                            "FunctionName",
                            "f",
                            "Role",
                            "arn:aws:iam::000000000000:role/r",
                            "Runtime",
                            "python3.12",
                            "Handler",
                            "app.handler",
                            "Publish",
                            true,
                            "Code",
                            Map.of("ZipFile", zip("old"))));

            assertCommandSetsAllParts();
            assertRefusedAliasCommandsChangeNothing();
            assertRefusedPublicationDeploysNothing();
            assertLists();
            assertAliasCommandChangesBothParts();
            assertFullAliasTablePublishesNothing();
            assertRefusedPolicyChangesNothing();
        }
    }

    private void assertCommandSetsAllParts() {
        berth.ok("functions set f --memory 256 --per-sandbox 4 --bookings off --reserved 2");

        final FunctionInfo function = admin.describeFunction("default", "f");
        assertEquals(
                List.of(256, 4, BookingMode.OFF),
                List.of(
                        function.settings().memoryMb(),
                        function.perSandbox(),
                        function.bookings().mode()));
    }

    private void assertRefusedAliasCommandsChangeNothing() {
        berth.expect(1, "functions alias f live 1 --provisioned 3");
        assertNull(versions().find("live"));

        for (int i = 0; i < Qualifier.MAX_ALIASES; i++) {
            assertTrue(admin.versions().setAlias(versions(), "a" + i, Route.to(1)).isDone());
        }
        berth.expect(1, "functions publish f --alias live");
        assertNull(versions().find("2"));
    }

    private void assertRefusedPublicationDeploysNothing() throws Exception {
        final FunctionSettings settings = admin.describeFunction("default", "f").settings();
        for (int i = 2; i <= Qualifier.MAX_VERSIONS; i++) {
            final int memoryMb = 256 + i;
            admin.createFunction(settings.with(s -> s.memoryMb = memoryMb));
            assertEquals(i, admin.versions().publish(versions()).version());
        }
        final FunctionVersions before = versions();

        send(400, "PUT", FUNCTIONS + "/f/code", Map.of("Publish", true, "ZipFile", zip("new")));

        assertEquals(before, versions());
        final JsonNode same =
                send(
                        200,
                        "PUT",
                        FUNCTIONS + "/f/code",
                        Map.of("Publish", true, "ZipFile", zip("old")));
        assertEquals(Qualifier.MAX_VERSIONS, same.path("Version").asInt());
    }

    private void assertLists() throws Exception {
        final JsonNode page = send(200, "GET", FUNCTIONS + "?FunctionVersion=ALL&MaxItems=3", null);
        assertEquals(List.of(Qualifier.LATEST, "1", "2"), page.findValuesAsText("Version"));
        assertEquals("f:0000000002", page.path("NextMarker").asText());

        final JsonNode usage =
                send(200, "GET", "/2016-08-19/account-settings", null).path("AccountUsage");
        assertEquals(1, usage.path("FunctionCount").asInt());
        assertEquals(
                (Qualifier.MAX_VERSIONS + 1) * page.at("/Functions/0/CodeSize").asLong(),
                usage.path("TotalCodeSize").asLong());
    }

    private void assertAliasCommandChangesBothParts() {
        berth.ok("functions alias f a0 2 --provisioned 2");
        final Qualifier both = versions().find("a0");
        assertEquals(List.of(Route.to(2), 2), List.of(both.route(), both.provisioned()));

        berth.expect(1, "functions alias f a0 1 --provisioned 3");
        berth.expect(1, "functions alias f a0 9999 --provisioned 0");
        assertEquals(both, versions().find("a0"));

        berth.ok("functions alias f a0 latest --provisioned 0");
        final Qualifier latest = versions().find("a0");
        assertEquals(List.of(Route.to(0), 0), List.of(latest.route(), latest.provisioned()));
    }

    private void assertFullAliasTablePublishesNothing() {
        admin.createFunction(FunctionSettings.defaults("default", "g"));
        for (int i = Qualifier.MAX_ALIASES; i < TABLE_SIZE; i++) {
            final String name = "h" + i / Qualifier.MAX_ALIASES;
            if (i % Qualifier.MAX_ALIASES == 0) {
                admin.createFunction(FunctionSettings.defaults("default", name));
            }
            final FunctionVersions read = admin.versions().read("default", name);
            assertTrue(admin.versions().setAlias(read, "a" + i, Route.to(0)).isDone());
        }

        berth.expect(1, "functions publish g --alias live");
        final FunctionVersions undone = admin.versions().read("default", "g");
        assertEquals(List.of(1, 2), List.of(undone.versions().size(), undone.nextVersion()));

        berth.ok("functions publish g");
        berth.expect(1, "functions publish g --alias live");
        assertEquals(2, admin.versions().read("default", "g").versions().size());
    }

    /** The cluster accepts the bounds of what the command accepts, so it refuses no later step. */
    private void assertRefusedPolicyChangesNothing() {
        final PolicyInfo before = admin.policy();
        berth.expect(2, "policy set --lease 20s --max-payload 1k --keep-log 1 --best-of 65");
        berth.expect(2, "policy set --lease 20s --max-payload 1k --snapshot-interval 59s");
        berth.expect(2, "policy set --lease 20s --max-payload 7MB");
        berth.expect(2, "policy set --lease 31s --max-payload 1k");
        assertEquals(before, admin.policy());

        berth.ok(
                "policy set --max-payload 0 --snapshot-log 1 --snapshot-interval 1m --keep-log 0 --best-of 1"
                        + " --high-load 0 --unreserved-floor 0 --scale-up 1 --scale-up-period 1ms --provision 1"
                        + " --provision-period 1ms --quantum 1 --standing-queue 1ms --suspect-after 1 --suspect-for 1ms");
        berth.ok(
                "policy set --lease 30s --max-payload 6MB --snapshot-log 1048576 --snapshot-interval 168h"
                        + " --keep-log 1048576 --best-of 64 --high-load 1000 --unreserved-floor 2147483647"
                        + " --scale-up 1000000 --scale-up-period 1h --provision 1000000 --provision-period 1h"
                        + " --quantum 1048576 --standing-queue 24h --suspect-after 255 --suspect-for 24h");
    }

    private FunctionVersions versions() {
        return admin.versions().read("default", "f");
    }

    private JsonNode send(
            final int status, final String method, final String path, final Object body) {
        final byte[] json = body == null ? new byte[0] : Json.bytes(body);
        return parse(Http.request(method, cluster.url(0) + path, json).expect(status));
    }

    private static String zip(final String result) {
        return Zip.of("app.py", "handler = lambda event, context: '" + result + "'\n").base64();
    }
}
