package io.berth.packaging;

import io.berth.manifest.FunctionRuntime;
import io.berth.requests.RuntimeInventory;
import java.util.Map;
import java.util.Optional;

/**
 * Refuses a function that would run on another version or architecture than it names, unless the
 * function or a worker allows that. Deployments and workers give the same reasons.
 */
public final class OtherRuntime {
    /** The variable with which a function allows it. */
    public static final String VARIABLE = "BERTH_ALLOW_OTHER_RUNTIME";

    private static final String ALLOW = ", or set the function's variable " + VARIABLE + "=true";

    private OtherRuntime() {}

    public static boolean isAllowedBy(final Map<String, String> environment) {
        return "true".equalsIgnoreCase(environment.get(VARIABLE));
    }

    /**
     * Returns why no worker would start the function. It is empty if that is unknown, because each
     * worker checks again.
     *
     * @param runtimeName a runtime's name, with or without a version.
     * @param architecture empty for any.
     */
    public static Optional<String> refusalAmong(
            final RuntimeInventory workers,
            final FunctionRuntime runtime,
            final String runtimeName,
            final String architecture) {
        if (!workers.complete() || workers.allowsOthers()) {
            return Optional.empty();
        }
        if (!architecture.isEmpty()
                && !workers.architectures().isEmpty()
                && !workers.architectures().contains(architecture)) {
            return Optional.of("no worker has " + lackOfArchitecture(architecture));
        }
        final String version = runtime.versionIn(runtimeName);
        final boolean isOffered =
                workers.interpreters().stream()
                        .filter(one -> one.usual() || runtime != FunctionRuntime.HANDLER)
                        .anyMatch(one -> one.name().equals(runtime.nameOf(version)));
        return version.isEmpty() || isOffered
                ? Optional.empty()
                : Optional.of("no worker has " + lackOfVersion(runtime, version));
    }

    /** Returns the end of a sentence such as "no worker has", with the next step. */
    public static String lackOfArchitecture(final String architecture) {
        return "the architecture %s: name the workers' architecture%s"
                .formatted(architecture, ALLOW);
    }

    /** Like {@link #lackOfArchitecture}, for a result of {@link FunctionRuntime#versionIn}. */
    public static String lackOfVersion(final FunctionRuntime runtime, final String version) {
        return runtime.nameOf(version)
                + remedy(runtime, version)
                + ALLOW
                + " to allow another version";
    }

    /** Returns what follows the name of a version that workers lack. */
    static String remedy(final FunctionRuntime runtime, final String version) {
        final String nearest = runtime.nearestSupported(version);
        if (runtime == FunctionRuntime.HANDLER) {
            return " as its default Java, which runs a FunctionHandler: name the runtime java";
        }
        if (!nearest.equals(version)) {
            return ", which is too old for Berth: name %s or newer"
                    .formatted(runtime.nameOf(nearest));
        }
        return runtime.isInstallable()
                ? ": run 'berth runtimes install %s' on each worker's host"
                        .formatted(runtime.nameOf(version))
                : ": install it on each worker's host and restart the worker";
    }
}
