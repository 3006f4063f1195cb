package io.berth.ops.command;

import io.berth.catalog.Deployment;
import io.berth.client.DeployOptions;
import io.berth.client.FunctionInfo;
import io.berth.client.FunctionSettings;
import io.berth.client.FunctionVersions;
import io.berth.code.Manifest;
import io.berth.errors.Failure;
import io.berth.ops.Output;
import io.berth.ops.cell.AdminSession;
import io.berth.ops.cell.Reports;
import io.berth.schemas.protocol.BookingMode;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.wire.CodeContent;
import java.io.PrintStream;
import java.util.Map;
import java.util.function.Function;

/**
 * Changes a function for {@code create}, {@code set} and {@code run}, and reports what changed. If
 * somebody else changes the function meanwhile, the update starts again from the new state.
 */
final class FunctionUpdate {
    private static final int MAX_ATTEMPTS = 10;

    private final AdminSession cell;
    private final FunctionSettingsOptions given;
    private final Function<FunctionInfo, Manifest> manifests;
    private final Output output;

    /** {@code manifests} returns null if a function's manifest cannot be read. */
    FunctionUpdate(
            final AdminSession cell,
            final FunctionSettingsOptions given,
            final Function<FunctionInfo, Manifest> manifests,
            final Output output) {
        this.manifests = manifests;
        this.cell = cell;
        this.given = given;
        this.output = output;
    }

    /**
     * Replaces all settings; options that were not given get their defaults.
     *
     * @param keepsCode whether an existing function keeps its code, handler and environment.
     */
    Map<String, Object> create(final FunctionSettings wanted, final boolean keepsCode) {
        return update(
                wanted.tenant(),
                wanted.name(),
                false,
                before ->
                        keepsCode && before != null
                                ? withCodeOf(before.settings(), wanted)
                                : wanted);
    }

    private static FunctionSettings withCodeOf(
            final FunctionSettings current, final FunctionSettings wanted) {
        final FunctionSettings kept =
                wanted.with(
                        s -> {
                            s.kind = current.kind();
                            s.code = current.code();
                        });
        return current.kind() == SandboxKind.PROCESS
                ? Checks.valid(() -> Deployment.withRuntimeOf(current, kept))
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
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            // The revision is read first, so it is never newer than the settings.
            final FunctionVersions read = cell.revisionOf(tenant, name);
            final FunctionInfo before =
                    keepsOthers
                            ? cell.describeFunction(tenant, name)
                            : cell.findFunction(tenant, name);
            final FunctionSettings wanted = plan.apply(before);
            final DeployOptions options = options(before, keepsOthers);
            if (read == null && !options.equals(DeployOptions.NONE)) {
                throw new Failure(
                        "a published version takes only 'set --provisioned': change its function, and publish again");
            }
            if (cell.deploy(read, wanted, options)) {
                return report(before, wanted);
            }
        }
        throw new Failure(
                "cannot change function %s/%s: it keeps being changed concurrently; try again"
                        .formatted(tenant, name));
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

    private Map<String, Object> report(final FunctionInfo before, final FunctionSettings wanted) {
        final PrintStream out = output.out();
        final FunctionInfo now = cell.describeFunction(wanted.tenant(), wanted.name());
        out.println(
                "function %s/%s is at revision %s"
                        .formatted(wanted.tenant(), wanted.name(), now.version()));
        if (wanted.kind() == SandboxKind.HANDLER && CodeContent.in(wanted.code()).isEmpty()) {
            out.println(
                    "the jar cannot be read on this host, so changes to its content are not detected: give new code a new path");
        }
        if (before != null) {
            FunctionText.changes(before, now, manifests).forEach(out::println);
        }
        return Reports.of(now);
    }
}
