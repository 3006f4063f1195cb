package io.berth.ops;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.config.JdkAccess;
import io.berth.testing.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code bin/berth} and its archive of classes, with a Java that only writes what it is told. */
class ClassArchiveTest {
    private static final String JAVA =
            """
            #!/bin/sh
            for option; do
              case $option in
                -XX:DumpLoadedClassList=*) echo java/lang/Object >"${option#*=}" ;;
                -XX:SharedArchiveFile=*) echo made >>"$(dirname "$0")/made"; echo x >"${option#*=}" ;;
                --enable-native-access=*) access=native ;;
                doctor | deploy | functions) printf %s "$access" ;;
                invoke) locale charmap 2>&1 ;;
                --enable-final-field-mutation=*) [ -z "$SHOW_FIELDS" ] || echo "$option" ;;
                                -XX:+UseTransparentHugePages) [ -z "$SHOW_PAGES" ] || echo huge ;;
                *.jar) [ -z "$SHOW_JARS" ] || echo "$option" ;;
              esac
            done
            """;

    @TempDir private Path directory;
    private Path lib;
    private Path javaHome;

    @BeforeEach
    void install() throws IOException {
        Assumptions.assumeTrue(Files.isExecutable(Path.of("/bin/bash")), "no bash");
        lib = Files.createDirectories(directory.resolve("lib"));
        javaHome = directory.resolve("java");
        Files.writeString(lib.resolve("a.jar"), "a");
        Files.createDirectories(javaHome.resolve("bin"));
        Files.writeString(javaHome.resolve("release"), "JAVA_VERSION=\"25\"\n");
        final Path java = Files.writeString(javaHome.resolve("bin").resolve("java"), JAVA);
        assertTrue(java.toFile().setExecutable(true));
    }

    @Test
    void shouldMakeItOnceForTheLibrariesAsTheyAre() throws Exception {
        final Path archive = archive();
        assertEquals(lib, archive.getParent());
        assertEquals(archive, archive());
        assertEquals(1, made());

        Files.delete(lib.resolve("a.jar"));
        Files.writeString(lib.resolve("a.jar"), "b");

        assertEquals(archive, archive());
        assertEquals(2, made());
    }

    @Test
    void shouldMakeItOnlyOnceTheDiskHasSpace() throws Exception {
        final String script =
                "df() { printf 'head\\ndisk 9 9 1000\\n'; };"
                        + " source src/main/dist/bin/class-archive.bash; class_archive \"$@\"";

        assertTrue(Files.notExists(Path.of(bash(script, "test", javaHome, lib, "a.jar").ok())));
        assertTrue(Files.size(archive()) > 0);
    }

    @ParameterizedTest
    @CsvSource({"worker,true", "front-end,true", "node,false"})
    void shouldAskForHugePagesOnThePathOfACall(final String role, final boolean asks)
            throws Exception {
        final Path setting = Path.of("/sys/kernel/mm/transparent_hugepage/enabled");
        final boolean isOffered =
                Files.exists(setting) && !Files.readString(setting).contains("[never]");
        final Program service = launch("berth-service", role, "file").variable("SHOW_PAGES", 1);

        assertEquals(asks && isOffered ? "huge" : "", service.ok().strip());
    }

    /** A file in the place of the directory takes nothing, from root neither. */
    @Test
    void shouldKeepItInTheCacheWhereNothingCanBeMadeBesideTheLibraries() throws Exception {
        Files.delete(lib.resolve("a.jar"));
        Files.delete(lib);
        Files.createFile(lib);

        assertTrue(archive().startsWith(directory.resolve("cache").resolve("berth")));
        archive();

        assertEquals(1, made());
    }

    @Test
    void shouldPutTheJarsOfANewVersionBeforeThoseThatItWasUnpackedOver() throws Exception {
        Files.writeString(lib.resolve("client-0.1.0-SNAPSHOT.jar"), "old");
        Files.writeString(lib.resolve("client-0.4.0-SNAPSHOT.jar"), "new");
        final Program top = berth("top").variable("SHOW_JARS", 1);

        assertEquals(
                "client-0.4.0-SNAPSHOT.jar:client-0.1.0-SNAPSHOT.jar:a.jar\n",
                top.ok().replace(lib.toRealPath() + "/", ""));
    }

    /** Else a newer Java puts four lines of warnings above the output. */
    @ParameterizedTest
    @CsvSource({"doctor", "deploy", "functions"})
    void shouldLetACommandLoadNativeCode(final String command) throws Exception {
        assertEquals("native", berth(command).ok());
    }

    /** An older Java does not start with this option. */
    @ParameterizedTest
    @CsvSource({
        "berth,25,''",
        "berth,26,--enable-final-field-mutation=ALL-UNNAMED",
        "berth-service,25,''",
        "berth-service,26,--enable-final-field-mutation=ALL-UNNAMED"
    })
    void shouldAllowSettingFinalFieldsFromJava26On(
            final String launcher, final String release, final String option) throws Exception {
        Files.writeString(javaHome.resolve("release"), "JAVA_VERSION=\"" + release + "\"\n");
        final Program node = launch(launcher, "node", "file").variable("SHOW_FIELDS", 1);

        assertEquals(option, node.ok().strip());
        assertEquals(
                (JdkAccess.FLAG + ' ' + option).strip(),
                String.join(" ", JdkAccess.optionsFor(Runtime.Version.parse(release))));
    }

    @ParameterizedTest
    @CsvSource({"LANG,''", "LC_ALL,C", "LANG,xx_XX.UTF-8", "LC_TIME,xx_XX.UTF-8"})
    @EnabledOnOs(OS.LINUX)
    void shouldTakeArgumentsAsUtf8WhereNoLocaleWorks(final String variable, final String value)
            throws Exception {
        final Program invoke = berth("invoke");
        invoke.environment(all -> all.keySet().removeIf(name -> name.matches("LANG|LC_.*")));
        invoke.variable("LANG", "C.UTF-8").variable(variable, value);

        assertEquals("UTF-8\n", invoke.ok());
    }

    @Test
    void shouldDeleteTheArchiveOfLocalClustersOnceALibraryIsNewer() throws Exception {
        final String script = "source src/main/dist/bin/class-archive.bash; cluster_archive \"$@\"";
        final Path archive = Path.of(bash(script, "test", javaHome, lib, "cluster").ok());
        assertEquals(lib, archive.getParent());
        Files.writeString(archive, "x");

        Files.setLastModifiedTime(archive, FileTime.from(Instant.now().plusSeconds(60)));
        bash(script, "test", javaHome, lib, "cluster").ok();
        assertTrue(Files.exists(archive));

        Files.setLastModifiedTime(archive, FileTime.from(Instant.now().minusSeconds(60)));
        bash(script, "test", javaHome, lib, "cluster").ok();
        assertTrue(Files.notExists(archive));
    }

    private Program berth(final String command) {
        return launch("berth", command);
    }

    private Program launch(final String launcher, final String... arguments) {
        return bash(
                        "cp -R src/main/dist/bin \"$0\"; bash \"$0/bin/$1\" \"${@:2}\"",
                        directory,
                        launcher,
                        arguments)
                .variable("BERTH_JAVA_HOME", javaHome);
    }

    private Path archive() {
        final String script = "source src/main/dist/bin/class-archive.bash; class_archive \"$@\"";
        return Path.of(bash(script, "test", javaHome, lib, lib + "/a.jar").ok());
    }

    private Program bash(final Object... arguments) {
        return Program.of("/bin/bash -euc", arguments)
                .variable("XDG_CACHE_HOME", directory.resolve("cache"))
                .within(Duration.ofSeconds(30));
    }

    private long made() throws IOException {
        return Files.readAllLines(javaHome.resolve("bin").resolve("made")).size();
    }
}
