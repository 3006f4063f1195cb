package io.berth.ops;

import static io.berth.testing.Berth.BERTH;
import static io.berth.testing.Texts.assertHas;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.berth.ops.install.MemberSettings;
import io.berth.testing.Output;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What all commands share: JSON output, help, completion and usage errors. */
class CommandLineTest {
    private static final ObjectMapper JSON =
            new ObjectMapper().enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

    @TempDir private Path directory;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "keys make DIR/key --json",
                "keys make --json - DIR/key",
                "keys make DIR/key --json=-"
            })
    void shouldPrintOnlyJson(final String line) throws IOException {
        final String out = run(line).ok();

        assertTrue(JSON.readTree(out).get("made").asBoolean());
        assertFalse(Files.exists(Path.of("-")));
    }

    @Test
    void shouldTakeAJsonFileBeforeAPositionalArgument() throws IOException {
        final String out = run("keys make --json DIR/report DIR/key").ok();

        final String key =
                JSON.readTree(directory.resolve("report").toFile()).get("publicKey").asText();
        assertEquals(key, out.strip());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "workers drain --json w --dir DIR | no local cluster",
                "workers drain --json w.json --dir DIR | Missing required parameter",
                "tenants set t --memory-quota 256 MB --dir DIR | no local cluster",
                "tenants set t --memory-quota 1TB | '1TB' is not a size",
                "functions deploy md | unknown command 'deploy'; to deploy code, use 'berth run'",
                "status | did you mean 'berth cluster status' or 'berth backups status'?",
                "keys expire ann 3M --dir DIR | '3M' is ambiguous",
                "backups enable /var/tmp/b --ingress 127.0.0.1:9 | or add --allow-temporary",
                "functons list | did you mean 'berth functions'?",
                "cluster stat | unknown command 'stat'; did you mean 'berth cluster st"
            })
    void shouldUnderstandOrExplainACommandLine(final String line, final String message) {
        assertHas(run(line).exits(2).err(), message);
    }

    @Test
    void shouldNameAnUnknownCommandEvenWithHelp() {
        String err = run("functions deploy --help").exits(0).err();
        assertTrue(err.startsWith("berth: unknown command 'deploy'; to deploy code"), err);
        err = run("cluster stat -h").exits(0).err();
        assertTrue(err.startsWith("berth: unknown command 'stat'"), err);
        assertEquals("", run("cluster status --help").exits(0).err());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "deploy",
                "run hello.py",
                "events list --json",
                "functions rollout f live 2",
                "functions create f --code .",
                "functions set f --env=A=1",
                "invoke f --async",
                "cluster start --dir DIR/c --registry r",
                "cluster start --dir DIR/c --event-members 1",
                "worker build-guest",
                "worker join w --nodes 127.0.0.1 --isolation runc --config DIR/w --data DIR"
            })
    void shouldNameThePackageThatHasThePlatform(final String line) {
        run(line).failsInOneLine(2, "install the package 'berth'");
    }

    @Test
    void shouldSetUpANodeWithoutAnEventStoreMember() {
        run("node init --open --nodes 127.0.0.1 --config DIR/node.properties --data DIR/data").ok();

        assertFalse(Files.exists(MemberSettings.fileFor(directory.resolve("node.properties"))));
    }

    @Test
    void shouldShowEveryCommandInAGroup() {
        final String out = run("--help").ok();

        for (final String name :
                BerthCommand.commandLine(System.out, System.err).getSubcommands().keySet()) {
            assertTrue(out.contains("\n  " + name + " "), name);
        }
    }

    @Test
    void shouldListOptionsByImportanceAndThenExamples() {
        final String out = run("tenants set --help").ok();

        final List<Integer> places =
                List.of(
                                "--concurrency=",
                                "--code-quota=",
                                "--dir=",
                                "--json[",
                                "--help",
                                "Examples:")
                        .stream()
                        .map(out::indexOf)
                        .toList();
        assertEquals(places.stream().filter(place -> place > 0).sorted().toList(), places, out);
    }

    @Test
    void shouldCompleteTheOptionsOfNestedCommands() {
        assertHas(run("completion").ok(), "--worker-memory");
    }

    private Output run(final String line) {
        return BERTH.run(line.replace("DIR", directory.toString()));
    }
}
