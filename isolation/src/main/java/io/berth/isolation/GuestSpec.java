package io.berth.isolation;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * The description of a program to run in a sandbox.
 *
 * @param command program and arguments, with paths as the guest sees them.
 * @param environment the complete environment. The launcher sets {@code AWS_LAMBDA_RUNTIME_API},
 *     and adds {@code TMPDIR}, {@code HOME}, {@code PATH} and {@code AWS_ENDPOINT_URL} if missing.
 * @param code the read-only working directory; see {@link Launcher#codePath}.
 * @param readOnly further files and directories, visible under their host paths. They and the code
 *     must be world-readable; their parent directories need not be.
 * @param memoryMb the memory limit, which also determines the CPU share and the size of /tmp.
 * @param tenant any text. Guests with the same tenant split one CPU share.
 * @param function any text. Within a tenant, guests with the same function split one CPU share.
 */
public record GuestSpec(
        List<String> command,
        Map<String, String> environment,
        Path code,
        List<Path> readOnly,
        int memoryMb,
        String tenant,
        String function) {
    public GuestSpec {
        command = List.copyOf(command);
        environment = Map.copyOf(environment);
        code = code.toAbsolutePath().normalize();
        readOnly = readOnly.stream().map(path -> path.toAbsolutePath().normalize()).toList();
    }

    long memoryBytes() {
        return (long) memoryMb << 20;
    }

    /** Omits the environment, which holds secrets. */
    @Override
    public String toString() {
        return command + " in " + code;
    }
}
