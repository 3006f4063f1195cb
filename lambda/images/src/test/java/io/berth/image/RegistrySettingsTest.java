package io.berth.image;

import static io.berth.image.SampleImage.assertRefused;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.config.ConfigurationException;
import io.berth.config.ProcessProperties;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Names, rules and logins. Nothing here opens a connection. */
class RegistrySettingsTest {
    private final List<String> helperFailures = new ArrayList<>();
    @TempDir private Path dir;

    private static RegistrySettings read(final String key, final String value) {
        final Properties file = new Properties();
        file.setProperty(key, value);
        return RegistrySettings.read(new ProcessProperties(file, Map.of(), new Properties()));
    }

    @ParameterizedTest
    @CsvSource({
        "python, docker.io/library/python, latest",
        "ann/app:1.0, docker.io/ann/app, 1.0",
        "index.docker.io/python:3, docker.io/library/python, 3",
        "docker://R.test:443/a__b/c--d:V_1, r.test/a__b/c--d, V_1",
        "localhost/app, localhost/app, latest",
        "[::1]:5000/app, [::1]:5000/app, latest"
    })
    void shouldReadNamesAsDockerDoes(final String text, final String name, final String version) {
        final ImageReference image = ImageReference.parse(text);
        assertEquals(List.of(name, version), List.of(image.name(), image.version()));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "r.test/App",
                "r.test/a/../b",
                "r.test/a%2fb",
                "r.test//a",
                "ann@r.test/a",
                "r.test:99999/a",
                "r.test:0443/a",
                "https://r.test/a",
                "a@sha256:12",
                "a:.."
            })
    void shouldRefuseOtherNames(final String text) {
        assertRefused("not the name of an image", () -> ImageReference.parse(text));
    }

    @ParameterizedTest
    @CsvSource({
        "acme, r.test/acme/app, true",
        "audit, r.test/acme, true",
        "other, r.test/acme/app, false",
        "other, R.TEST:443/acme/app, false",
        "other, r.test/acme2, true",
        "other, r.test/acme/open/app, true",
        "acme, r.test.test/app, false",
        "acme, r.test:5000/app, false",
        "acme, python, true",
        "acme, ann/python, false"
    })
    void shouldLetTheLongestPrefixDecide(
            final String tenant, final String image, final boolean isAllowed) {
        final RegistrySettings settings =
                read(
                        RegistrySettings.REGISTRIES,
                        "https://r.test/, acme = r.test/acme audit=r.test/acme/,r.test/acme/open, docker.io/library");
        assertEquals(isAllowed, settings.ruleFor(tenant, ImageReference.parse(image)).isPresent());
    }

    @ParameterizedTest
    @CsvSource({
        "registries, *",
        "registries, r.test/a/*",
        "registries, r.test/a:1",
        "registries, =r.test",
        "registries, http://r.test",
        "origins, http://r.test",
        "origins, *.test",
        "origins, *.0.0.1",
        "origins, a*.r.test",
        "origins, http://*.r.test",
        "ca, missing.pem",
        "logins, missing.json"
    })
    void shouldNameAnInvalidSetting(final String key, final String value) {
        final String message =
                assertThrows(
                                ConfigurationException.class,
                                () -> read("berth.front.image." + key, value))
                        .getMessage();
        assertTrue(message.contains(key) && message.contains(value), message);
    }

    @ParameterizedTest
    @CsvSource({
        "https://a.blob.test, true",
        "https://a.b.blob.test, true",
        "https://blob.test, false",
        "https://ablob.test, false",
        "https://a.blob.test.other.test, false",
        "https://a.blob.test:8443, false",
        "https://a.cdn.test:8443, true",
        "https://r.test, true",
        "https://a.r.test, false"
    })
    void shouldAllowTheSubdomainsOfAWildcard(final String origin, final boolean isAllowed) {
        assertEquals(
                isAllowed,
                read(RegistrySettings.ORIGINS, "*.Blob.test, https://*.cdn.test:8443/, r.test")
                        .allows(origin));
    }

    @ParameterizedTest
    @CsvSource({"the session has expired, true", "credentials not found in native keychain, false"})
    void shouldReportWhyACredentialHelperHasFailed(final String said, final boolean isReported)
            throws IOException {
        Files.writeString(
                        dir.resolve("docker-credential-mock"),
                        "#!/bin/sh\necho " + said + "; exit 1")
                .toFile()
                .setExecutable(true);

        assertEquals("none", login("{'credsStore': 'mock'}", "r.test/app"));
        assertEquals(
                isReported
                        ? List.of("docker-credential-mock has failed with exit code 1: " + said)
                        : List.of(),
                helperFailures);
    }

    private String login(final String json, final String image) throws IOException {
        final Path file =
                Files.writeString(
                        dir.resolve("config.json"), "\uFEFF" + json.replace('\'', '"') + "\r\n");
        return RegistryLogin.find(
                        List.of(file),
                        ImageReference.parse(image),
                        Map.of("PATH", dir.toString()),
                        helperFailures::add)
                .map(login -> login.user() + " " + login.secret())
                .orElse("none");
    }

    @Test
    void shouldFindTheMostSpecificLogin() throws IOException {
        final String json =
                "{'auths': {'https://index.docker.io/v1/': {'auth': 'YTpiOmMK'}, 'r.test/team': {'auth': 'dDox'}, 'r.test': {'auth': 'cjoy'}}}";
        assertEquals("a b:c", login(json, "python"));
        assertEquals("t 1", login(json, "r.test/team/app"));
        assertEquals("r 2", login(json, "r.test/teams"));
        assertEquals("none", login(json, "r.test:5000/team"));
    }

    @Test
    void shouldAskACredentialHelper() throws IOException {
        Files.writeString(
                        dir.resolve("docker-credential-mock"),
                        """
                #!/bin/sh
                read -r host
                [ "$1 $host" = "get r.test" ] && echo '{"Username": "ann", "Secret": "kept"}'
                """)
                .toFile()
                .setExecutable(true);
        assertEquals(
                "ann kept",
                login("{'credsStore': 'gone', 'credHelpers': {'r.test': 'mock'}}", "r.test/app"));
        assertEquals("none", login("{'credsStore': 'mock'}", "s.test/app"));
    }

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '`',
            value = {
                "{'auths': hunter2}, not a JSON object",
                "{'auths': {'r.test': {'auth': 'hunter2'}}}, Base64",
                "{'credsStore': 'gone'}, docker-credential-gone is not on the PATH"
            })
    void shouldExplainABadLoginWithoutQuotingIt(final String json, final String part) {
        final String message =
                assertThrows(IOException.class, () -> login(json, "r.test/app")).getMessage();
        assertTrue(message.contains(part) && !message.contains("hunter2"), message);
    }
}
