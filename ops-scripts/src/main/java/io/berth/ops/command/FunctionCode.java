package io.berth.ops.command;

import io.berth.aws.FunctionName;
import io.berth.catalog.Catalog;
import io.berth.catalog.FunctionLabels;
import io.berth.catalog.ServerFunctions;
import io.berth.client.FunctionSettings;
import io.berth.errors.Errors;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.Output;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.wire.CodeContent;
import java.util.Optional;
import java.util.function.Supplier;
import picocli.CommandLine.Command;

/**
 * The options of {@code berth functions create} and {@code set} that give a function its code. The
 * balancer alone has none and stores no code: each worker reads a handler's jar from its own disk.
 */
@Command
public class FunctionCode {
    /** A change that has been checked and packed, but not sent. Closing deletes its files. */
    public interface Prepared extends AutoCloseable {
        /** Uploads any new code to the nodes, and returns the settings that refer to it. */
        FunctionSettings store(AdminSession cell);

        @Override
        default void close() {}
    }

    /** Returns whether any of these options was given. */
    public boolean isGiven() {
        return false;
    }

    /** Returns the option that names new code, if one was given. */
    public Optional<String> source() {
        return Optional.empty();
    }

    /**
     * Prepares a change without changing the cluster.
     *
     * @param catalog supplies the catalog that has {@code base}; null for a new function.
     */
    public Prepared prepare(
            final FunctionSettings base,
            final FunctionSettingsOptions settings,
            final Supplier<Catalog> catalog,
            final Output output) {
        final String handler = settings.handler();
        if (handler != null) {
            if (ServerFunctions.hasServers(base)) {
                throw ServerFunctions.takesNoCode(base);
            }
            Checks.check(
                    base.kind() != SandboxKind.PROCESS
                            && CodeContent.withoutManifest(base.code()).equals(base.code()),
                    Errors.needsPlatform("changing code that the cluster stores"));
            Checks.check(
                    handler.contains("#"), "--handler must have the form path/of.jar#class.Name");
        }
        final FunctionSettings wanted = settings.laidOn(base);
        return cell ->
                base.kind() == SandboxKind.PROCESS
                        ? Checks.valid(() -> FunctionLabels.withRuntimeOf(base, wanted))
                        : wanted;
    }

    /** Returns a warning about a stored change that has not taken full effect. */
    public Optional<String> confirm(final Catalog catalog, final FunctionName name) {
        return Optional.empty();
    }
}
