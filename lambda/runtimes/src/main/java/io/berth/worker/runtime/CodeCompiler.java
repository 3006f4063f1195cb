package io.berth.worker.runtime;

import io.berth.code.FileTrees;
import io.berth.isolation.GuestSpec;
import io.berth.isolation.Launcher;
import io.berth.isolation.LauncherKind;
import io.berth.manifest.FunctionRuntime;
import io.berth.packaging.CodeCache;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Compiles a function's code once in the background, since the function cannot write to its
 * read-only code and would compile it at every start. A compiler reads untrusted code, so it runs
 * in a sandbox of the function's tenant, and its output is untrusted too. Thread safe.
 */
public final class CodeCompiler {
    /** Names compilers in their tenant's CPU share. No function can have this name. */
    static final String FUNCTION = "(compiler)";

    private final IdleQueue queue = new IdleQueue();
    private final boolean isOn;
    private final Consumer<String> log;

    private interface Work {
        void run() throws IOException;
    }

    /**
     * @param log receives warnings for the operator, from any thread.
     */
    public CodeCompiler(final LauncherKind isolation, final Consumer<String> log) {
        // A compiler would boot a machine whose memory the balancer has not counted.
        isOn = isolation != LauncherKind.MICROVM;
        this.log = log;
    }

    /** Returns at once. Does nothing for code that was compiled before, or is being compiled. */
    public void compileLater(
            final CodeCache.Code code, final Launch launch, final Launcher launcher) {
        if (!isOn) {
            return;
        }
        if (code.manifest().runtime() == FunctionRuntime.PYTHON) {
            code.compileOnce(
                    launch.interpreter().program().toString(),
                    queue,
                    (sources, sink) ->
                            attempt(
                                    launch,
                                    () -> PythonSources.compile(sources, sink, launch, launcher)));
        }
        if (code.manifest().runtime() == FunctionRuntime.JAVA
                && JavaArchives.claimClients(launch)) {
            queue.execute(() -> attempt(launch, () -> JavaArchives.makeClients(launch, launcher)));
        }
        for (final Map.Entry<String, DerivedFile> file : launch.missing().entrySet()) {
            final CodeCache.Content content =
                    CompilerOutput.of(launcher, maker(file.getValue(), launch));
            code.deriveOnce(file.getKey(), queue, sink -> attempt(launch, () -> sink.add(content)));
        }
    }

    /**
     * Stops compiling, so that nothing writes to the worker's directory afterwards.
     *
     * @param endSandboxes ends all sandboxes, which includes that of a running compiler.
     */
    public void close(final Runnable endSandboxes) {
        queue.stop();
        endSandboxes.run();
        queue.awaitEnd();
    }

    private void attempt(final Launch launch, final Work work) {
        try {
            work.run();
        } catch (final IOException | UncheckedIOException failed) {
            if (queue.isStopped()) {
                return;
            }
            final GuestSpec guest = launch.guest();
            // Code that is fetched before its first call has no function yet.
            final String name =
                    guest.function().isEmpty()
                            ? "a function of " + guest.tenant()
                            : guest.tenant() + "/" + guest.function();
            log.accept(
                    "warning: %s may start slowly, because its code was not fully compiled: %s"
                            .formatted(name, FileTrees.reason(failed)));
        }
    }

    /** Describes a sandbox with the function's files, but not its environment or extensions. */
    private static GuestSpec maker(final DerivedFile file, final Launch launch) {
        final GuestSpec function = launch.guest();
        final Map<String, String> environment = new HashMap<>(libraryPath(launch.interpreter()));
        environment.putAll(file.environment());
        return new GuestSpec(
                file.command(),
                environment,
                function.code(),
                function.readOnly(),
                file.memoryMb(),
                function.tenant(),
                FUNCTION,
                function.layers(),
                GuestSpec.DEFAULT_TMP_MB,
                List.of(),
                function.runtime(),
                null);
    }

    /** Returns the variables with which an interpreter finds its own libraries and no others. */
    static Map<String, String> libraryPath(final Interpreter interpreter) {
        return interpreter.libraries().isEmpty()
                ? Map.of()
                : Map.of("LD_LIBRARY_PATH", String.join(":", interpreter.libraries()));
    }
}
