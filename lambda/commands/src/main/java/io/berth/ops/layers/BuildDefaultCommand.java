package io.berth.ops.layers;

import io.berth.code.BadCode;
import io.berth.config.ProcessProperties;
import io.berth.errors.Errors;
import io.berth.errors.Failure;
import io.berth.errors.UserError;
import io.berth.manifest.FunctionRuntime;
import io.berth.ops.cli.WritingCommand;
import io.berth.worker.runtime.DefaultLayers;
import io.berth.worker.runtime.Offer;
import io.berth.worker.runtime.RuntimeSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code berth layers build-default}. */
@Command(
        name = "build-default",
        description = {
            "Installs the AWS SDK as the default layer of this host's workers, so that functions need not pack it.",
            "Run it on each worker's host. It uses pip, npm and gem, and replaces an earlier layer. New sandboxes use the layer without a restart of the worker."
        })
public final class BuildDefaultCommand extends WritingCommand {
    @Parameters(
            paramLabel = "RUNTIME",
            description =
                    "python, node or ruby, or one version such as python3.9 (default: those that this host has).")
    private List<String> names = List.of();

    @Option(
            names = "--into",
            paramLabel = "DIR",
            description =
                    "The directory of berth.worker.default.layers (default: /usr/local/share/berth/layers for root, otherwise ~/.local/share/berth/layers).")
    private Path root;

    @Option(
            names = "--package",
            paramLabel = "NAME",
            description =
                    "Also install this package or version, as pip, npm or gem names it; repeatable. Needs one RUNTIME.")
    private List<String> packages = List.of();

    @Option(
            names = "--copy-from",
            paramLabel = "PYTHON",
            description = "Copy boto3 from this Python instead of downloading it.")
    private String source;

    @Option(
            names = "--allow-old-sdk",
            description =
                    "Accept a boto3 before 1.28, which sends its requests to AWS unless the code names an endpoint.")
    private boolean allowsOldSdk;

    @Override
    public void run() {
        final Map<FunctionRuntime, Offer> offers =
                RuntimeSettings.read(
                                new ProcessProperties(new Properties(), Map.of(), new Properties()))
                        .offers();
        final List<SdkLayer> layers = layers(offers);
        if (!packages.isEmpty() && (layers.size() > 1 || source != null)) {
            throw new UserError("--package needs one RUNTIME, and cannot be used with --copy-from");
        }
        if (source != null
                && layers.stream().noneMatch(layer -> layer.runtime() == FunctionRuntime.PYTHON)) {
            throw new UserError("--copy-from applies only to the runtime python");
        }
        final boolean isRoot = System.getProperty("user.name").equals("root");
        final Path into =
                root != null ? root : isRoot ? DefaultLayers.SYSTEM : DefaultLayers.ofUser();
        final List<String> failures = new ArrayList<>();
        for (final SdkLayer layer : layers) {
            output.err().println("building the default layer of " + layer.name() + " ...");
            try {
                final Path built =
                        layer.build(into.toAbsolutePath(), packages, source, allowsOldSdk);
                out.println(layer.name() + ": " + built);
            } catch (final IOException failed) {
                failures.add(layer.name() + ": " + Errors.reason(failed));
            }
        }
        if (!failures.isEmpty()) {
            throw new Failure(
                    "cannot build the layer of " + String.join("; nor that of ", failures));
        }
    }

    private List<SdkLayer> layers(final Map<FunctionRuntime, Offer> offers) {
        final List<SdkLayer> layers =
                names.isEmpty()
                        ? SdkLayer.RUNTIMES.stream()
                                .filter(offers::containsKey)
                                .map(runtime -> new SdkLayer(runtime, "", offers.get(runtime)))
                                .toList()
                        : names.stream().map(name -> named(name, offers)).distinct().toList();
        if (layers.isEmpty()) {
            throw new UserError("this host has no python3, node or ruby: install one first");
        }
        return layers;
    }

    private static SdkLayer named(final String name, final Map<FunctionRuntime, Offer> offers) {
        final String unknown = "RUNTIME must be python, node or ruby, not '" + name + "'";
        final FunctionRuntime runtime;
        try {
            runtime = FunctionRuntime.parse(name);
        } catch (final BadCode other) {
            throw new UserError(unknown, other);
        }
        if (!SdkLayer.RUNTIMES.contains(runtime)) {
            throw new UserError(unknown);
        }
        final String version = runtime.versionIn(name);
        final Offer offer = offers.get(runtime);
        if (offer == null || !version.isEmpty() && !offer.versions().containsKey(version)) {
            throw new UserError(
                    "this host has no "
                            + runtime.nameOf(version)
                            + ": 'berth doctor' lists its runtimes");
        }
        return new SdkLayer(runtime, version, offer);
    }
}
