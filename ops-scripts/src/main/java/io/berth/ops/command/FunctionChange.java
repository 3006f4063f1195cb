package io.berth.ops.command;

import io.berth.catalog.DeclaredOptions;
import io.berth.catalog.Deployment;
import io.berth.catalog.WorkerLabels;
import io.berth.client.FunctionSettings;
import io.berth.code.BadCode;
import io.berth.code.FunctionRuntime;
import io.berth.code.Layer;
import io.berth.code.Manifest;
import io.berth.code.RuntimeChoice;
import io.berth.errors.Errors;
import io.berth.errors.Failure;
import io.berth.errors.UserError;
import io.berth.ops.Output;
import io.berth.ops.cell.AdminSession;
import io.berth.ops.code.ClusterLayers;
import io.berth.ops.code.EntryPoint;
import io.berth.ops.code.LocalCode;
import io.berth.ops.output.PlainText;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.wire.CodeContent;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** A function's new settings and packed code, built from options. Closing deletes the pack. */
final class FunctionChange implements AutoCloseable {
    private FunctionSettings wanted;

    /** The new manifest without its sandbox options, or null if nothing needs to be stored. */
    private Manifest manifest;

    /** The new code, or null if the function keeps its archive. */
    private LocalCode local;

    private DeclaredOptions declared;

    private final CodeOptions options;
    private final Output output;

    /**
     * Prepares the change locally, without changing the cluster.
     *
     * @param code the path of the new code, or null if none was given.
     * @param stored supplies the manifest of {@code base}; called only for a process function.
     */
    FunctionChange(
            final FunctionSettings base,
            final FunctionSettingsOptions settings,
            final CodeOptions options,
            final Path code,
            final Supplier<Manifest> stored,
            final Output output) {
        this.options = options;
        this.output = output;
        final boolean wasProcess = base.kind() == SandboxKind.PROCESS;
        final String handler = settings.handler();
        wanted = settings.laidOn(base);
        try {
            if (code == null && !options.isIsolated() && !wasProcess) {
                Checks.check(
                        handler == null || handler.contains("#"),
                        "--handler must have the form path/of.jar#class.Name");
                Checks.check(
                        !options.isGiven(),
                        "--runtime, sandbox options and environment variables need --code, or --isolated with --handler JAR#CLASS; to change those of deployed code, use 'berth functions set'");
            } else if (code != null || handler != null || options.isGiven()) {
                plan(code, handler, wasProcess ? stored.get() : null);
            } else {
                wanted = Deployment.withRuntimeOf(base, wanted);
            }
        } catch (final BadCode ex) {
            close();
            throw new UserError(ex.getMessage(), ex);
        }
    }

    private void plan(final Path code, final String handler, final Manifest former) {
        final Map<String, String> environment =
                options.laidOn(former == null ? Map.of() : former.environment());
        Checks.check(
                code == null || handler == null || !handler.contains("#"),
                "with --code, --handler must name only the class, without JAR#");
        Checks.check(
                code == null || !code.toString().isEmpty(),
                "the path of the code is empty: use '.' for the current directory");
        EntryPoint entry = entryPoint(handler, former);
        declared = new DeclaredOptions(wanted.name(), former);
        options.applyTo(declared);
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
            declared.deployNewCode();
        }
        manifest =
                new Manifest(
                        wanted.tenant(),
                        entry.runtime(),
                        local == null ? former.archive() : local.archive().digest(),
                        local == null ? former.archiveBytes() : local.archive().bytes(),
                        entry.handler(),
                        environment,
                        former == null ? Map.of() : former.attributes());
    }

    private boolean hasLayers() {
        return !(options.layers() == null ? declared.declared().layers() : options.layers())
                .isEmpty();
    }

    /** Keeps the previous handler unless the runtime changes or a handler is given. */
    private EntryPoint entryPoint(final String handler, final Manifest former) {
        final FunctionRuntime runtime = options.runtime();
        return former == null || runtime != null && !runtime.isSameLanguage(former.runtime())
                ? new EntryPoint(runtime, handler)
                : new EntryPoint(former.runtime(), handler == null ? former.handler() : handler);
    }

    /** Uploads any new code to the nodes, and returns the settings that refer to it. */
    FunctionSettings store(final AdminSession cell, final ConnectOptions connection) {
        if (manifest == null) {
            return wanted;
        }
        cell.checkBookings("a function in a process");
        try {
            if (options.layers() != null) {
                final List<Layer> layers =
                        new ClusterLayers(cell, connection.code())
                                .resolve(
                                        wanted.tenant(),
                                        options.layers(),
                                        declared.declared().layers());
                declared.set(draft -> draft.layers = layers);
            }
            declared.warnings().forEach(this::warn);
            final Manifest complete = declared.applyTo(manifest);
            final RuntimeChoice choice =
                    WorkerLabels.choose(connection.anyNode(), wanted, complete, this::warn);
            final FunctionSettings stored =
                    Deployment.store(
                            connection.code(),
                            wanted,
                            complete,
                            local == null ? null : local.archive(),
                            choice);
            output.out()
                    .println(
                            PlainText.printable(
                                    "stored %s kB of code, for %s"
                                            .formatted(
                                                    PlainText.number(manifest.archiveBytes() / 1e3),
                                                    EntryPoint.optionsOf(complete))));
            return stored;
        } catch (final BadCode ex) {
            throw new UserError(ex.getMessage(), ex);
        } catch (final IOException ex) {
            throw new Failure(Errors.reason(ex), ex);
        }
    }

    private void warn(final String warning) {
        output.tell("warning: " + warning);
    }

    private void note(final String line) {
        output.err().println("berth: " + line);
    }

    @Override
    public void close() {
        if (local != null) {
            local.close();
        }
    }
}
