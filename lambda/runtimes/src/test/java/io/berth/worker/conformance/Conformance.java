package io.berth.worker.conformance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.berth.testing.Program;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the {@link HandlerCase cases} in {@code src/test/resources/conformance/LANGUAGE/*.cases}
 * under Berth's bootstrap, and compares each {@link Transcript} with the one that AWS's runtime
 * client produced, in the {@code .recorded} file of the same name.
 *
 * <p>{@code -Dberth.conformance.LANGUAGE=COMMAND} records them again first. The command must start
 * the client that fits {@code AWS_EXECUTION_ENV}, with the handler in {@code _HANDLER}. {@code
 * -Dberth.conformance.only=REGEX} selects cases by {@code FILE: NAME @ RUNTIME}.
 *
 * <p>Half of the cases start as they would in a spare sandbox. {@code
 * -Dberth.conformance.spare=true} or {@code false} makes that all or none.
 */
abstract class Conformance {
    private static final long PATIENCE_S = 30;
    private static final Pattern ONLY =
            Pattern.compile(System.getProperty("berth.conformance.only", ""));

    @TempDir Path directory;

    private final Language language;
    private final ExecutorService pool =
            Executors.newFixedThreadPool(Runtime.getRuntime().availableProcessors() + 1);

    Conformance(final Language language) {
        this.language = language;
    }

    /** Skips the test if the interpreter is missing, and prepares the copied bootstrap. */
    abstract void prepare(Path bootstrap) throws Exception;

    /** Returns the command that starts Berth's bootstrap for a runtime such as nodejs20.x. */
    abstract List<String> command(Path bootstrap, String runtime);

    /** Returns the language's own variables. {@code $ROOT} contains var/task and opt. */
    abstract Map<String, String> environment();

    /**
     * Removes what may differ between runtimes, such as their own stack frames, from a posted body
     * or from all the output of a call. Times and the directory of the case are already replaced.
     */
    abstract String normalise(String text);

    @AfterEach
    void stopCases() throws InterruptedException {
        pool.shutdownNow();
        pool.awaitTermination(PATIENCE_S, TimeUnit.SECONDS);
    }

    @TestFactory
    List<DynamicTest> shouldBehaveAsTheRuntimeClientOfAws() throws Exception {
        final Path bootstrap = copyBootstrap();
        prepare(bootstrap);
        final String manual =
                Files.readString(
                                Path.of(
                                        "../../docs/lambda/develop",
                                        language.name().replace("node", "nodejs") + ".md"))
                        .replaceAll("\\s+", " ");
        final List<DynamicTest> tests = new ArrayList<>();
        for (final Path file : caseFiles()) {
            final List<HandlerCase> cases = HandlerCase.read(file, language);
            final Map<String, String> recorded = recordings(file, cases);
            for (final HandlerCase each : selected(file, cases)) {
                final Future<String> actual =
                        pool.submit(
                                () -> run(each, command(bootstrap, each.runtime), isInSpare(each)));
                tests.add(
                        dynamicTest(
                                title(file, each),
                                () -> check(each, recorded.get(each.name), actual.get(), manual)));
            }
        }
        return tests;
    }

    private static void check(
            final HandlerCase each, final String ofAws, final String actual, final String manual) {
        assertNotNull(ofAws, each.name + " has no recording");
        if (each.difference == null) {
            assertEquals(ofAws, actual, each.name);
        } else {
            assertEquals(each.differentTranscript, actual, each.name);
            assertNotEquals(ofAws, actual, each.name + " no longer differs");
            assertTrue(manual.contains(each.difference), "the manual lacks: " + each.difference);
        }
    }

    private List<Path> caseFiles() throws IOException {
        try (Stream<Path> files =
                Files.list(Path.of("src/test/resources/conformance", language.name()))) {
            return files.filter(file -> file.toString().endsWith(".cases")).sorted().toList();
        }
    }

    private static String title(final Path file, final HandlerCase each) {
        return file.getFileName().toString().replace(".cases", ": ") + each.name;
    }

    private static List<HandlerCase> selected(final Path file, final List<HandlerCase> cases) {
        return cases.stream().filter(each -> ONLY.matcher(title(file, each)).find()).toList();
    }

    private Path copyBootstrap() throws IOException {
        final Path copy = directory.toRealPath().resolve("bootstrap");
        for (final String name : new String(resource("files.txt"), UTF_8).lines().toList()) {
            write(copy.resolve(name), resource(name));
        }
        return copy;
    }

    private byte[] resource(final String name) throws IOException {
        final String path = "/io/berth/worker/process/" + language.name() + "/" + name;
        try (InputStream content = Conformance.class.getResourceAsStream(path)) {
            assertNotNull(content, path);
            return content.readAllBytes();
        }
    }

    private static void write(final Path file, final byte[] content) throws IOException {
        Files.createDirectories(file.getParent());
        Files.write(file, content);
    }

    /** Returns the transcripts of AWS's client by the names of their cases. */
    private Map<String, String> recordings(final Path file, final List<HandlerCase> cases)
            throws Exception {
        final Path kept = Path.of(file.toString().replace(".cases", ".recorded"));
        final Map<String, String> recorded = new HashMap<>();
        if (Files.exists(kept)) {
            Stream.of(Files.readString(kept).split("(?m)^=== "))
                    .skip(1)
                    .map(block -> block.split("\n", 2))
                    .forEach(block -> recorded.put(block[0], block[1]));
        }
        final String client = System.getProperty("berth.conformance." + language.name());
        if (client != null) {
            final Map<String, Future<String>> runs = new HashMap<>();
            for (final HandlerCase each : selected(file, cases)) {
                runs.put(
                        each.name, pool.submit(() -> run(each, List.of(client.split(" ")), false)));
            }
            final StringBuilder text = new StringBuilder();
            for (final HandlerCase each : cases) {
                if (runs.containsKey(each.name)) {
                    recorded.put(each.name, runs.get(each.name).get());
                }
                if (recorded.containsKey(each.name)) {
                    text.append("=== " + each.name + "\n" + recorded.get(each.name));
                }
            }
            Files.writeString(kept, text);
        }
        return recorded;
    }

    private static boolean isInSpare(final HandlerCase each) {
        final String chosen = System.getProperty("berth.conformance.spare");
        return PlayedHandover.suits(each.environment)
                && (chosen == null ? each.name.hashCode() % 2 == 0 : Boolean.parseBoolean(chosen));
    }

    private String run(final HandlerCase each, final List<String> command, final boolean isInSpare)
            throws Exception {
        final Path root = Files.createTempDirectory(directory, "case").toRealPath();
        final Path code = Files.createDirectories(root.resolve("var/task"));
        for (final Map.Entry<String, byte[]> file : each.files.entrySet()) {
            final String name = file.getKey();
            write(
                    name.startsWith("/") ? Path.of(root + name) : code.resolve(name),
                    file.getValue());
        }
        final Path output = root.resolve("output.log");
        try (RecordingApi api = new RecordingApi(each.calls, output.toFile()::length)) {
            final ProcessBuilder builder =
                    new ProcessBuilder(command)
                            .directory(code.toFile())
                            .redirectErrorStream(true)
                            .redirectOutput(output.toFile());
            builder.environment().keySet().retainAll(List.of("PATH"));
            variables(each, api)
                    .forEach(
                            (name, value) ->
                                    builder.environment()
                                            .put(name, value.replace("$ROOT", root.toString())));
            final Process process = isInSpare ? PlayedHandover.start(builder) : builder.start();
            try {
                final String end = awaitEnd(each, api, process);
                return new Transcript(root.toString(), this::normalise)
                        .of(api, Files.readAllBytes(output), each.isConcurrent(), end);
            } finally {
                Program.kill(process);
            }
        }
    }

    private Map<String, String> variables(final HandlerCase each, final RecordingApi api) {
        final Map<String, String> all = new HashMap<>(environment());
        all.put("AWS_LAMBDA_RUNTIME_API", api.address());
        all.put("AWS_EXECUTION_ENV", "AWS_Lambda_" + each.runtime);
        all.put("_HANDLER", each.handler);
        all.put("LAMBDA_TASK_ROOT", "$ROOT/var/task");
        all.put("AWS_LAMBDA_FUNCTION_NAME", "sample");
        all.put("AWS_LAMBDA_FUNCTION_VERSION", "$LATEST");
        all.put("AWS_LAMBDA_FUNCTION_MEMORY_SIZE", "128");
        all.put("AWS_LAMBDA_LOG_GROUP_NAME", "/aws/lambda/sample");
        all.put("AWS_LAMBDA_LOG_STREAM_NAME", "stream");
        all.put("LANG", "C.UTF-8");
        all.put("TZ", ":UTC");
        all.putAll(each.environment);
        return all;
    }

    private static String awaitEnd(
            final HandlerCase each, final RecordingApi api, final Process process)
            throws InterruptedException, ExecutionException {
        try {
            CompletableFuture.anyOf(api.finished(), process.onExit())
                    .get(PATIENCE_S, TimeUnit.SECONDS);
            if (api.finished().isDone()) {
                if (!each.isTerminated) {
                    return "waits for a call";
                }
                process.toHandle().destroy();
            }
            final int status = process.onExit().get(PATIENCE_S, TimeUnit.SECONDS).exitValue();
            api.awaitHangUps();
            return "exit " + status;
        } catch (final TimeoutException late) {
            return "hangs";
        }
    }
}
