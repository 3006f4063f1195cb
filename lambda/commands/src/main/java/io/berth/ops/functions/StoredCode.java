package io.berth.ops.functions;

import io.berth.aws.FunctionName;
import io.berth.catalog.Catalog;
import io.berth.client.FunctionSettings;
import io.berth.functions.Manifests;
import io.berth.manifest.Manifest;
import io.berth.ops.cli.Output;
import io.berth.ops.command.FunctionCode;
import io.berth.ops.command.FunctionSettingsOptions;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options for code that the cluster stores: an archive, an image or a jar. */
public final class StoredCode extends FunctionCode {
    @Option(
            names = "--code",
            paramLabel = "PATH",
            description = "The code: a directory, zip, jar or script, at most 250 MB unpacked.")
    private Path code;

    @Mixin private ImageOptions image;
    @Mixin private CodeOptions process;

    @Override
    public boolean isGiven() {
        return process.isGiven() || image.isGiven() || code != null;
    }

    @Override
    public Optional<String> source() {
        return image.hasImage()
                ? Optional.of("--image")
                : Optional.ofNullable(code).map(path -> "--code");
    }

    @Override
    public Prepared prepare(
            final FunctionSettings base,
            final FunctionSettingsOptions settings,
            final Supplier<Catalog> catalog,
            final Output output) {
        final Supplier<Manifest> stored =
                catalog == null ? null : () -> Manifests.any(catalog.get(), base);
        return new FunctionChange(base, settings, process, image, code, stored, output);
    }

    @Override
    public Optional<String> confirm(final Catalog catalog, final FunctionName name) {
        return process.confirmDeadLetterQueue(catalog, name);
    }
}
