package io.berth.system;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.client.AdminClient;
import io.berth.client.FunctionInfo;
import io.berth.client.FunctionSettings;
import io.berth.client.FunctionVersions;
import io.berth.front.http.Json;
import io.berth.ops.BerthCommand;
import io.berth.ops.cluster.LocalClusterContext;
import io.berth.schemas.protocol.BookingMode;
import io.berth.system.lambda.LambdaCell;
import io.berth.wire.Qualifier;
import io.berth.wire.Route;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Changes with several parts, and lists, on today's nodes and on those of release 0.2. */
@Tag("long")
@Timeout(180)
class FunctionChangesTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final String FUNCTIONS = "/2015-03-31/functions";
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private LambdaCell cell;
    private AdminClient admin;

    @ParameterizedTest(name = "released nodes: {0}")
    @ValueSource(booleans = {false, true})
    void shouldApplyAllPartsOfAChangeOrNone(final boolean isReleased) throws Exception {
        final LocalClusterContext context =
                new LocalClusterContext().nodes(1).workers(0).frontEnds(1);
        try (LambdaCell started =
                        new LambdaCell(
                                isReleased
                                        ? Released.afterFirst().get(0).runNodes(context)
                                        : context);
                AdminClient client = AdminClient.connect(started.cluster().ingress(), LIMIT)) {
            cell = started;
            admin = client;
            assertEquals(isReleased, admin.featureLevel() == 2);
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
        }
    }

    private void assertCommandSetsAllParts() {
        berth(0, "functions set f --memory 256 --per-sandbox 4 --bookings off --reserved 2");

        final FunctionInfo function = admin.describeFunction("default", "f");
        assertEquals(
                List.of(256, 4, BookingMode.OFF),
                List.of(
                        function.settings().memoryMb(),
                        function.perSandbox(),
                        function.bookings().mode()));
    }

    private void assertRefusedAliasCommandsChangeNothing() {
        berth(1, "functions alias f live 1 --provisioned 3");
        assertNull(versions().find("live"));

        for (int i = 0; i < Qualifier.MAX_ALIASES; i++) {
            assertTrue(admin.versions().setAlias(versions(), "a" + i, Route.to(1)).isDone());
        }
        berth(1, "functions publish f --alias live");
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

    private FunctionVersions versions() {
        return admin.versions().read("default", "f");
    }

    private void berth(final int exitCode, final String line) {
        final ByteArrayOutputStream said = new ByteArrayOutputStream();
        final PrintStream out = new PrintStream(said, true, UTF_8);
        final String[] words = (line + " --ingress " + cell.cluster().ingress()).split(" ");
        assertEquals(exitCode, BerthCommand.execute(out, out, words), said::toString);
    }

    private JsonNode send(
            final int status, final String method, final String path, final Object body)
            throws Exception {
        final HttpResponse<String> response =
                HTTP.send(
                        HttpRequest.newBuilder(URI.create(cell.url(0) + path))
                                .timeout(LIMIT)
                                .method(
                                        method,
                                        HttpRequest.BodyPublishers.ofByteArray(
                                                body == null ? new byte[0] : Json.bytes(body)))
                                .build(),
                        HttpResponse.BodyHandlers.ofString());
        assertEquals(status, response.statusCode(), response.body());
        return Json.MAPPER.readTree(response.body());
    }

    private static String zip(final String result) throws IOException {
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ZipOutputStream zip = new ZipOutputStream(bytes)) {
            final ZipEntry entry = new ZipEntry("app.py");
            entry.setTime(0);
            zip.putNextEntry(entry);
            zip.write(("handler = lambda event, context: '" + result + "'\n").getBytes(UTF_8));
        }
        return Base64.getEncoder().encodeToString(bytes.toByteArray());
    }
}
