package io.berth.ops.command;

import io.berth.ops.cluster.RollingRestart;
import java.time.Duration;
import picocli.CommandLine.Option;

/** The timeouts of the commands that restart processes. */
final class RestartOptions {
    @Option(
            names = "--stop-timeout",
            paramLabel = "DURATION",
            defaultValue = "20s",
            description =
                    "How long a process may take to stop. A local one is then killed; for a remote one the command aborts "
                            + "(default: ${DEFAULT-VALUE}).")
    private Duration stop;

    @Option(
            names = "--catch-up-timeout",
            paramLabel = "DURATION",
            defaultValue = "2m",
            description =
                    "How long a restarted process may take to catch up (default: ${DEFAULT-VALUE}).")
    private Duration catchUp;

    @Option(
            names = "--digest-timeout",
            paramLabel = "DURATION",
            defaultValue = "30s",
            description =
                    "How long to wait for equal digests after a node has caught up (default: ${DEFAULT-VALUE}).")
    private Duration digests;

    RollingRestart.Limits limits() {
        return new RollingRestart.Limits(stop, catchUp, digests);
    }
}
