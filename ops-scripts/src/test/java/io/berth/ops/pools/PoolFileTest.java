package io.berth.ops.pools;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.document.DocumentException;
import io.berth.routes.HttpRoute;
import io.berth.routes.PayloadFormat;
import io.berth.routes.Pool;
import io.berth.wire.PoolSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PoolFileTest {
    private static final String DIGEST = "sha256:" + "ab".repeat(32);
    private static final String FILE =
            """
        pool: llm
        protocol: openai
        servers:
          - {url: "http://gpu:8000", slots: 8, models: [alpha, 1.10], weight: 2}
          - url: 10.0.0.2:8000
            models: alpha
        health: /health
        queue: {timeout: 2m}
        teams:
          chat: {keys: [%s], priority: high, limit: 4}
        """
                    .formatted(DIGEST);

    @TempDir private Path directory;

    private PoolFile fileOf(final String text) throws IOException {
        return new PoolFile(Files.writeString(directory.resolve("llm.yaml"), text));
    }

    private PoolSpec read(final String text) throws IOException {
        return fileOf(text).spec();
    }

    @Test
    void shouldReadAFileWithTheDefaultsOfItsProtocol() throws IOException {
        final PoolSpec pool = read(FILE);

        assertEquals(
                List.of(
                        new PoolSettings.Server(
                                "http://gpu:8000",
                                "/health cancel queue-timeout=120000",
                                8,
                                2,
                                "1.10 alpha",
                                true),
                        new PoolSettings.Server(
                                "http://10.0.0.2:8000",
                                "/health cancel queue-timeout=120000",
                                1,
                                1,
                                "alpha",
                                false)),
                pool.balanced().servers());
        assertEquals(List.of(new PoolSettings.Team("chat", 4, 1, 0)), pool.balanced().teams());
        assertEquals(
                new Pool(
                        true,
                        List.of("1.10", "alpha"),
                        Map.of("chat", List.of("ab".repeat(32))),
                        "team",
                        true,
                        500),
                pool.front());
        assertEquals(
                Map.of("llm", List.of(new HttpRoute("ANY", "$default", "llm", PayloadFormat.HTTP))),
                pool.routes());
    }

    @Test
    void shouldReadAPastedFileAsTheCleanOne() throws IOException {
        assertEquals(read(FILE), read("```yaml\n" + FILE + "```\n"));
        assertEquals(read(FILE), read(FILE.replace(' ', '\u00A0')));
        assertEquals(
                read(FILE), read(FILE.replace("pool: llm", "pool\uFF1A\u3000\uFF4C\uFF4C\uFF4D")));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
        teams: {chat: {}} | teams: {}
        routes: [{route: $default, auth: iam}] | routes: [$default]
        """)
    void shouldOpenAPoolOnlyIfTheFileSaysSo(final String closed, final String open)
            throws IOException {
        final String bare = "pool: llm\nservers: []\n";
        final PoolSpec before = read(bare + closed);

        final String message =
                assertThrows(DocumentException.class, () -> fileOf(bare).checkAgainst(before))
                        .getMessage();
        assertTrue(message.contains("write '" + open + "'"), message);
        fileOf(bare + open).checkAgainst(before);
        assertEquals(read(bare), read(bare + open));
    }

    @Test
    void shouldReadItsOwnExportAsTheSamePool() throws IOException {
        final PoolSpec pool =
                read(
                        FILE
                                + """
            hosts: llm.example.com
            limit: 9
            timeouts: {first-byte: 90s, idle: 1500ms}
            sticky: {by: cookie.id, wait: 0}
            routes:
              - POST /v1/{proxy+}
              - {route: GET /a, site: other, authorizer: auth, authorizer-type: simple, authorizer-cache: 5m, cors-origin: ["https://a.example"], cors-credentials: true}
              - {route: GET /b, jwt-issuer: "https://login.example", jwt-audience: [a, b]}
            """);
        final PoolSpec again = read(new PoolText(pool).file());

        assertEquals(pool, again);
        assertEquals(List.of(), PoolDifference.between(pool, again));
    }

    @Test
    void shouldNameEachDifference() throws IOException {
        final PoolSpec changed =
                read(
                        FILE.replace("slots: 8", "slots: 4")
                                .replace("10.0.0.2", "10.0.0.3")
                                .replace(", limit: 4", ""));

        assertEquals(
                List.of(
                        "~ server http://gpu:8000: slots from 8 to 4",
                        "+ server http://10.0.0.3:8000 {slots: 1, models: [alpha], health: {path: /health}, timeouts: {queue: 2m}}",
                        "~ team chat: limit from 4 to the default",
                        "- server http://10.0.0.2:8000"),
                PoolDifference.between(read(FILE), changed));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '^',
            textBlock =
                    """
        weight: 2 | wieght: 2 | 4: 'wieght' is not a setting here: write weight
        slots: 8 | slots: 0 | 4: slots must be 1 to 10000, not '0'
        10.0.0.2:8000 | GPU:8000/ | 5: http://gpu:8000 is in line 4 already
        10.0.0.2:8000 | 10.0.0.2:8000/v1/ | 5: leave /v1 out of the URL
        models: alpha | slots: 2 | 5: this server must list its models
        models: alpha | models: alpha beta | 6: a model's name has no spaces
        protocol: openai | protocol: http | 4: models need 'protocol: openai'
        timeout: 2m | timeout: 120 | 8: timeout must be a duration with its unit
        priority: high | priority: 0 | 10: priority must be one of high, normal, low
        chat: { | # { | 9: teams must be a map
        health: /health | site: llm.example.com | 7: a site is the first label
        health: /health | routes: [{route: GET /a, authorizer: }] | 7: authorizer has no value
        health: /health | routes: [{route: GET /a, jwt-audience: a}] | 7: jwt-audience and jwt-scope need jwt-issuer
        health: /health | routes: [GET /a, get /a] | 7: the route in line 7 takes the same requests
        pool: llm | pool: org/Llama:q4 | 1: pool must be NAME or TENANT/NAME
        """)
    void shouldNameTheLineOfAFault(final String right, final String wrong, final String error) {
        final String message =
                assertThrows(DocumentException.class, () -> read(FILE.replace(right, wrong)))
                        .getMessage();

        assertTrue(message.contains("llm.yaml:" + error), message);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"chat: {keys: [%s]}", "chat: {keys: %s}", "chat: %s", "chat: {%s}", "%s"})
    void shouldRefuseAKeyInClearTextWithoutRepeatingIt(final String team) {
        final String key = "bk-0123456789abcdef0123456789abcdef";
        final String message =
                assertThrows(
                                DocumentException.class,
                                () -> read(FILE.replaceFirst("chat: .*", team.formatted(key))))
                        .getMessage();

        assertFalse(message.contains(key), message);
    }
}
