package io.berth.worker.runtime;

import io.berth.worker.function.FunctionHandler;
import io.berth.worker.function.InvocationContext;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** A {@link FunctionHandler} in a JVM of its own, with {@link HandlerBootstrap}. */
final class HandlerRuntime extends JavaRuntime {
    @Override
    public void writeBootstrap(final Interpreter interpreter, final Path directory)
            throws IOException {
        Bootstraps.copyClasses(
                directory, HandlerBootstrap.class, FunctionHandler.class, InvocationContext.class);
    }

    @Override
    public List<String> command(final SandboxDraft site, final Interpreter interpreter) {
        final List<String> command = jvm(site, interpreter);
        command.addAll(
                List.of(
                        // Needed by Berth's client, if the handler uses it.
                        "--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED",
                        "-cp",
                        site.runtimeRoot + ":.:*:" + libraries(site),
                        HandlerBootstrap.class.getName(),
                        site.manifest.handler(),
                        site.spec.name(),
                        Integer.toString(site.spec.functionVersion())));
        return command;
    }

    /** A handler's code is on the class path, which a running JVM cannot change. */
    @Override
    public SpareCommand spare(
            final SandboxDraft site, final Interpreter interpreter, final List<String> command) {
        return null;
    }
}
