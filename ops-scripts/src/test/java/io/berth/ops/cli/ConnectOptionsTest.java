package io.berth.ops.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.errors.UserError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

class ConnectOptionsTest {
    @TempDir private Path home;

    @Command
    private final class Any {
        @Mixin private final ConnectOptions connection;

        Any(final String variable) {
            connection =
                    new ConnectOptions(
                            Map.of("BERTH_INGRESS", variable, "HOME", home.toString()), home);
        }
    }

    private ConnectOptions options(final String variable, final String... args) {
        final Any command = new Any(variable);
        new CommandLine(command)
                .registerConverter(Duration.class, new DurationConverter())
                .parseArgs(args);
        return command.connection;
    }

    @Test
    void shouldTakeTheAddressesFromTheEnvironment() {
        final ConnectOptions options = options("a:1, b:2");

        assertFalse(options.isLocal());
        assertEquals("0=a:1,1=b:2", options.handle().ingress());
    }

    @Test
    void shouldPreferWhatTheCommandLineSays() {
        assertEquals("0=c:3", options("a:1", "--ingress", "c:3").handle().ingress());
        assertTrue(options("a:1", "--dir", "d").isLocal());
        assertTrue(options("").isLocal());
    }

    @Test
    void shouldKeepTheDefaultClusterAndFindTheDomainOfAJoinedOne() throws IOException {
        cells("prod = a:1");
        assertFalse(
                new ClustersFile(Map.of("HOME", home.toString()))
                        .put(
                                "cluster-0123abcd",
                                "[fd00:0:0:0:0:0:0:7]:20110",
                                "https://apps.internal:9000"));

        assertEquals("0=a:1", options("").handle().ingress());
        assertEquals("", options("").domain());
        assertEquals(
                "https://apps.internal:9000", options("", "--cell", "cluster-0123abcd").domain());
    }

    private Path cells(final String text) throws IOException {
        return Files.writeString(
                Files.createDirectories(home.resolve(".config/berth")).resolve("cells"), text);
    }

    private void assertRefused(final String words, final Runnable step) {
        final String message = assertThrows(UserError.class, step::run).getMessage();
        assertTrue(message.contains(words), message);
    }

    @Test
    void shouldTakeTheFileLastUnlessACellIsNamed() throws IOException {
        final Path file = cells("\uFEFFprod = \"p:1, q:2\" # ours\r\n\r\n");

        assertEquals("0=p:1,1=q:2 ('prod' in " + file + ")", options("").name());
        Files.createFile(home.resolve("cluster.properties"));
        assertTrue(options("").isLocal());
        assertEquals("0=a:1 (BERTH_INGRESS)", options("a:1").name());
        assertEquals("0=p:1,1=q:2", options("a:1", "--cell", "prod").handle().ingress());
        assertEquals("0=c:3", options("a:1", "--dir", "d", "--ingress", "c:3").handle().ingress());
    }

    @Test
    void shouldNotGuessAmongCells() throws IOException {
        cells("prod p:1\ntest: 0=t:1");
        assertRefused("lists prod, test: choose one", options("")::handle);
        assertRefused("the file lists prod, test", options("", "--cell", "Prod")::handle);
        cells("prod=p:1\nprod=t:1");
        assertRefused("line 2: prod is set again", options("")::handle);
        cells("p:1,q:2");
        assertRefused("each line must be NAME = ", options("")::handle);
        cells("prod=p:1\ntest=t:1\ndefault=test");
        assertEquals("0=t:1", options("").handle().ingress());
    }

    @Test
    void shouldGiveLoadNeitherVariableNorFile() throws IOException {
        cells("prod=p:1");
        final ConnectOptions load = options("a:1");
        load.typedOnly();

        assertRefused("with --ingress (the only way", load::handle);
        assertRefused("use --ingress", options("", "--cell", "prod")::typedOnly);
    }

    @Test
    void shouldNameWhereAWrongAddressStands() {
        assertEquals(
                "BERTH_INGRESS: ingress endpoint must be <host>:<port>, not 'a'",
                assertThrows(UserError.class, () -> options("a").handle().ingress()).getMessage());
    }
}
