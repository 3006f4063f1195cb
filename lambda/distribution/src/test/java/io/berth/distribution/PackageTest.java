package io.berth.distribution;

import static io.berth.testing.Texts.assertHas;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.testing.Program;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the tools of Debian, systemd and Prometheus say of the package. */
@Tag("long")
class PackageTest {
    private static final String TOOLS = System.getProperty("tools.deb");

    @TempDir private Path directory;

    @Test
    void shouldPassLintianWithoutAWarning() throws Exception {
        Program.require("lintian");
        try (Installation host = new Installation(directory)) {
            host.run(
                    0,
                    "lintian",
                    "--fail-on",
                    "error,warning",
                    Installation.DEB.toString(),
                    TOOLS,
                    Installation.BALANCER_DEB.toString());
        }
    }

    @Test
    void shouldGetTheTestingCommandsFromTheSecondPackage() {
        try (Installation host = new Installation(directory)) {
            assertHas(host.type(0, "berth soak --help"), "--threshold");
            assertHas(host.type(0, "berth failover --help"), "--by");
            assertHas(host.type(2, "berth demo"), "install the packages berth and berth-tools");
            host.run(0, "dpkg-deb", "--extract", TOOLS, ".");
            assertHas(host.type(0, "berth demo --help"), "Usage: berth demo");
        }
    }

    @Test
    void shouldHaveEveryFileOfTheBalancerUnderTheSamePath() {
        try (Installation host = new Installation(directory)) {
            final String files =
                    "dpkg-deb --fsys-tarfile %s | tar -t | grep -v berth-balancer | while read -r file; do test -e \"$file\" || echo \"$file\"; done";
            assertEquals("", host.type(0, files.formatted(Installation.BALANCER_DEB)));
            assertHas(host.type(0, "berth deploy --help"), "Usage: berth deploy");
        }
    }

    @Test
    void shouldHaveUnitsThatSystemdAcceptsWithTheirProgram() throws Exception {
        Program.require("systemd-analyze");
        try (Installation host = new Installation(directory)) {
            final String verify =
                    "systemd-analyze verify --root=\"$PWD\" --recursive-errors=no lib/systemd/system/berth*";
            assertEquals("", host.type(0, verify));
            Files.delete(directory.resolve("usr/bin/berth-service"));
            assertTrue(host.type(1, verify).contains("berth-service"));
        }
    }

    @Test
    void shouldFireEachAlertWhereItIsDueAndNowhereElse() throws Exception {
        Program.require("promtool");
        final Path tests = Path.of("src/test/resources/alerts-test.yml").toAbsolutePath();
        try (Installation host = new Installation(directory)) {
            host.run(0, "promtool", "test", "rules", tests.toString());
        }
        assertEquals(
                alerts(directory.resolve("usr/share/berth/monitoring/alerts.yml")), alerts(tests));
        assertEquals(
                alerts(tests),
                alerts(directory.resolve("usr/share/doc/berth/docs/operate/monitoring.md")));
    }

    private static Set<String> alerts(final Path file) throws IOException {
        return Pattern.compile("Berth[A-Z]\\w+")
                .matcher(Files.readString(file))
                .results()
                .map(found -> found.group())
                .collect(Collectors.toSet());
    }

    @Test
    void shouldShipThePagesAndExamplesThatTheManualLinksTo() throws Exception {
        try (Installation host = new Installation(directory)) {
            host.type(
                    0,
                    "cd usr/share/doc/berth && ls README.md CHANGELOG.md CONTRIBUTING.md docs/lambda/tutorial.md"
                            + " client/README.md sbe-schemas/README.md services/worker/README.md"
                            + " examples/README.md && test -x examples/shell/bootstrap");
        }
    }

    @Test
    void shouldHaveTheNativeLibrariesOfEveryLinuxArchitectureAndNoOthers() throws Exception {
        new Installation(directory).close();
        final File[] packaged = directory.resolve("usr/share/berth/lib").toFile().listFiles();
        final Set<String> expected =
                entries(
                        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                                .map(File::new)
                                .filter(
                                        jar ->
                                                jar.getName()
                                                        .matches("(jna|lz4|snappy|zstd|rocksdb).*"))
                                .toArray(File[]::new));
        assertTrue(expected.removeIf(PackageTest::isForeignLibrary));

        final Set<String> found = entries(packaged);

        assertEquals(List.of(), found.stream().filter(PackageTest::isForeignLibrary).toList());
        assertEquals(List.of(), expected.stream().filter(name -> !found.contains(name)).toList());
    }

    private static boolean isForeignLibrary(final String name) {
        return name.matches(".*\\.(a|dll|dylib|jnilib|so)")
                && !name.matches("(?i).*(epoll|linux(?!/android)).*");
    }

    private static Set<String> entries(final File[] jars) throws IOException {
        final Set<String> names = new HashSet<>();
        for (final File jar : jars) {
            try (ZipFile zip = new ZipFile(jar)) {
                zip.stream()
                        .filter(entry -> !entry.isDirectory())
                        .forEach(entry -> names.add(entry.getName()));
            }
        }
        return names;
    }

    @Test
    void shouldNotStartAgainWhatHasNoSettings() throws Exception {
        try (Installation host = new Installation(directory)) {
            assertTrue(
                    host.type(2, "berth-service --keep-running node none.properties")
                            .contains("none.properties does not exist"));
        }
    }

    @Test
    void shouldReadSettingsFromAPathWithAccentsWithoutALocale() throws Exception {
        try (Installation host = new Installation(directory)) {
            // The shell creates and removes the file, because this JVM may have no locale either.
            final String output =
                    host.type(
                            2,
                            """
        file=$(printf 'caf\\303\\251')
        trap 'rm "$file"' EXIT
        echo 'berth.worker.name=two words' >"$file"
        env -u LANG -u LC_ALL -u LC_CTYPE berth-service worker "$file"
        """);
            assertHas(output, "berth.worker.name=two words");
        }
    }
}
