package io.berth.worker.process;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.amazonaws.services.lambda.runtime.Context;
import com.amazonaws.services.lambda.runtime.RequestStreamHandler;
import io.berth.code.CodeSource;
import io.berth.config.ProcessProperties;
import io.berth.isolation.GuestSpec;
import io.berth.manifest.FunctionRuntime;
import io.berth.manifest.Layer;
import io.berth.manifest.Manifest;
import io.berth.manifest.SandboxOptions;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.storage.Sha256;
import io.berth.testing.Zip;
import io.berth.worker.function.FunctionHandler;
import io.berth.worker.function.InvocationContext;
import io.berth.worker.logs.FunctionLogs;
import io.berth.worker.runtime.HandlerBootstrap;
import io.berth.worker.runtime.Interpreter;
import io.berth.worker.runtime.Offer;
import io.berth.worker.sandbox.HostDriver;
import io.berth.worker.sandbox.HostDriver.Box;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** For tests of functions in real sandboxes, with code from a directory in place of nodes. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class RealProcesses implements CodeSource {
    final FakeSecrets secrets = new FakeSecrets();
    HostDriver driver;
    Path directory;
    ProcessSandboxes processes;
    private final Map<FunctionRuntime, Boolean> working = new HashMap<>();
    ProcessSettings settings;
    private FunctionLogs logs;

    /** The probe in each of the ways in which a function can run. */
    enum Probe {
        PYTHON,
        NODE,
        NODE_STREAMING,
        NODE_CALLBACK,
        JAVA,
        ISOLATED,
        IN_WORKER,
        GO_LIKE,
        RUBY
    }

    @BeforeAll
    void open(@TempDir final Path temporary) throws IOException {
        directory = temporary;
        settings =
                ProcessSettings.read(
                        ProcessProperties.load(
                                Files.writeString(
                                        directory.resolve("worker.properties"),
                                        moreSettings()
                                                + "berth.worker.default.layers="
                                                + Files.createDirectory(
                                                        directory.resolve("default layers")))),
                        directory.resolve("sand boxes"));
        processes = new ProcessSandboxes(settings, () -> this, secrets, line -> {}, null);
        processes.awaitTestSandbox();
        logs = new FunctionLogs(directory);
        driver = new HostDriver(processes, logs);
    }

    /** Returns further lines for the worker's configuration. */
    String moreSettings() {
        return "";
    }

    @AfterAll
    void close() {
        processes.close();
        logs.close();
    }

    @Override
    public byte[] get(final String tenant, final String digest) throws IOException {
        return Files.readAllBytes(directory.resolve(digest));
    }

    @Override
    public void download(final String tenant, final String digest, final Path file)
            throws IOException {
        Files.write(file, get(tenant, digest));
    }

    /** Waits until a spare sandbox is ready. Skips the test on a host that cannot have one. */
    void awaitSpare() throws IOException {
        final GuestSpec any = new GuestSpec(List.of(), Map.of(), directory, List.of(), 128, "", "");
        driver.await(
                () ->
                        processes.spareCounts().ready() > 0
                                || !assertDoesNotThrow(processes::launcher).canUseSpare(any));
        assumeTrue(processes.launcher().canUseSpare(any), "this host cannot have spare sandboxes");
    }

    /** Waits until the log of the function has this text. */
    void awaitLogged(final String text) {
        final Path file = directory.resolve("probe_7-9.log");
        driver.await(
                () ->
                        Files.exists(file)
                                && assertDoesNotThrow(() -> Files.readString(file, ISO_8859_1))
                                        .contains(text));
    }

    Box start(final Probe probe, final int slots) throws IOException {
        final String java = JavaProbe.class.getName();
        final Map<String, byte[]> files = new HashMap<>();
        for (final Class<?> type :
                List.of(
                        JavaProbe.class,
                        FunctionHandler.class,
                        InvocationContext.class,
                        RequestStreamHandler.class,
                        Context.class)) {
            final String name = type.getName().replace('.', '/') + ".class";
            files.put(name, resource(name));
        }
        files.put("probe.py", resource("functions/probe.py"));
        files.put("probe.cjs", resource("functions/probe.cjs"));
        files.put("probe.rb", resource("functions/probe.rb"));
        files.put("bootstrap", resource("functions/go_like.py"));
        assumeTrue(
                probe != Probe.GO_LIKE || Files.exists(Path.of("/usr/bin/python3")),
                "python3 is not installed");
        final Box box =
                switch (probe) {
                    case PYTHON -> start(FunctionRuntime.PYTHON, "probe.handler", files, slots);
                    case NODE -> start(FunctionRuntime.NODE, "probe.handler", files, slots);
                    case NODE_STREAMING ->
                            start(FunctionRuntime.NODE, "probe.streaming", files, slots);
                    case NODE_CALLBACK ->
                            start(FunctionRuntime.NODE, "probe.callback", files, slots);
                    case RUBY -> start(FunctionRuntime.RUBY, "probe.handler", files, slots);
                    case JAVA -> start(FunctionRuntime.JAVA, java, files, slots);
                    case ISOLATED -> start(FunctionRuntime.HANDLER, java, files, slots);
                    case GO_LIKE -> start(FunctionRuntime.PROVIDED, "", files, slots);
                    case IN_WORKER ->
                            driver.start(
                                    SandboxKind.HANDLER,
                                    directory.resolve(store(zip(files))) + "#" + java,
                                    slots);
                };
        return box.started();
    }

    /** A function of one file. */
    Box start(
            final FunctionRuntime runtime,
            final String handler,
            final String file,
            final String source)
            throws IOException {
        return start(runtime, handler, Map.of(file, source.getBytes(UTF_8)), 1);
    }

    Box start(
            final FunctionRuntime runtime,
            final String handler,
            final Map<String, byte[]> files,
            final int slots)
            throws IOException {
        return start(
                runtime,
                handler,
                files,
                slots,
                Map.of("COLOUR", "grün", "AWS_LAMBDA_FUNCTION_NAME", "forged"),
                SandboxOptions.DEFAULTS);
    }

    Box start(
            final FunctionRuntime runtime,
            final String handler,
            final Map<String, byte[]> files,
            final int slots,
            final Map<String, String> environment,
            final SandboxOptions options)
            throws IOException {
        assumeTrue(
                working.computeIfAbsent(runtime, this::works),
                runtime.text() + " is not installed, or does not run here");
        final String code = deploy(runtime, handler, zip(files), environment, options);
        return driver.start(SandboxKind.PROCESS, code, slots);
    }

    Layer layer(final Map<String, byte[]> files) throws IOException {
        final byte[] zip = zip(files);
        return new Layer("shared", 1, store(zip), zip.length);
    }

    /**
     * Stores a zip and its manifest, and returns the function's code as a start command names it.
     */
    String deploy(
            final FunctionRuntime runtime,
            final String handler,
            final byte[] zip,
            final Map<String, String> environment,
            final SandboxOptions options)
            throws IOException {
        final Manifest manifest =
                new Manifest(
                        "shop",
                        runtime,
                        store(zip),
                        zip.length,
                        handler,
                        environment,
                        Map.of(),
                        options);
        return "shop/" + store(manifest.toBytes());
    }

    private boolean works(final FunctionRuntime runtime) {
        try {
            if (runtime.hasInterpreter()) {
                Interpreter.find(
                        runtime,
                        settings.runtimes()
                                .offers()
                                .getOrDefault(runtime.offeredAs(), new Offer(List.of(), Map.of()))
                                .defaults());
            }
            return runtime != FunctionRuntime.JAVA || OS.LINUX.isCurrentOs();
        } catch (final IOException missingOrOld) {
            return false;
        }
    }

    String store(final byte[] content) throws IOException {
        final Path file = directory.resolve(Sha256.of(content));
        // The start of a sandbox that was just stopped may still be reading an equal file.
        if (Files.notExists(file)) {
            Files.write(file, content);
        }
        return file.getFileName().toString();
    }

    static byte[] zip(final Map<String, byte[]> files) throws IOException {
        final Zip zip = new Zip();
        files.forEach(zip::add);
        return zip.bytes();
    }

    /** The Java probe behind its bootstrap, without a sandbox. */
    static ProcessBuilder isolatedProbe() {
        return new ProcessBuilder(
                Interpreter.OWN_JAVA.toString(),
                "-cp",
                System.getProperty("java.class.path"),
                HandlerBootstrap.class.getName(),
                JavaProbe.class.getName(),
                "probe",
                "1");
    }

    static byte[] resource(final String name) throws IOException {
        try (InputStream content = RealProcesses.class.getResourceAsStream("/" + name)) {
            return content.readAllBytes();
        }
    }
}
