package io.berth.templates.serverless;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.document.Dialect;
import io.berth.document.DocumentException;
import io.berth.document.Node;
import io.berth.document.Position;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Reads random services and {@code .env} files. The only fault that may result is one line that
 * names the file.
 */
class RandomServicesTest {
    private static final int ROUNDS = Integer.getInteger("berth.templates.rounds", 300);
    private static final long SEED = Long.getLong("berth.templates.seed", 34);
    private static final String SERVICE =
            """
            useDotenv: <true>
            params: <{default: {p: 1}}>
            plugins: <[serverless-offline]>
            package: {individually: <true>, patterns: <[a]>, exclude: [<b>]}
            layers: {l: {path: <l>, package: <{}>}}
            functions:
              g: <{handler: a.b}>
              f:
                handler: <a.b>
                timeout: <3>
                url: <true>
                environment: {A: <a>, <B>: b}
                destinations: {onFailure: <g>}
                events:
                  - http: {path: <a>, method: <get>, cors: <true>, authorizer: <g>}
                  - httpApi: <GET /b>
                  - schedule: <rate(1 day)>
                  - sqs: <!GetAtt Q.Arn>
            resources: {Resources: {Q: <{Type: 'AWS::SQS::Queue'}>}, Outputs: <{}>}
            """;
    private static final String VALUES =
            "~|''|-1|1e308|5e-324|.nan|0000-00-00|true|[]|{}|[[]]|[~]|{a: b}|\"\\0\"|\"a\\nb\"|!Ref X|'${ssm:a}'|'${self:}'|'${param:p}'|'${file(.)}'|'${env:LOOP}'";
    private static final String VARIABLES =
            "${|${self:|${env:|${file(|}|}|)|:|,|\"|''|\\|\\u12|service|.|1e9|LOOP| ";
    private static final String NUMBERS =
            "0|1|9|0x|0b|0o|_|.|e|e+|-|+|:5|99999999999|2024-13-45|T1:99:99|Z";

    private final Random random = new Random(SEED);
    private Project project;

    @BeforeEach
    void create(@TempDir final Path directory) {
        project = new Project(directory);
        project.environment.put("LOOP", "${env:LOOP}");
    }

    @Test
    void shouldReadOrRefuseAnyValueInAnyPlace() {
        final Pattern slot = Pattern.compile("<(.*?)>");
        int read = 0;
        for (int round = 0; round < ROUNDS; round++) {
            final String text =
                    slot.matcher(SERVICE)
                            .replaceAll(
                                    one ->
                                            random.nextInt(15) > 0
                                                    ? "$1"
                                                    : Matcher.quoteReplacement(
                                                            random.nextInt(4) > 0
                                                                    ? some(VALUES, 1)
                                                                    : "'"
                                                                            + some(VARIABLES, 8)
                                                                            + "'"));
            read += isAccepted(text, () -> project.read("", text)) ? 1 : 0;
        }
        assertTrue(read > ROUNDS / 10 && read < ROUNDS, read + " were read");
    }

    @Test
    void shouldNotChangeAScalarThatIsReadASecondTime() {
        final Position position = new Position(Path.of("t.yml"), 1);
        for (int round = 0; round < 10 * ROUNDS; round++) {
            final String text = some(NUMBERS, 5);
            for (final Dialect dialect : Dialect.values()) {
                final Node once = dialect.read(position, text);
                assertEquals(
                        once.toString(),
                        dialect.read(position, once.text()).toString(),
                        "seed " + SEED + ": " + text);
            }
        }
    }

    @Test
    void shouldKeepAQuotedSecretWhateverFollowsIt() {
        int read = 0;
        for (int round = 0; round < ROUNDS; round++) {
            final String secret = some("a|$|${A}|#| |\"|`|\\n|=|é|\n", 12);
            final String text =
                    "SECRET='"
                            + secret.replace("$", "\\$")
                            + "'\n"
                            + some(
                                    "\nA=|\nB:|export |$A|${B:-|}|$|\\|'|\"|`|#| |\n|\r|\u2028|x",
                                    30);
            final Map<String, String> environment = new HashMap<>();
            if (isAccepted(
                    text,
                    () -> DotEnv.load(project.write(".env", text), environment, new Findings()))) {
                assertEquals(secret, environment.get("SECRET"), "seed " + SEED + ": " + text);
                read++;
            }
        }
        assertTrue(read > ROUNDS / 2, read + " were read");
    }

    @Test
    void shouldRefuseAnEnvFileWithAZeroByte() {
        final String text = "SECRET='a'\n\0";
        assertFalse(
                isAccepted(
                        text,
                        () ->
                                DotEnv.load(
                                        project.write(".env", text),
                                        new HashMap<>(),
                                        new Findings())));
    }

    private String some(final String choices, final int most) {
        final String[] pieces = choices.split("\\|");
        return random.ints(1 + random.nextInt(most), 0, pieces.length)
                .mapToObj(i -> pieces[i])
                .collect(Collectors.joining());
    }

    private static boolean isAccepted(final String text, final Runnable reading) {
        try {
            reading.run();
            return true;
        } catch (final DocumentException ex) {
            assertTrue(ex.getMessage().matches("/.+: .+"), "seed " + SEED + ": " + ex.getMessage());
            return false;
        } catch (final RuntimeException ex) {
            throw new AssertionError("seed " + SEED + ": " + text, ex);
        }
    }
}
