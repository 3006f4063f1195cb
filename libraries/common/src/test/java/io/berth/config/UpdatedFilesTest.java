package io.berth.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** JVMs whose Java or jars are updated while they run. */
@EnabledOnOs(OS.LINUX)
@Timeout(120)
class UpdatedFilesTest {
    private static final Path JAVA_HOME = Path.of(System.getProperty("java.home"));

    @TempDir private Path directory;

    /** Starts a process. */
    static final class Starter {
        public static void main(final String[] args) throws Exception {
            SpawnHelper.avoid();
            System.out.println(new ProcessBuilder("sh", "-c", "exit 7").start().waitFor());
        }
    }

    /**
     * Updates a jar that it has not used yet, and then uses it in each way, once on a full disk.
     */
    static final class Updated {
        public static void main(final String[] args) throws Exception {
            final Path jar = Path.of(args[0]);
            final Path spare = jar.resolveSibling("spare");
            System.out.println(OpenJars.classPath(spare).endsWith(args[0]));
            System.out.println(Files.exists(spare));
            Files.delete(jar);
            Files.move(jar.resolveSibling("update"), jar.resolveSibling(args[1]));
            try (InputStream in = ClassLoader.getSystemResourceAsStream("version")) {
                System.out.println(new String(in.readAllBytes(), UTF_8));
            }
            final Path copy = jar.resolveSibling("copy");
            Files.createSymbolicLink(jar.resolveSibling("copy.part"), Path.of("/dev/full"));
            try {
                OpenJars.copy(jar, copy);
            } catch (final IOException full) {
                System.out.println(full.getMessage().startsWith("cannot write " + copy));
            }
            OpenJars.copy(jar, copy);
            System.out.println(OpenJars.classPath(spare).replaceFirst(".*:", ""));
        }
    }

    @Test
    void shouldStartProcessesSilentlyAlthoughTheHelperRefuses() throws Exception {
        final Path home = directory.resolve("java");
        linkChildren(JAVA_HOME, home, "lib");
        linkChildren(JAVA_HOME.resolve("lib"), home.resolve("lib"), "jspawnhelper");
        Files.createSymbolicLink(home.resolve("lib/jspawnhelper"), Path.of("/bin/false"));

        final List<String> printed = run("", "-Djava.home=" + home, Starter.class.getName());

        // JUnit would warn of each link that it deletes.
        try (Stream<Path> files = Files.walk(home)) {
            files.filter(Files::isSymbolicLink).forEach(link -> link.toFile().delete());
        }
        assertEquals(List.of("7"), printed);
    }

    @ParameterizedTest
    @CsvSource({"17,VFORK", "26,VFORK", "27,FORK"})
    void shouldChooseAMechanismThatTheReleaseHas(final int release, final String mechanism) {
        assertEquals(mechanism, SpawnHelper.mechanismOf(release));
    }

    @ParameterizedTest
    @ValueSource(strings = {"library-1.jar", "library-2.jar"})
    void shouldKeepUsingTheJarsThatItStartedWith(final String newName) throws Exception {
        final Path jar = jar("library-1.jar", "old");
        final Path original = Files.copy(jar, directory.resolve("original"));
        jar("update", "new");

        final List<String> printed =
                run(File.pathSeparator + jar, Updated.class.getName(), jar.toString(), newName);

        final Path forChildren = jar.resolveSibling("spare/2-library-1.jar");
        assertEquals(List.of("true", "false", "old", "true", forChildren.toString()), printed);
        assertEquals(-1, Files.mismatch(original, forChildren));
        assertEquals(-1, Files.mismatch(original, directory.resolve("copy")));
    }

    private Path jar(final String name, final String version) throws IOException {
        final Path jar = directory.toRealPath().resolve(name);
        try (JarOutputStream out =
                new JarOutputStream(Files.newOutputStream(jar), new Manifest())) {
            out.putNextEntry(new JarEntry("version"));
            out.write(version.getBytes(UTF_8));
        }
        return jar;
    }

    private static void linkChildren(final Path from, final Path to, final String except)
            throws IOException {
        Files.createDirectories(to);
        try (Stream<Path> children = Files.list(from)) {
            for (final Path child : children.filter(one -> !one.endsWith(except)).toList()) {
                Files.createSymbolicLink(to.resolve(child.getFileName()), child);
            }
        }
    }

    private static List<String> run(final String moreClassPath, final String... arguments)
            throws Exception {
        final List<String> command =
                new ArrayList<>(
                        List.of(
                                JAVA_HOME.resolve("bin/java").toString(),
                                "-cp",
                                placeOf(OpenJars.class)
                                        + File.pathSeparator
                                        + placeOf(Starter.class)
                                        + moreClassPath));
        command.addAll(List.of(arguments));
        final ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().keySet().removeIf(name -> name.endsWith("_OPTIONS"));
        return builder.start().inputReader().lines().toList();
    }

    private static Path placeOf(final Class<?> type) throws Exception {
        return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
    }
}
