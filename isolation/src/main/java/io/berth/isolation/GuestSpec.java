package io.berth.isolation;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * What to run in a sandbox.
 *
 * @param command program and arguments, with paths as the guest sees them.
 * @param environment all that it gets. The launcher sets {@code AWS_LAMBDA_RUNTIME_API}, and {@code
 *     TMPDIR}, {@code HOME}, {@code PATH} and {@code AWS_ENDPOINT_URL} where they are missing.
 * @param code its working directory, read-only; see {@link Launcher#codePath}.
 * @param readOnly further files and directories, which it sees under the same names. They and the
 *     code must be readable for every user; the directories above them need not be.
 * @param memoryMb its limit, from which its share of the processor and its /tmp follow.
 * @param tenant any text. Guests with the same tenant have one share of the CPU between them.
 * @param function any text. Within a tenant, guests with the same function have one share.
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

    /** Without the environment, which holds secrets. */
    @Override
    public String toString() {
        return command + " in " + code;
    }
}
