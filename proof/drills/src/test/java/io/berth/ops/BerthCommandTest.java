package io.berth.ops;

import static io.berth.testing.Berth.BERTH;
import static io.berth.testing.Texts.assertHas;
import static io.berth.testing.Texts.assertLacks;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.testing.Output;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class BerthCommandTest {
    private static final CommandLine ROOT = BerthCommand.commandLine(System.out, System.err);

    @TempDir private Path directory;

    static List<List<String>> everyCommand() {
        final List<List<String>> commands = new ArrayList<>();
        collect(ROOT, List.of(), commands);
        return commands;
    }

    private static void collect(
            final CommandLine command, final List<String> path, final List<List<String>> commands) {
        commands.add(path);
        command.getSubcommands()
                .forEach(
                        (name, subcommand) -> {
                            if (!"help".equals(name)) {
                                final List<String> longer = new ArrayList<>(path);
                                longer.add(name);
                                collect(subcommand, longer, commands);
                            }
                        });
    }

    @Tag("long")
    @Tag("concurrent")
    @ParameterizedTest
    @MethodSource("everyCommand")
    void shouldHelpWithEveryCommandAndOption(final List<String> path) {
        final String help = BERTH.ok("", path, "--help");
        assertTrue(help.startsWith(("Usage: berth " + String.join(" ", path)).strip()), help);
        assertLacks(help, "${");
        CommandLine command = ROOT;
        for (final String name : path) {
            command = command.getSubcommands().get(name);
        }
        final String[] description = command.getCommandSpec().usageMessage().description();
        assertTrue(description.length > 0, "no description");
        assertTrue(
                description[0].endsWith("."),
                "lists show the first line alone, so it is a sentence: " + description[0]);
        assertWholeSentences(description);
        command.getCommandSpec()
                .options()
                .forEach(
                        option -> {
                            assertTrue(option.description().length > 0, option.longestName());
                            assertWholeSentences(option.description());
                        });
    }

    /** Lines are broken where they are printed: one that is broken here has two breaks there. */
    private static void assertWholeSentences(final String... lines) {
        for (int i = 0; i < lines.length - 1; i++) {
            assertTrue(lines[i].matches(".*[.:!?]\\)?|  .*"), lines[i]);
        }
    }

    @Test
    void shouldHelpWithACommandWithinAnother() {
        assertEquals(BERTH.ok("cluster start --help"), BERTH.ok("help cluster start"));
        final String err = BERTH.run("help cluster begin").exits(2).err();
        assertTrue(err.startsWith("berth: unknown command 'begin'"), err);
        BERTH.run("help cluster start now").exits(2).has("'now'");
    }

    @Test
    void shouldNameWhatHasNoEffectInAConfiguration() throws IOException {
        final Path file = directory.resolve("n.properties");
        Files.writeString(directory.resolve("keys"), "");
        Files.writeString(
                file,
                """
                \uFEFFberth.file.sync.level=1 # data
                file.sync.levle=2
                berth.node.id=0
                berth.node.dir=%1$s/node
                berth.keys.file=%1$s/keys
                berth.cluster.members=0,a:1,a:2,a:3,a:4,a:5
                """
                        .formatted(directory));

        final String said = BERTH.run("doctor --config", file).out();
        assertHas(
                said,
                file
                        + ": warning: file, line 2: 'file.sync.levle' is not a known setting and has"
                        + " no effect: did you mean berth.file.sync.level?",
                "berth.file.sync.level=1,");
    }

    @Test
    void shouldListItsCommands() {
        final String help = BERTH.ok("--help");
        for (final String command :
                List.of("demo", "cluster", "functions", "workers", "invoke", "soak", "simulate")) {
            assertTrue(help.contains("\n  " + command), command + " in\n" + help);
        }
    }

    @Test
    void shouldSayItsVersion() {
        assertTrue(BERTH.ok("--version").startsWith("berth "));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "soak",
                "soak --rate x --duration 3",
                "soak --rate 10",
                "simulate",
                "simulate traces --workers many",
                "simulate traces --start-up fast",
                "cluster start --nodes three",
                "cluster start --no-such-option",
                "nothing",
                "invoke",
                "invoke f --deadline 5",
                "invoke f --payload a --payload-file b",
                "functions create",
                "functions create f --timeout 1day",
                "demo --factor fast",
                "workers drain",
                "workers drain w --deadline soon",
                "workers drain w --deadline 0",
                "zones evacuate east",
                "tenants set",
                "tenants set t --weight heavy",
                "policy set --best-of many",
                "policy set --standing-queue 5",
                "invocations describe",
                "functions create f --provisioned x"
            })
    void shouldAnswerAWrongCommandLineWithOneLineAndAHint(final String args) {
        final Output output = BERTH.run(args).exits(2);
        final List<String> lines = output.err().lines().toList();
        assertEquals(2, lines.size(), lines.toString());
        assertTrue(lines.get(0).startsWith("berth: "), lines.get(0));
        assertTrue(lines.get(1).matches("Try 'berth.* --help'\\."), lines.get(1));
        assertEquals("", output.out());
    }

    @Test
    void shouldSayInOneLineThatADirectoryHoldsNoCluster() {
        for (final String command :
                List.of(
                        "cluster status",
                        "cluster stop",
                        "cluster snapshot",
                        "functions list",
                        "layers list",
                        "layers describe l",
                        "layers delete l:1",
                        "workers list",
                        "workers drain w",
                        "workers undrain w",
                        "zones evacuate 1",
                        "zones restore 1",
                        "tenants list",
                        "tenants set t --weight 2",
                        "policy show",
                        "policy set --best-of 3",
                        "invocations list",
                        "invocations describe 1",
                        "invocations cancel 1",
                        "invoke f",
                        "soak --rate 1 --duration 1")) {
            assertLine(
                    "berth: no local cluster in " + directory + " (no cluster.properties there)",
                    command,
                    "--dir",
                    directory);
        }
    }

    @Test
    void shouldSayInOneLineWhatIsOutOfRange() {
        assertLine("berth: nodes must be 1, 3, 5 or 7, not 4", "cluster start --nodes 4 --dir d");
        assertLine("berth: --priority is 0, 1 or 2, not 3", "invoke f --priority 3");
        assertLine("berth: --rate is 0.001 to 1000000", "soak --rate 0 --duration 1");
        assertLine("berth: --memory must be at least 1", "functions create f --memory 0");
        assertLine(
                "berth: --handler must have the form path/of.jar#class.Name",
                "functions create f --handler x");
        assertLine(
                "berth: --ingress: ingress endpoint must be <host>:<port>, not 'x'",
                "functions list --ingress x");
        assertLine("berth: the factor is below 1", "demo --factor 0");
        assertLine(
                "berth: the slice ends at minute 1450, but the trace ends at minute 1440",
                "demo --from 1430");
        assertLine(
                "berth: "
                        + directory
                        + ": found no file with invocations in the name and the extension .csv or .csv.gz; expected exactly one",
                "demo --trace",
                directory);
    }

    @Test
    void shouldSayInOneLineWhichLimitOrPolicyIsOutOfRange() {
        assertLine("berth: --best-of is 1 to 64", "policy set --best-of 65");
        assertLine("berth: --high-load is 0 to 1000", "policy set --high-load 1001");
        assertLine(
                "berth: --keep-alive is one of fixed, histogram, greedy-dual, not 'lru'",
                "policy set --keep-alive lru");
        assertLine("berth: --scale-up-period is 1ms to 1h", "policy set --scale-up-period 2h");
        assertLine("berth: nothing to set: give an option", "policy set");
        assertLine("berth: --weight is 1 to 10000", "tenants set t --weight 0");
        assertLine(
                "berth: nothing to set: give --concurrency, --weight, --max-queued or a quota, or --isolation",
                "tenants set t");
        assertLine("berth: --isolation must be microvm or any", "tenants set t --isolation=vm");
        assertLine("berth: ZONE is 0 to 63", "zones evacuate 64");
        assertLine(
                "berth: ID: 'x' is not an invocation id (a whole number)", "invocations cancel x");
        assertLine(
                "berth: --label: at most 16 labels of 1 to 32 characters a-z 0-9 . _ = / -,"
                        + " separated by commas, together at most 400",
                "functions create f --label GPU");
        assertLine(
                "berth: labels for worker 5, but there are 1",
                "cluster start --workers 1 --worker-label 5=gpu --dir d");
        assertLine(
                "berth: --worker-label: 'gpu' is not of the form 0=label",
                "cluster start --worker-label gpu");
    }

    @Test
    void shouldLeadLoadAndRecoveryAwayFromTheWrongCell() {
        final String load =
                "berth: a command that generates load does not accept --cell: use --ingress";
        assertLine(load, "soak --rate 1 --duration 1 --cell prod");
        assertLine(load, "replay", directory, "--cell", "prod");
        assertLine(
                "berth: for the cluster 0=a:1 (--ingress) this must be done on each host: stop all nodes,"
                        + " then run the command on a node's host with --config /etc/berth/node.properties",
                "cluster restore --from b --ingress a:1");
    }

    @Test
    void shouldSayEarlyThatAReportCannotBeWritten() throws IOException {
        final Path file = Files.createFile(directory.resolve("file"));

        assertLine(
                "berth: cannot write "
                        + file.resolve("x.json")
                        + ": its directory is missing or not writable",
                "demo --json",
                file.resolve("x.json"));
        assertLine(
                "berth: cannot write " + directory + ": it is a directory",
                "demo --json",
                directory);
    }

    @Test
    void shouldNameAPayloadFileThatCannotBeRead() {
        assertLine(
                "berth: cannot read " + directory.resolve("none") + ": no such file or directory",
                "invoke f --payload-file",
                directory.resolve("none"));
    }

    private static void assertLine(
            final String expected, final String words, final Object... arguments) {
        BERTH.run(words, arguments).failsWith(2, expected);
    }
}
