package io.berth.ops.setup;

import io.berth.ops.cli.MegabytesConverter;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** The options of the commands that set up a worker. One that is not given is null. */
public final class WorkerOptions {
    @Option(
            names = "--memory",
            paramLabel = "MB",
            converter = MegabytesConverter.class,
            description =
                    "Memory that the worker offers to sandboxes (default: three quarters of the host's memory, leaving at least 1024).")
    public Integer memoryMb;

    @Option(
            names = "--zone",
            paramLabel = "N",
            description = "The worker's failure zone, 0 to 63 (default: 0).")
    public Integer zone;

    @Option(
            names = "--labels",
            paramLabel = "LABEL,…",
            description = "The worker's labels, which functions can require.")
    public String labels;

    @Option(
            names = "--isolation",
            paramLabel = "LAUNCHER",
            description =
                    "How the worker isolates functions: auto, bubblewrap, runc or microvm. With plain, they can read its keys (default: auto).")
    public String isolation;

    /** Returns the given options as arguments for another command. */
    public List<String> arguments() {
        return Stream.of(
                        memoryMb == null ? null : "--memory=" + memoryMb,
                        zone == null ? null : "--zone=" + zone,
                        labels == null ? null : "--labels=" + labels,
                        isolation == null ? null : "--isolation=" + isolation)
                .filter(Objects::nonNull)
                .toList();
    }
}
