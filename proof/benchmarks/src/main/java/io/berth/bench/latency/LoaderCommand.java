package io.berth.bench.latency;

import java.util.List;

/**
 * The command for a load generator JVM, whose main class must call {@link Loader#serve}.
 *
 * @param jvmOptions options in addition to those that all load generators have.
 */
public record LoaderCommand(String mainClass, List<String> arguments, List<String> jvmOptions) {
    public LoaderCommand {
        arguments = List.copyOf(arguments);
        jvmOptions = List.copyOf(jvmOptions);
    }
}
