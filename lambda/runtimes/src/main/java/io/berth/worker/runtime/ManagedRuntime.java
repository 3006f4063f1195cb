package io.berth.worker.runtime;

import io.berth.manifest.FunctionRuntime;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** A runtime for which the worker supplies an interpreter and a bootstrap. Stateless. */
interface ManagedRuntime {
    /** Returns the class of a runtime that {@linkplain FunctionRuntime#hasInterpreter has one}. */
    static ManagedRuntime of(final FunctionRuntime runtime) {
        return switch (runtime) {
            case PYTHON -> new PythonRuntime();
            case NODE -> new NodeRuntime();
            case JAVA -> new JavaRuntime();
            case HANDLER -> new HandlerRuntime();
            case RUBY -> new RubyRuntime();
            case PROVIDED, GO, IMAGE ->
                    throw new IllegalArgumentException(
                            "the runtime " + runtime.text() + " has no interpreter");
        };
    }

    /** Returns the names by which programs call the interpreter, the usual one first. */
    List<String> names();

    /** Returns the candidates for the default interpreter, in order. */
    default List<Path> defaults() {
        return HostPrograms.onPath(names().get(0));
    }

    /** Returns the host's other interpreters, the preferred ones first. Runs no program. */
    List<Path> discover();

    /**
     * Returns a text that begins with the version of an interpreter, or an empty text. It reads
     * only files, because a worker's start must not wait for a dozen programs.
     */
    String readVersion(Path realProgram) throws IOException;

    /**
     * Returns the modules of the AWS SDK that functions find on an interpreter. It reads only
     * files.
     *
     * @param layer the default layer, or null.
     */
    default List<String> sdkModules(final Path program, final String version, final Path layer) {
        return List.of();
    }

    /** Runs the program to find the interpreter behind it. */
    Interpreter probe(Path program) throws IOException;

    /** Writes the files that appear at {@code /var/runtime} into an empty directory. */
    void writeBootstrap(Interpreter interpreter, Path directory) throws IOException;

    /** Returns the command, and adds the runtime's variables to the site's environment. */
    List<String> command(SandboxDraft site, Interpreter interpreter)
            throws IOException, NoEntryPoint;

    /**
     * Returns how to start a spare sandbox that can later take this function, or null if none can.
     *
     * @param command the result of {@link #command}.
     */
    default SpareCommand spare(
            final SandboxDraft site, final Interpreter interpreter, final List<String> command) {
        return null;
    }

    /**
     * Returns whether the interpreter reads a variable before the bootstrap could set it. A spare
     * starts with Berth's value, and a function with its own value cannot use a spare.
     */
    default boolean readsAtStart(final String variable) {
        return false;
    }
}
