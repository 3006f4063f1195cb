package io.berth.ops.functions;

import io.berth.catalog.Catalog;
import io.berth.catalog.FunctionLabels;
import io.berth.catalog.ServerFunctions;
import io.berth.client.FunctionSettings;
import io.berth.code.BadCode;
import io.berth.errors.UserError;
import io.berth.functions.FunctionDefinition;
import io.berth.functions.ImageCatalog;
import io.berth.functions.ImageOrigin;
import io.berth.functions.LambdaCatalog;
import io.berth.image.ResolvedImage;
import io.berth.manifest.FunctionRuntime;
import io.berth.manifest.Layer;
import io.berth.manifest.Manifest;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.Output;
import io.berth.ops.code.EntryPoint;
import io.berth.ops.code.LocalCode;
import io.berth.ops.command.FunctionCode;
import io.berth.ops.command.FunctionSettingsOptions;
import io.berth.ops.runtimes.RuntimeAdvice;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.text.PlainText;
import io.berth.wire.CodeContent;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import org.agrona.CloseHelper;

/** A function's new settings and packed code, built from options. Closing deletes the pack. */
final class FunctionChange implements FunctionCode.Prepared {
    private FunctionSettings wanted;

    /** It is null if nothing needs to be stored. */
    private FunctionDefinition definition;

    /** The new code, or null if the function keeps its archive. */
    private LocalCode local;

    /** The change of an in-process function, or null. */
    private JarChange jar;

    /** The new image, or null. */
    private ResolvedImage resolved;

    private final CodeOptions options;
    private final ImageOptions image;
    private final Output output;

    /**
     * Prepares the change locally, without changing the cluster.
     *
     * @param code the path of the new code, or null if none was given.
     * @param stored supplies the manifest of {@code base}, if it has one; null for a new function.
     */
    FunctionChange(
            final FunctionSettings base,
            final FunctionSettingsOptions settings,
            final CodeOptions options,
            final ImageOptions image,
            final Path code,
            final Supplier<Manifest> stored,
            final Output output) {
        this.options = options;
        this.image = image;
        this.output = output;
        final boolean wasProcess = base.kind() == SandboxKind.PROCESS;
        final String handler = settings.handler();
        wanted = settings.laidOn(base);
        if (ServerFunctions.hasServers(base)
                && (code != null || handler != null || options.isGiven() || image.isGiven())) {
            throw ServerFunctions.takesNoCode(base);
        }
        try {
            if (image.isGiven()
                    || ImageCatalog.isImage(base)
                            && (code != null || handler != null || options.isGiven())) {
                Checks.check(
                        image.hasImage() || ImageCatalog.isImage(base),
                        "--entrypoint, --command and --workdir need --image; to change those of a deployed image, use 'berth functions set'");
                Checks.check(
                        code == null
                                && handler == null
                                && options.runtime() == null
                                && !options.isIsolated()
                                && (options.layers() == null || options.layers().isEmpty()),
                        "an image function takes no --code, --runtime, --handler, --isolated or --layer: use --image and --command");
                planImage(wasProcess ? stored.get() : null);
            } else if (code == null && !options.isIsolated() && !wasProcess) {
                Checks.check(
                        handler == null || handler.contains("#"),
                        "--handler must have the form path/of.jar#class.Name");
                final boolean isJar = wanted.kind() == SandboxKind.HANDLER;
                Checks.check(
                        isJar
                                ? !options.isGivenExcept("--env", "--env-file", "--unset-env")
                                : !options.isGiven(),
                        isJar
                                ? "an in-process function takes variables, but no --runtime, --secret or sandbox options: add --isolated"
                                : "--runtime, sandbox options and environment variables need --code or --handler JAR#CLASS; to change those of deployed code, use 'berth functions set'");
                if (isJar && (handler != null || options.isGiven())) {
                    jar = new JarChange(base, wanted, options, output);
                }
            } else if (code != null || handler != null || options.isGiven()) {
                plan(
                        code,
                        handler,
                        wasProcess ? stored.get() : null,
                        wasProcess || stored == null ? null : stored.get());
            } else {
                wanted = FunctionLabels.withRuntimeOf(base, wanted);
            }
        } catch (final BadCode ex) {
            close();
            throw new UserError(ex.getMessage(), ex);
        }
    }

    /** {@code ofJar} is the manifest of an in-process function, whose variables move with it. */
    private void plan(
            final Path code, final String handler, final Manifest former, final Manifest ofJar) {
        definition = new FunctionDefinition(wanted, former);
        if (ofJar != null) {
            definition.environment = ofJar.environment();
            definition.keepLiteralsOf(ofJar);
        }
        definition.environment = options.laidOn(definition.environment);
        Checks.check(
                code == null || handler == null || !handler.contains("#"),
                "with --code, --handler must name only the class, without JAR#");
        Checks.check(
                code == null || !code.toString().isEmpty(),
                "the path of the code is empty: use '.' for the current directory");
        EntryPoint entry = entryPoint(handler, former);
        options.applyTo(definition);
        if (code != null) {
            local = LocalCode.of(code, entry, hasLayers(), this::note);
        } else if (wanted.kind() == SandboxKind.HANDLER) {
            final String[] parts = CodeContent.without(wanted.code()).split("#", 2);
            Checks.check(parts.length == 2, "--isolated needs --handler JAR#CLASS");
            local =
                    LocalCode.of(
                            Path.of(parts[0]),
                            new EntryPoint(FunctionRuntime.HANDLER, parts[1]),
                            hasLayers(),
                            this::note);
        } else {
            Checks.check(former != null, "--isolated needs --handler JAR#CLASS");
            Checks.check(entry.handler() != null, "changing --runtime needs --code or --handler");
        }
        if (local != null) {
            entry = local.entry();
            definition.upload(local.archive());
        }
        definition.runtime = entry.runtime();
        definition.handler = entry.handler();
        definition.manifest(); // This rejects invalid settings before a cluster is needed.
    }

    private void planImage(final Manifest former) {
        definition = new FunctionDefinition(wanted, former);
        definition.environment = options.laidOn(definition.environment);
        options.applyTo(definition);
        image.applyTo(definition);
        if (image.hasImage()) {
            resolved = image.resolve(definition);
        }
        definition.manifest();
    }

    private boolean hasLayers() {
        return !(options.layers() == null
                        ? definition.options.declared().layers()
                        : options.layers())
                .isEmpty();
    }

    /** Keeps the previous handler unless the runtime changes or a handler is given. */
    private EntryPoint entryPoint(final String handler, final Manifest former) {
        final FunctionRuntime runtime = options.runtime();
        return former == null || runtime != null && !runtime.isSameLanguage(former.runtime())
                ? new EntryPoint(runtime, handler)
                : new EntryPoint(former.runtime(), handler == null ? former.handler() : handler);
    }

    @Override
    public FunctionSettings store(final AdminSession cell) {
        if (jar != null) {
            return jar.store(cell);
        }
        if (definition == null) {
            return wanted;
        }
        final Catalog catalog = cell.catalog(output::warn);
        options.checkDeadLetterQueue(catalog, wanted.tenant());
        if (options.layers() != null) {
            final List<Layer> current = definition.options.declared().layers();
            final List<Layer> layers =
                    LambdaCatalog.of(catalog)
                            .layers(all -> all.resolve(wanted.tenant(), options.layers(), current));
            definition.options.set(draft -> draft.layers = layers);
        }
        if (resolved != null) {
            image.store(resolved, definition, catalog, output);
        }
        final FunctionSettings stored = definition.store(catalog, output::warn);
        final Manifest manifest = definition.manifest();
        if (manifest.isImage()) {
            output.out()
                    .println(
                            "the image is "
                                    + PlainText.printable(ImageOrigin.of(manifest).resolvedUri()));
            return stored;
        }
        if (local != null && !hasLayers()) {
            final String named = manifest.options().runtimeName();
            final RuntimeAdvice advice = RuntimeAdvice.ofCluster(catalog.nodes, wanted.tenant());
            advice.checkImports(
                    wanted.name(),
                    named.isEmpty() ? manifest.runtime().text() : named,
                    List.of(local.archive()));
            advice.warnings().forEach(output::warn);
        }
        final String size = PlainText.number(manifest.archiveBytes() / 1e3);
        final String entry = PlainText.printable(EntryPoint.optionsOf(manifest));
        output.out().printf("stored %s kB of code, for %s%n", size, entry);
        return stored;
    }

    private void note(final String line) {
        output.err().println("berth: " + line);
    }

    @Override
    public void close() {
        CloseHelper.quietClose(resolved);
        if (local != null) {
            local.close();
        }
    }
}
