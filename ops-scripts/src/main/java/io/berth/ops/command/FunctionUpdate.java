package io.berth.ops.command;

import io.berth.aws.FunctionName;
import io.berth.catalog.Catalog;
import io.berth.catalog.Change;
import io.berth.catalog.FunctionLabels;
import io.berth.catalog.ServerFunctions;
import io.berth.catalog.TenantIsolationMode;
import io.berth.client.DeployOptions;
import io.berth.client.FunctionInfo;
import io.berth.client.FunctionSettings;
import io.berth.errors.Failure;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.admin.Reports;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.Output;
import io.berth.schemas.protocol.BookingMode;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.wire.CodeContent;
import java.io.PrintStream;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Changes a function for {@code create}, {@code set} and {@code run}, and reports what changed. If
 * somebody else changes the function meanwhile, the update starts again from the new state.
 */
public final class FunctionUpdate {

    private final AdminSession cell;
    private final FunctionSettingsOptions given;
    private final Catalog catalog;
    private final Output output;

    public FunctionUpdate(
            final AdminSession cell, final FunctionSettingsOptions given, final Output output) {

        catalog = cell.catalog(output::warn);
        this.cell = cell;
        this.given = given;
        this.output = output;
    }

    /**
     * Replaces all settings; options that were not given get their defaults.
     *
     * @param keepsCode whether an existing function keeps its code, handler and environment.
     */
    public Map<String, Object> create(final FunctionSettings wanted, final boolean keepsCode) {
        return update(
                wanted.tenant(),
                wanted.name(),
                false,
                before ->
                        keepsCode && before != null
                                ? withCodeOf(before.settings(), wanted, given)
                                : wanted);
    }

    static FunctionSettings withCodeOf(
            final FunctionSettings current,
            final FunctionSettings wanted,
            final FunctionSettingsOptions given) {
        if (ServerFunctions.hasServers(current)) {
            return given.laidOn(
                    ServerFunctions.defaults(
                            current.tenant(), current.name(), current.takesHttp()));
        }
        final FunctionSettings kept =
                wanted.with(
                        s -> {
                            s.kind = current.kind();
                            s.code = current.code();
                        });
        return current.kind() == SandboxKind.PROCESS
                ? Checks.valid(() -> FunctionLabels.withRuntimeOf(current, kept))
                : kept;
    }

    /** Derives the new settings from the current ones with {@code plan}, which may be retried. */
    Map<String, Object> set(
            final String tenant,
            final String name,
            final Function<FunctionInfo, FunctionSettings> plan) {
        return update(tenant, name, true, plan);
    }

    private Map<String, Object> update(
            final String tenant,
            final String name,
            final boolean keepsOthers,
            final Function<FunctionInfo, FunctionSettings> plan) {
        final AtomicReference<FunctionInfo> before = new AtomicReference<>();
        final Supplier<Change.Deploy> deployment =
                () -> {
                    before.set(
                            keepsOthers
                                    ? cell.describeFunction(tenant, name)
                                    : cell.findFunction(tenant, name));
                    return new Change.Deploy(
                            plan.apply(before.get()), options(before.get(), keepsOthers));
                };
        if (cell.ownerOf(tenant, name) == null) {
            catalog.change(new FunctionName(tenant, name), read -> deployment.get());
        } else {
            // A published version has no revision to compare.
            final Change.Deploy deploy = deployment.get();
            if (!deploy.options().equals(DeployOptions.NONE)) {
                throw new Failure(
                        "a published version takes only 'set --provisioned': change its function, and publish again");
            }
            if (deploy.settings().provisionedConcurrency() > 0) {
                catalog.tenantIsolation.requireOff(
                        cell.nameOf(tenant, name), TenantIsolationMode.PROVISIONED);
            }
            cell.createFunction(deploy.settings());
        }
        return report(before.get(), cell.describeFunction(tenant, name));
    }

    private DeployOptions options(final FunctionInfo before, final boolean keepsOthers) {
        final int calls = before == null ? 1 : before.perSandbox();
        final BookingMode mode =
                before == null || before.bookings() == null
                        ? BookingMode.AUTO
                        : before.bookings().mode();
        final int wantedCalls = given.perSandbox(keepsOthers ? calls : 1);
        final BookingMode wantedMode = given.bookings(keepsOthers ? mode : BookingMode.AUTO);
        return new DeployOptions(
                wantedCalls == calls ? 0 : wantedCalls,
                wantedMode == mode ? null : wantedMode,
                false);
    }

    private Map<String, Object> report(final FunctionInfo before, final FunctionInfo now) {
        final PrintStream out = output.out();
        final FunctionSettings wanted = now.settings();
        out.println(
                "function %s/%s is at revision %s"
                        .formatted(wanted.tenant(), wanted.name(), now.version()));
        if (wanted.kind() == SandboxKind.HANDLER && CodeContent.in(wanted.code()).isEmpty()) {
            out.println(
                    "the jar cannot be read on this host, so changes to its content are not detected: give new code a new path");
        }
        if (before != null) {
            FunctionText.changes(before, now, catalog).forEach(out::println);
        }
        return Reports.of(now);
    }
}
