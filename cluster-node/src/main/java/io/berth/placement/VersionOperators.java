package io.berth.placement;

import static io.berth.placement.state.RecordTable.NONE;

import io.berth.migration.LevelRule;
import io.berth.placement.PlacementCommands.FunctionSettings;
import io.berth.placement.message.VersionMessages.ChangeFunction;
import io.berth.placement.message.VersionMessages.DeployFunction;
import io.berth.placement.message.VersionMessages.Guard;
import io.berth.placement.message.VersionMessages.ListVersions;
import io.berth.placement.message.VersionMessages.VersionPage;
import io.berth.placement.state.DeploymentTable;
import io.berth.placement.state.FunctionTable;
import io.berth.placement.state.Limits;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.VersionIndex;
import io.berth.schemas.protocol.FunctionAction;
import io.berth.schemas.protocol.RejectReason;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.wire.Qualifier;
import io.berth.wire.Route;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;

/**
 * Handles operator requests for versions and aliases. Each change names the revision it is based
 * on, so one of two concurrent changes is rejected and a retry is idempotent.
 */
public final class VersionOperators {
    static final int PAGE_FIXED_BYTES = 65;
    static final int QUALIFIER_FIXED_BYTES = 35;

    private final PlacementCore core;
    private final PlacementState state;
    private final VersionIndex index;
    private final DeploymentTable deployments;

    VersionOperators(final PlacementCore core) {
        this.core = core;
        state = core.state;
        index = state.versions;
        deployments = state.deployments;
    }

    public void change(final ChangeFunction change) {
        guarded(
                change.guard(),
                change.tenant(),
                change.name(),
                base -> base == NONE ? RejectReason.UNKNOWN_FUNCTION : apply(base, change));
    }

    public void deploy(final DeployFunction deploy) {
        final FunctionSettings settings = deploy.settings();
        guarded(deploy.guard(), settings.tenant(), settings.name(), base -> deploy(base, deploy));
    }

    /** Deploys the function atomically: all checks precede the first change. */
    private RejectReason deploy(final int before, final DeployFunction deploy) {
        final FunctionSettings settings = deploy.settings();
        if (!Limits.isIn(deploy.perSandbox(), 0, Limits.MAX_PER_SANDBOX)
                || isContradictory(before, deploy)) {
            return RejectReason.INVALID_ARGUMENT;
        }
        if (deploy.publish() && !core.versions.canPublish(before, settings, deploy.perSandbox())) {
            return RejectReason.TOO_MANY_FUNCTIONS;
        }
        final RejectReason reason = core.functionService.put(settings);
        if (reason != RejectReason.NONE) {
            return reason;
        }
        final int base = core.functionService.find(settings.tenant(), settings.name());
        if (deploy.isolatesTenantIds()) {
            state.functions.set(base, FunctionTable.TENANCY, FunctionTable.ISOLATES);
        }
        if (deploy.perSandbox() > 0) {
            core.functionService.setPerSandbox(base, deploy.perSandbox());
        }
        if (deploy.bookings() != null) {
            core.operators.setBookings(base, deploy.bookings());
        }
        return deploy.publish() ? core.versions.publish(base) : RejectReason.NONE;
    }

    /**
     * An existing function cannot begin to isolate tenant IDs, because its sandboxes are in use.
     */
    private boolean isContradictory(final int before, final DeployFunction deploy) {
        if (deploy.settings().kind() == SandboxKind.SERVER) {
            return deploy.perSandbox() > 1 || deploy.publish() || deploy.isolatesTenantIds();
        }
        return deploy.isolatesTenantIds()
                && (deploy.settings().provisionedConcurrency() > 0
                        || before != NONE
                                && state.functions.get(before, FunctionTable.TENANCY) == 0);
    }

    private void guarded(
            final Guard guard,
            final String tenant,
            final String name,
            final IntFunction<RejectReason> change) {
        if (core.epochs.refuses(guard.sessionId(), guard.correlationId())) {
            return;
        }
        int base = core.functionService.find(tenant, name);
        RejectReason reason = refusalOf(base, guard.document());
        if (reason == RejectReason.NONE && !isAsRead(base, guard)) {
            reason = isRepeat(base, guard) ? RejectReason.NONE : RejectReason.ALREADY_EXISTS;
        } else if (reason == RejectReason.NONE) {
            reason = change.apply(base);
            base = core.functionService.find(tenant, name);
            if (reason == RejectReason.NONE) {
                deployments.set(
                        index.deployment(base), DeploymentTable.LAST_CHANGE, guard.correlationId());
                deployments.set(index.deployment(base), DeploymentTable.DOCUMENT, guard.document());
                core.versions.changed(base);
            }
        }
        final boolean isDone = reason == RejectReason.NONE;
        core.operators.answer(
                guard.sessionId(),
                guard.correlationId(),
                isDone ? state.functionId(base) : 0,
                isDone ? index.number(index.newest(base)) : 0,
                reason);
    }

    private RejectReason refusalOf(final int base, final String document) {
        if (!state.level.has(LevelRule.VERSIONS)) {
            return RejectReason.UNSUPPORTED_VERSION;
        }
        if (base != NONE && state.functions.isVersion(base)
                || !"".equals(document) && !Limits.isSha256(document)) {
            return RejectReason.INVALID_ARGUMENT;
        }
        return core.operators.reasonOfList();
    }

    private boolean isAsRead(final int base, final Guard guard) {
        return base == NONE
                ? guard.functionId() == 0
                : guard.functionId() == state.functionId(base)
                        && guard.revision()
                                == deployments.get(
                                        index.deployment(base), DeploymentTable.REVISION);
    }

    private boolean isRepeat(final int base, final Guard guard) {
        return base != NONE
                && guard.correlationId() != 0
                && guard.correlationId()
                        == deployments.get(index.deployment(base), DeploymentTable.LAST_CHANGE);
    }

    private RejectReason apply(final int base, final ChangeFunction change) {
        if (!change.alias().isEmpty()) {
            return applyToAlias(base, change);
        }
        final int version = index.find(base, change.route().version());
        if (version == NONE) {
            return RejectReason.UNKNOWN_FUNCTION;
        }
        return switch (change.action()) {
            case DOCUMENT -> RejectReason.NONE;
            case PUBLISH -> core.versions.publish(base);
            case PROVISION -> core.versions.provision(version, change.provisioned());
            case ROLL_BACK -> core.versions.rollBack(version);
            case DELETE -> core.versions.delete(version);
            default -> RejectReason.INVALID_ARGUMENT;
        };
    }

    private RejectReason applyToAlias(final int base, final ChangeFunction change) {
        final int alias = index.findAlias(base, change.alias());
        if (alias == NONE) {
            return change.action() == FunctionAction.SET_ALIAS
                    ? core.aliases.create(base, change.alias(), change.route())
                    : RejectReason.UNKNOWN_FUNCTION;
        }
        return switch (change.action()) {
            case SET_ALIAS -> core.aliases.point(alias, change.route());
            case PROVISION -> core.aliases.provision(alias, change.provisioned());
            case ROLL_BACK -> core.aliases.rollBack(alias);
            case DELETE -> core.aliases.delete(alias);
            default -> RejectReason.INVALID_ARGUMENT;
        };
    }

    public void list(final ListVersions question) {
        final int base = core.functionService.find(question.tenant(), question.name());
        final VersionPage page = new VersionPage();
        page.reason = base == NONE ? core.operators.reasonOf(base) : refusalOf(base, "");
        if (page.reason == RejectReason.NONE) {
            final int row = index.deployment(base);
            page.functionId = state.functionId(base);
            page.revision = deployments.get(row, DeploymentTable.REVISION);
            page.nextVersion = core.versions.nextNumber(base);
            page.formerCode = deployments.get(row, DeploymentTable.FORMER_CODE);
            page.document = deployments.get(row, DeploymentTable.DOCUMENT);
            fill(page, qualifiers(base), question.cursor());
        }
        core.operators.send(page, question.sessionId(), question.correlationId());
    }

    private List<Qualifier> qualifiers(final int base) {
        final List<Qualifier> all = new ArrayList<>();
        for (int v = base; v != NONE; v = index.nextLive(v)) {
            all.add(
                    new Qualifier(
                            Qualifier.nameOf(index.number(v)),
                            Route.to(index.number(v)),
                            core.versions.ownProvisioned(v),
                            state.functions.get(v, FunctionTable.DEPLOYED_AT_NS),
                            0,
                            core.versions.hasFormer(v)));
        }
        for (int a = index.aliasesOf.first(base); a != NONE; a = index.aliasesOf.next(a)) {
            all.add(core.aliases.describe(a));
        }
        return all;
    }

    private static void fill(final VersionPage page, final List<Qualifier> all, final long cursor) {
        int bytes = PAGE_FIXED_BYTES + Limits.utf8Length(page.formerCode) + page.document.length();
        for (long at = cursor; at >= 0 && at < all.size(); at++) {
            final Qualifier one = all.get((int) at);
            bytes += QUALIFIER_FIXED_BYTES + one.name().length();
            if (bytes > Operators.PAGE_BYTES) {
                page.nextCursor = at;
                return;
            }
            page.items.add(one);
        }
    }
}
