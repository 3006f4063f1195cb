package io.berth.worker.process;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.berth.code.CodeCache;
import io.berth.code.FunctionRuntime;
import io.berth.code.Manifest;
import io.berth.isolation.GuestSpec;
import io.berth.worker.sandbox.SandboxSpec;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Builds a function's command line and environment for its runtime. Thread safe; may block. */
final class Runtimes {
    static final String REGION = "us-east-1";

    private static final String CALLS_AT_ONCE = "AWS_LAMBDA_MAX_CONCURRENCY";

    /** Memory that a JVM or Node needs in addition to its heap. */
    private static final int BESIDE_HEAP_MB = 64;

    /** Variables that a function can override. AWS SDKs don't start without a region and a key. */
    private static final Map<String, String> DEFAULTS =
            Map.of(
                    "AWS_REGION",
                    REGION,
                    "AWS_DEFAULT_REGION",
                    REGION,
                    "AWS_ACCESS_KEY_ID",
                    "berth",
                    "AWS_SECRET_ACCESS_KEY",
                    "berth",
                    "AWS_XRAY_CONTEXT_MISSING",
                    "LOG_ERROR",
                    "LANG",
                    "C.UTF-8",
                    "TZ",
                    ":UTC");

    /** Thrown if the function's code has no usable entry point. */
    static final class NoEntryPoint extends Exception {
        NoEntryPoint(final String message) {
            super("Runtime.InvalidEntrypoint: " + message);
        }
    }

    private record Installed(Interpreter interpreter, Path bootstrap) {}

    private final ProcessSettings settings;
    private final Map<FunctionRuntime, Installed> installed = new ConcurrentHashMap<>();

    Runtimes(final ProcessSettings settings) {
        this.settings = settings;
    }

    /**
     * @param taskRoot the path of the code as seen inside the sandbox.
     */
    GuestSpec guest(final SandboxSpec spec, final CodeCache.Code code, final String taskRoot)
            throws IOException, NoEntryPoint {
        final Manifest manifest = code.manifest();
        final FunctionRuntime runtime = manifest.runtime();
        if (!settings.programs().containsKey(offeredAs(runtime))) {
            throw new IOException("this worker does not offer " + runtime.label());
        }
        final Map<String, String> environment = environment(spec, manifest, taskRoot);
        if (Files.isDirectory(code.directory().resolve("lib"))) {
            environment.putIfAbsent("LD_LIBRARY_PATH", taskRoot + "/lib");
        }
        if (runtime == FunctionRuntime.PROVIDED) {
            checkBootstrap(code.directory().resolve("bootstrap"));
            environment.put("LAMBDA_RUNTIME_DIR", taskRoot);
            return new GuestSpec(
                    List.of(taskRoot + "/bootstrap"),
                    environment,
                    code.directory(),
                    List.of(),
                    spec.memoryMb(),
                    spec.tenant(),
                    spec.bareName());
        }
        final String className = manifest.handler().split("::", 2)[0];
        if (runtime == FunctionRuntime.JAVA
                && HandlerClass.isMissing(code.directory(), className)) {
            throw new NoEntryPoint(
                    "the code has no class " + className + " in its root, *.jar or lib/*.jar");
        }
        final Installed known = installed.get(runtime);
        final Installed own = isIntact(known) ? known : install(runtime);
        final String program = own.interpreter.program().toString();
        environment.put("LAMBDA_RUNTIME_DIR", own.bootstrap.toString());
        environment.putIfAbsent(
                "AWS_EXECUTION_ENV",
                "AWS_Lambda_"
                        + (runtime == FunctionRuntime.NODE ? "nodejs" : offeredAs(runtime).text()));
        final int heapMb =
                Math.max(
                        spec.memoryMb() / 2,
                        Math.min(spec.memoryMb() * 85 / 100, spec.memoryMb() - BESIDE_HEAP_MB));
        final List<String> command =
                switch (runtime) {
                    case PYTHON ->
                            List.of(
                                    program,
                                    "-Bsc",
                                    "import sys; sys.path[:1] = sys.argv[1:]; import berth_bootstrap as b; b.main()",
                                    own.bootstrap.toString());
                    case NODE -> {
                        environment.putIfAbsent("NODE_PATH", taskRoot);
                        environment.merge(
                                "NODE_OPTIONS",
                                "--max-old-space-size=" + heapMb,
                                (given, ours) -> ours + " " + given);
                        yield List.of(program, own.bootstrap.resolve(Bootstraps.NODE).toString());
                    }
                    case JAVA, HANDLER -> java(spec, manifest, own, heapMb);
                    default -> throw new IOException("this worker cannot run " + runtime.text());
                };
        final List<Path> readOnly = new ArrayList<>(own.interpreter.needs());
        readOnly.add(own.bootstrap);
        return new GuestSpec(
                command,
                environment,
                code.directory(),
                readOnly,
                spec.memoryMb(),
                spec.tenant(),
                spec.bareName());
    }

    private static FunctionRuntime offeredAs(final FunctionRuntime runtime) {
        return runtime == FunctionRuntime.HANDLER ? FunctionRuntime.JAVA : runtime;
    }

    /** Checks that the bootstrap files were not deleted while the worker was running. */
    private static boolean isIntact(final Installed known) {
        return known != null && Files.isDirectory(known.bootstrap);
    }

    private synchronized Installed install(final FunctionRuntime runtime) throws IOException {
        if (!isIntact(installed.get(runtime))) {
            installed.remove(runtime);
            final Interpreter interpreter =
                    Interpreter.find(runtime, settings.programs().get(offeredAs(runtime)));
            final Path directory = settings.makeDirectory().resolve("bootstrap-" + runtime.text());
            Bootstraps.write(runtime, interpreter, directory);
            installed.put(runtime, new Installed(interpreter, directory));
        }
        return installed.get(runtime);
    }

    private static Map<String, String> environment(
            final SandboxSpec spec, final Manifest manifest, final String taskRoot) {
        final Map<String, String> all = new HashMap<>(DEFAULTS);
        all.putAll(manifest.environment());
        all.put("_HANDLER", manifest.handler());
        all.put("LAMBDA_TASK_ROOT", taskRoot);
        all.put("AWS_LAMBDA_FUNCTION_NAME", spec.bareName());
        all.put("AWS_LAMBDA_FUNCTION_VERSION", spec.qualifier());
        all.put("AWS_LAMBDA_FUNCTION_MEMORY_SIZE", Integer.toString(spec.memoryMb()));
        all.put("AWS_LAMBDA_INITIALIZATION_TYPE", "on-demand");
        all.put("AWS_LAMBDA_LOG_GROUP_NAME", "/aws/lambda/" + spec.bareName());
        all.put(
                "AWS_LAMBDA_LOG_STREAM_NAME",
                "[" + spec.qualifier() + "]" + Long.toHexString(spec.id()));
        // Unset for one slot: AWS's runtime clients change behaviour if the variable exists at all.
        all.compute(
                CALLS_AT_ONCE,
                (key, given) -> spec.slots() > 1 ? Integer.toString(spec.slots()) : null);
        return all;
    }

    /** Returns only the heap options that the function does not set, so as not to override it. */
    static List<String> heapOptions(final String given, final int heapMb) {
        if (given.matches("(?s).*-(Xmx|XX:MaxHeapSize=).*")) {
            return List.of();
        }
        final String most = "-Xmx" + heapMb + "m";
        return given.matches("(?s).*-(Xms|XX:InitialHeapSize=).*")
                ? List.of(most)
                : List.of("-Xms" + heapMb / 4 + "m", most);
    }

    private static List<String> java(
            final SandboxSpec spec,
            final Manifest manifest,
            final Installed own,
            final int heapMb) {
        // A shell passes on TMPDIR, which only the launcher knows and the JVM ignores.
        final List<String> command =
                new ArrayList<>(
                        List.of(
                                "/bin/sh",
                                "-c",
                                "exec \"$0\" -Djava.io.tmpdir=\"$TMPDIR\" \"$@\"",
                                own.interpreter.program().toString(),
                                "-XX:-UsePerfData"));
        final String given = manifest.environment().getOrDefault("JAVA_TOOL_OPTIONS", "");
        command.addAll(heapOptions(given, heapMb));
        if (!given.matches("(?s).*\\+Use\\w+GC\\b.*")) {
            command.add("-XX:+UseSerialGC");
        }
        if (!given.contains("Tiered")) {
            command.add("-XX:TieredStopAtLevel=1");
        }
        if (manifest.runtime() == FunctionRuntime.JAVA) {
            command.addAll(
                    List.of(
                            "--add-opens=java.base/java.util=ALL-UNNAMED",
                            "--enable-native-access=ALL-UNNAMED",
                            "-Dcom.amazonaws.services.lambda.runtime.api.client.runtimeapi.NativeClient.JNI="
                                    + own.bootstrap.resolve(Bootstraps.JAVA_LIBRARY),
                            "-cp",
                            own.bootstrap + "/*:*",
                            Bootstraps.JAVA_MAIN,
                            manifest.handler()));
        } else {
            command.addAll(
                    List.of(
                            // Needed by Berth's client, if the handler uses it.
                            "--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED",
                            "-cp",
                            own.bootstrap + ":.:*:lib/*",
                            HandlerBootstrap.class.getName(),
                            manifest.handler(),
                            spec.name(),
                            Integer.toString(spec.functionVersion())));
        }
        return command;
    }

    /** Detects common bootstrap mistakes, for which the kernel or shell gives misleading errors. */
    private static void checkBootstrap(final Path file) throws IOException, NoEntryPoint {
        if (!Files.isRegularFile(file)) {
            throw new NoEntryPoint("the code has no file 'bootstrap' in its root");
        }
        try (InputStream content = Files.newInputStream(file)) {
            final String start = new String(content.readNBytes(256), ISO_8859_1);
            if (start.matches("(?s)(\\xEF\\xBB\\xBF|\\xFF\\xFE|\\xFE\\xFF).*")) {
                throw new NoEntryPoint(
                        "'bootstrap' begins with a byte order mark: save it as UTF-8 without one");
            }
            if (start.matches("(?s)#![^\n]*\r.*")) {
                throw new NoEntryPoint(
                        "'bootstrap' has Windows line endings (CRLF): save it with LF");
            }
            if (start.matches("(?s)(MZ|\\xCF\\xFA\\xED\\xFE).*")
                    && System.getProperty("os.name").equals("Linux")) {
                throw new NoEntryPoint(
                        "'bootstrap' is a program for Windows or macOS: build it for Linux");
            }
        }
    }
}
