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
 * @param memoryMb the memory limit, which also determines the CPU share.
 * @param tenant any text. Guests with the same tenant split one CPU share.
 * @param function any text. Within a tenant, guests with the same function split one CPU share.
 * @param layers the read-only content of /opt, or null for none; see {@link Launcher#layersPath}.
 * @param tmpMb the size of /tmp. It is smaller on a host that must keep /tmp in memory.
 * @param extensions programs that run beside the command, with paths as the guest sees them.
 * @param runtime the read-only content of /var/runtime, or null for none; see {@link
 *     Launcher#runtimePath}.
 * @param image null unless the code is the root of a container image.
 */
public record GuestSpec(
        List<String> command,
        Map<String, String> environment,
        Path code,
        List<Path> readOnly,
        int memoryMb,
        String tenant,
        String function,
        Path layers,
        int tmpMb,
        List<String> extensions,
        Path runtime,
        GuestImage image) {
    /** The size of /tmp that launchers prepare in advance, which is Lambda's default. */
    public static final int DEFAULT_TMP_MB = 512;

    public GuestSpec {
        command = List.copyOf(command);
        environment = Map.copyOf(environment);
        code = code.toAbsolutePath().normalize();
        readOnly = readOnly.stream().map(path -> path.toAbsolutePath().normalize()).toList();
        layers = layers == null ? null : layers.toAbsolutePath().normalize();
        extensions = List.copyOf(extensions);
        runtime = runtime == null ? null : runtime.toAbsolutePath().normalize();
    }

    /** Describes a guest without /var/runtime. */
    public GuestSpec(
            final List<String> command,
            final Map<String, String> environment,
            final Path code,
            final List<Path> readOnly,
            final int memoryMb,
            final String tenant,
            final String function,
            final Path layers,
            final int tmpMb,
            final List<String> extensions) {
        this(
                command,
                environment,
                code,
                readOnly,
                memoryMb,
                tenant,
                function,
                layers,
                tmpMb,
                extensions,
                null,
                null);
    }

    /** Describes a guest that also has no layers or extensions, and the default size of /tmp. */
    public GuestSpec(
            final List<String> command,
            final Map<String, String> environment,
            final Path code,
            final List<Path> readOnly,
            final int memoryMb,
            final String tenant,
            final String function) {
        this(
                command,
                environment,
                code,
                readOnly,
                memoryMb,
                tenant,
                function,
                null,
                DEFAULT_TMP_MB,
                List.of());
    }

    /**
     * Describes a {@link Spare} for this function, without anything that belongs to the function
     * itself. Functions for which the results are equal can use the same spares.
     *
     * @param waiting a trusted program that waits for a function.
     * @param variables the environment of that program.
     */
    public GuestSpec toSpare(final List<String> waiting, final Map<String, String> variables) {
        return new GuestSpec(
                waiting,
                variables,
                Path.of(GuestFiles.CODE),
                readOnly,
                memoryMb,
                "",
                "",
                null,
                tmpMb,
                List.of(),
                runtime,
                null);
    }

    GuestSpec withFiles(final Path newCode, final Path newLayers) {
        return new GuestSpec(
                command,
                environment,
                newCode,
                readOnly,
                memoryMb,
                tenant,
                function,
                newLayers,
                tmpMb,
                extensions,
                runtime,
                image);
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
