package io.berth.ops.command;

import static io.berth.testing.Berth.BERTH;
import static io.berth.testing.Texts.assertHas;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.front.FrontEndSettings;
import io.berth.front.access.AccessKey;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FrontEndCommandTest {
    @TempDir private Path directory;

    private Path file() {
        return directory.resolve("front-end.properties");
    }

    private String frontEnd(final int exitCode, final String words) {
        return BERTH.run("front-end " + words, "--config", file()).exits(exitCode).text();
    }

    @Test
    void shouldSetUpAHostThatLetsNobodyInUntilItHasAKey() {
        final String init =
                "init --nodes 127.0.0.1 --http 9123 --data " + directory.resolve("data");
        assertTrue(frontEnd(0, init).contains("--role owner"));
        assertTrue(frontEnd(2, "link shop").contains("tenant shop has no access key"));

        final String environment = frontEnd(0, "add-key shop");
        frontEnd(0, init);
        final AccessKey key = FrontEndSettings.load(file(), line -> {}).accessKeys().all().get(0);
        assertEquals("shop", key.tenant());
        assertHas(environment, "AWS_SECRET_ACCESS_KEY=" + key.secret());
        assertTrue(
                frontEnd(0, "link shop").startsWith("http://127.0.0.1:9123/#ticket=" + key.id()));
    }

    @Test
    void shouldLetACallRunForTheLongestTimeoutOfAFunction() {
        frontEnd(0, "init --nodes 127.0.0.1 --http 9123 --data " + directory.resolve("data"));

        assertEquals(
                TimeUnit.HOURS.toNanos(24),
                FrontEndSettings.load(file(), line -> {}).calls().deadlineNs());
    }

    @ParameterizedTest
    @CsvSource({
        "berth.http.address=0.0.0.0:9000, a loopback address",
        "berth.http.address=:9000, a loopback address",
        "berth.front.acces.keys=keys, did you mean berth.front.access.keys",
        "berth.front.access.keys=nowhere, no such file",
        "berth.front.key=nowhere, berth.front.key",
        "berth.client.pipelining=never, off or on",
        "berth.front.at.limit=queue, refuse or wait"
    })
    void shouldSayWhatIsWrongWithItsSettings(final String line, final String complaint)
            throws IOException {
        Files.writeString(file(), "berth.cluster.ingress=127.0.0.1:20110\n" + line);
        assertHas(frontEnd(2, "link"), complaint);
    }

    @Test
    void shouldRefuseAPortThatIsTakenAndLeaveNoClusterBehind() throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            BERTH.run("cluster start --http", taken.getLocalPort(), "--dir", directory)
                    .exits(2)
                    .has("is in use");
            assertEquals(List.of(), List.of(directory.toFile().list()));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "--trace-endpoint on, such as http://127.0.0.1:4318",
        "--trace-sample 5, 0% to 100%",
        "--jwt-issuer login.example, URLs such as https://login.example.com"
    })
    void shouldRefuseAnInvalidOptionBeforeItMakesACluster(final String option, final String hint) {
        BERTH.run("cluster start " + option, "--dir", directory).exits(2).has(hint);
        assertEquals(List.of(), List.of(directory.toFile().list()));
    }

    @Test
    void shouldAddRestrictedKeysAndMakeNoLinkFromAnInvokeOnlyKey() {
        frontEnd(0, "init --nodes 127.0.0.1 --http 9123 --data " + directory.resolve("data"));
        assertTrue(frontEnd(2, "add-key --expires 2020-01-31").contains("not in the future"));
        assertTrue(frontEnd(2, "add-key --expires soon").contains("such as 12h or 90d"));
        frontEnd(0, "add-key --invoke-only --expires 2999-01-31");
        assertTrue(frontEnd(2, "link").contains("has no access key"));
        frontEnd(0, "add-key --expires 90d");

        final List<AccessKey> keys = FrontEndSettings.load(file(), line -> {}).accessKeys().all();
        assertEquals(List.of(true, false), keys.stream().map(AccessKey::isInvokeOnly).toList());
        assertEquals(Instant.parse("2999-01-31T00:00:00Z"), keys.get(0).expires());
        assertEquals(89, Duration.between(Instant.now(), keys.get(1).expires()).toDays());
        assertTrue(frontEnd(0, "link").contains(keys.get(1).id()));
    }
}
