package io.berth.relay;

import static io.berth.testing.Texts.assertHas;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CompatibilityTest {
    private static final String ENVIRONMENT = Compatibility.settingsIn(System.getenv());

    @TempDir private Path directory;

    /** The start of a front end reports an invalid setting better than a refusal could. */
    @ParameterizedTest
    @ValueSource(strings = {"", "berth.tls=off", "berth.tls.ca=unused.crt", "berth.tls=maybe"})
    void shouldAdmitAFrontEndThatWouldBehaveTheSame(final String line) throws IOException {
        assertEquals("", obstacle(line, Compatibility.BUILD, ENVIRONMENT));
    }

    @ParameterizedTest
    @CsvSource({"berth.tls,required", "berth.response.ports,fixed"})
    void shouldNameTheSettingThatDiffers(final String key, final String value) throws IOException {
        assertEquals(
                "the worker was started with another value of " + key,
                obstacle(key + '=' + value, Compatibility.BUILD, ENVIRONMENT));
    }

    @Test
    void shouldRefuseAnotherBuildOrEnvironment() throws IOException {
        assertHas(obstacle("", "older", ENVIRONMENT), "another build");
        assertHas(obstacle("", Compatibility.BUILD, "{OTEL_SERVICE_NAME=other}"), "variables");
    }

    @ParameterizedTest
    @CsvSource({"PATH,/bin", "BERTH_RESTART,exit", "BERTH_WORKER_ZONE,1", "BERTH_JAVA_OPTS,-Xmx4g"})
    void shouldIgnoreAVariableThatCannotConfigureAFrontEnd(final String name, final String value) {
        assertEquals(
                Compatibility.settingsIn(Map.of()), Compatibility.settingsIn(Map.of(name, value)));
    }

    @ParameterizedTest
    @CsvSource({"BERTH_FRONT_DRAIN,1s", "OTEL_SERVICE_NAME,a", "BERTH_JAVA_OPTS,-Xmx4g -Da=b"})
    void shouldCompareAVariableThatCanConfigureAFrontEnd(final String name, final String value) {
        assertNotEquals(
                Compatibility.settingsIn(Map.of()), Compatibility.settingsIn(Map.of(name, value)));
    }

    private String obstacle(final String line, final String build, final String environment)
            throws IOException {
        return new Compatibility(Files.writeString(directory.resolve("worker"), ""))
                .obstacle(
                        Files.writeString(directory.resolve("front-end"), line), build, environment)
                .orElse("");
    }

    @ParameterizedTest
    @CsvSource({"berth.links,optional", "berth.links.except,10.0.0.7"})
    void shouldNameTheSettingOfLinksThatDiffers(final String key, final String value)
            throws IOException {

        final String same =
                "berth.tls=required\n"
                        + (key.equals("berth.links") ? "" : "berth.links=required\n");
        final Compatibility worker =
                new Compatibility(Files.writeString(directory.resolve("worker"), same));

        assertEquals(
                Optional.of("the worker was started with another value of " + key),
                worker.obstacle(
                        Files.writeString(directory.resolve("front-end"), same + key + '=' + value),
                        Compatibility.BUILD,
                        ENVIRONMENT));
    }
}
