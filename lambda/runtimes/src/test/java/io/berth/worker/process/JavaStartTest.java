package io.berth.worker.process;

import static io.berth.testing.Texts.assertHas;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.berth.manifest.FunctionRuntime;
import io.berth.manifest.LogSettings;
import io.berth.manifest.SandboxOptions;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.worker.jvm.CLibrary;
import io.berth.worker.load.HostLoad;
import io.berth.worker.sandbox.HostDriver.Box;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TimeZone;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;

/** Java functions that start in a spare JVM or from a class-data archive, on the newest Java. */
@Tag("long")
@Tag("concurrent")
class JavaStartTest extends RealProcesses {
    private static final HostLoad IDLE = new HostLoad(1_000, 1_000, 1_000, 0);
    private static final HostLoad BUSY = new HostLoad(1_000, 1_000, 0, 0);
    private static final Map<String, String> OWN = Map.of("TEXT", "grün='a'", "EMPTY", "");
    private static final int CLASSES = 3_000;

    /** Reports what a function can see of its process. */
    public static final class Observer {
        static {
            // This takes effect only if nothing has asked for the time zone before.
            System.setProperty("user.timezone", "Asia/Tokyo");
        }

        public Map<String, String> h() throws IOException {
            final Map<String, String> seen = new TreeMap<>();
            System.getenv().forEach((name, value) -> seen.put("env " + name, value));
            System.getProperties().forEach((name, value) -> seen.put("" + name, "" + value));
            final byte[] child = new ProcessBuilder("env").start().getInputStream().readAllBytes();
            for (final String line : new String(child, UTF_8).split("\n")) {
                seen.put("child " + line.split("=")[0], line);
            }
            seen.put("files", Arrays.toString(new File(".").list()));
            seen.put("data", Files.readString(Path.of("data.txt")));
            seen.put("zone", TimeZone.getDefault().getID());
            seen.put("heap", Long.toString(Runtime.getRuntime().maxMemory()));
            seen.put("loader", getClass().getClassLoader().getClass().getName());
            seen.put("maps", Files.readString(Path.of("/proc/self/maps")));
            return seen;
        }
    }

    /** Ends any process that initialises it. Its copies differ in the digits of the name. */
    static final class Trap0000 {
        static {
            Runtime.getRuntime().halt(1);
        }
    }

    @Test
    void shouldLookTheSameInASpareAsInAnOrdinaryStart() throws IOException {
        processes.onLoad(BUSY);
        final String function = deploy(code(), OWN);
        final Map<String, String> usual = observe(function);
        awaitFile("client.jsa");
        final boolean hasSpares = newest() >= CLibrary.RELEASE;
        final long before = processes.spareCounts().startsWithSpare();
        if (hasSpares) {
            processes.onLoad(IDLE);
            awaitSpare();
            processes.onLoad(BUSY);
        }

        final Map<String, String> fast = observe(function);

        assertEquals(before + (hasSpares ? 1 : 0), processes.spareCounts().startsWithSpare());
        assertHas(fast.get("maps"), "/client.jsa");
        assertEquals(List.of(), differences(usual, fast));
        assertEquals("TEXT=grün='a'", fast.get("child TEXT"));
        assertEquals("Asia/Tokyo", fast.get("zone"));
    }

    @Test
    void shouldApplyAFunctionsOwnOptions() throws IOException {
        processes.onLoad(BUSY);

        final Map<String, String> seen =
                observe(deploy(code(), Map.of("JAVA_TOOL_OPTIONS", "-Down=1 -Xshare:off")));

        assertEquals("1", seen.get("own"));
        assertEquals(-1, seen.get("maps").indexOf(".jsa"));
    }

    @Test
    void shouldArchiveTheClassesOfALargeFunctionWithoutRunningThem() throws IOException {
        processes.onLoad(BUSY);
        final String trap = fileOf(Trap0000.class);
        final String template = new String(resource(trap), ISO_8859_1);
        final Map<String, byte[]> classes = new HashMap<>();
        for (int i = 0; i < CLASSES; i++) {
            final String name = "Trap" + Integer.toString(10_000 + i).substring(1);
            classes.put(
                    trap.replace("Trap0000", name),
                    template.replace("Trap0000", name).getBytes(ISO_8859_1));
        }
        final byte[] padding = new byte[3 << 20];
        new Random(1).nextBytes(padding);
        final Map<String, byte[]> code = code();
        code.put("lib/many.jar", zip(classes));
        code.put("lib/broken.jar", padding);
        final String function = deploy(code, OWN);
        observe(function);

        final Path archive = awaitFile(".berth-jsa-");

        assertHas(observe(function).get("maps"), archive.getFileName().toString());
        assertTrue(Files.readString(archive, ISO_8859_1).contains("Trap2999"));
    }

    private int newest() {
        return settings.runtimes().offers().get(FunctionRuntime.JAVA).versions().keySet().stream()
                .mapToInt(Integer::parseInt)
                .max()
                .orElseThrow();
    }

    private static String fileOf(final Class<?> type) {
        return type.getName().replace('.', '/') + ".class";
    }

    private static Map<String, byte[]> code() throws IOException {
        final Map<String, byte[]> code = new HashMap<>();
        code.put(fileOf(Observer.class), resource(fileOf(Observer.class)));
        code.put("data.txt", "text".getBytes(UTF_8));
        return code;
    }

    private String deploy(final Map<String, byte[]> code, final Map<String, String> environment)
            throws IOException {
        assumeTrue(OS.LINUX.isCurrentOs(), "Lambda's client for Java runs on Linux only");
        final byte[] zip = zip(code);
        final SandboxOptions options =
                SandboxOptions.DEFAULTS.with(
                        o -> {
                            o.runtimeName = "java" + newest();
                            o.logging = new LogSettings(true, "WARN", "INFO", "");
                        });
        final String handler = Observer.class.getName() + "::h";
        return deploy(FunctionRuntime.JAVA, handler, zip, environment, options);
    }

    private Map<String, String> observe(final String function) throws IOException {
        try (Box box = driver.start(SandboxKind.PROCESS, function, 1)) {
            return new ObjectMapper()
                    .readValue(box.started().call("").text(), new TypeReference<>() {});
        }
    }

    /** Omits what differs between any two sandboxes, and the main class. */
    private static List<String> differences(
            final Map<String, String> one, final Map<String, String> other) {
        return Stream.concat(one.keySet().stream(), other.keySet().stream())
                .distinct()
                .filter(
                        name ->
                                !name.matches(
                                        ".*(LOG_STREAM_NAME|RUNTIME_API|traceHeader)|maps|sun.java.command"))
                .filter(name -> !Objects.equals(one.get(name), other.get(name)))
                .map(name -> name + ": " + one.get(name) + " and " + other.get(name))
                .toList();
    }

    /** Waits for a file in a bootstrap's or a function's directory, whose name starts so. */
    private Path awaitFile(final String prefix) throws IOException {
        driver.await(() -> assertDoesNotThrow(() -> find(prefix)) != null);
        return find(prefix);
    }

    private Path find(final String prefix) throws IOException {
        final Path home = settings.makeDirectory();
        return Stream.of(home, home.resolve(SandboxDirectory.CODE))
                .flatMap(JavaStartTest::list)
                .filter(one -> one.getFileName().toString().matches("(bootstrap|code)-.*"))
                .flatMap(JavaStartTest::list)
                .filter(file -> file.getFileName().toString().matches(prefix + "[0-9a-f]*"))
                .filter(file -> Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS))
                .findAny()
                .orElse(null);
    }

    private static Stream<Path> list(final Path directory) {
        return Stream.ofNullable(directory.toFile().list())
                .flatMap(Stream::of)
                .map(directory::resolve);
    }
}
