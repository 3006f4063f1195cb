package io.berth.ops.apps;

import io.berth.code.BadCode;
import io.berth.manifest.FunctionRuntime;
import io.berth.ops.code.EntryPoint;
import io.berth.ops.code.LocalCode;
import io.berth.ops.layers.LayerFiles;
import io.berth.packaging.Archive;
import io.berth.templates.BuildSettings;
import io.berth.templates.CodeSpec;
import io.berth.templates.FunctionSpec;
import io.berth.templates.LayerSpec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Finds code that cannot start, such as sources that were not built. */
final class CodeChecks {
    private final FunctionSpec function;
    private final Archive archive;
    private final List<String> names;

    /** The files of the function and of its layers. */
    private final Set<String> available;

    private final boolean hasUnknownLayer;
    private final boolean mayBuild;

    private boolean lacksHandler;

    /** {@code layers} has null for a layer that the template does not define. */
    CodeChecks(
            final FunctionSpec function,
            final Archive archive,
            final List<Archive> layers,
            final boolean mayBuild) {
        this.mayBuild = mayBuild;
        this.function = function;
        this.archive = archive;
        names = archive.names();
        available = new HashSet<>(names);
        layers.stream().filter(Objects::nonNull).forEach(layer -> available.addAll(layer.names()));
        hasUnknownLayer = layers.stream().anyMatch(Objects::isNull);
    }

    /** Returns warnings. Throws {@link BadCode} if a build step has not run. */
    List<String> run() throws IOException {
        final FunctionRuntime runtime = FunctionRuntime.parse(function.runtime());
        final List<String> warnings = new ArrayList<>();
        final boolean hasHandler = new EntryPoint(runtime, function.handler()).isIn(names);
        if (hasHandler && runtime == FunctionRuntime.PROVIDED) {
            LocalCode.checkBootstrap(archive);
        } else if (!hasHandler) {
            checkBuilt(runtime);
            if (function.layers().isEmpty()
                    && names.stream().noneMatch(name -> name.endsWith(".jar"))) {
                lacksHandler = true;
                warnings.add(
                        "function %s may not start: no file in its code matches the handler %s"
                                .formatted(function.name(), function.handler()));
            }
        }

        return warnings;
    }

    /** Returns whether {@link #run} has found no file for the handler. */
    boolean lacksHandler() {
        return lacksHandler;
    }

    /** Returns the warning about a layer. */
    static Optional<String> ofLayer(
            final Archive archive, final LayerSpec layer, final boolean mayBuild) {
        return LayerFiles.warning(archive)
                .map(
                        warning ->
                                methodOf(layer.code()).isEmpty()
                                        ? warning
                                        : "no runtime finds its files: "
                                                + howToBuild(layer.code(), mayBuild));
    }

    private static String methodOf(final CodeSpec code) {
        return code instanceof CodeSpec.Local local && local.build() != BuildSettings.NONE
                ? local.build().method()
                : "";
    }

    /** Completes a sentence with the way to build code that Berth has not built. */
    static String howToBuild(final CodeSpec code, final boolean mayBuild) {
        if (!mayBuild) {
            return "build it first, or omit --no-build";
        }
        final String method = methodOf(code);
        return "build it first"
                + (method.isEmpty()
                        ? ", since Berth finds no project that it can build"
                        : " with " + method)
                + (code.position().file().getFileName().toString().startsWith("serverless")
                        ? ", with 'serverless package' or into package.artifact"
                        : ", as 'sam build' does, and deploy the result");
    }

    private void checkBuilt(final FunctionRuntime runtime) {
        final String stem =
                function.handler().replaceFirst("^\\./", "").replaceFirst("\\.[^.]*$", "");
        final boolean mayBeInLayer = hasUnknownLayer || available.contains(Archive.BOOTSTRAP);
        final String lack =
                switch (runtime) {
                    case PROVIDED -> mayBeInLayer ? null : "the code has no executable 'bootstrap'";
                    case GO -> "the code has no executable '" + function.handler() + "'";
                    case JAVA, HANDLER ->
                            function.layers().isEmpty()
                                            && names.stream()
                                                    .noneMatch(
                                                            name ->
                                                                    name.matches(
                                                                            ".*\\.(class|jar)"))
                                    ? "the code has no class and no jar"
                                    : null;
                    case NODE ->
                            Stream.of(".ts", ".mts", ".cts", ".tsx", "/index.ts")
                                    .map(stem::concat)
                                    .filter(names::contains)
                                    .map(file -> "the handler " + file + " is TypeScript")
                                    .findFirst()
                                    .orElse(null);
                    default -> null;
                };
        final boolean expectsBuild =
                function.layers().isEmpty()
                        && runtime == FunctionRuntime.NODE
                        && !methodOf(function.code()).isEmpty();
        if (lack != null || expectsBuild) {
            throw new BadCode(
                    Objects.toString(lack, "no file matches the handler " + function.handler())
                            + ": "
                            + howToBuild(function.code(), mayBuild));
        }
    }
}
