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
import io.berth.placement.state.TenantTable;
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
 * Manages published versions and rollback. A version is stored as a separate function, NAME:N,
 * whose code and sandbox settings are immutable and whose limits follow those of NAME.
 */
public final class Versions {

    static final int PAGE_FIXED_BYTES = 65;

    static final int QUALIFIER_FIXED_BYTES = 35;
    private final PlacementCore core;
    private final PlacementState state;
    private final VersionIndex index;
    private final FunctionTable functions;
    private final DeploymentTable deployments;

    Versions(final PlacementCore core) {
        this.core = core;
        state = core.state;
        index = state.versions;
        functions = state.functions;
        deployments = state.deployments;
    }

    /** Saves the function's current deployment for rollback, before a new one replaces it. */
    void beforeDeployment(final int function) {
        if (!state.level.has(LevelRule.VERSIONS)) {
            return;
        }
        functions.set(function, FunctionTable.DEPLOYED_AT_NS, state.time.timestampNs());
        if (functions.get(function, FunctionTable.KIND) == SandboxKind.NONE.value()) {
            return; // a new function has no previous deployment
        }
        final int row = index.deployment(function);
        deployments.set(
                row, DeploymentTable.FORMER_KIND, functions.get(function, FunctionTable.KIND));
        deployments.set(
                row, DeploymentTable.FORMER_CODE, functions.get(function, FunctionTable.CODE));
        deployments.set(
                row,
                DeploymentTable.FORMER_MEMORY_MB,
                functions.get(function, FunctionTable.MEMORY_MB));
        deployments.set(
                row,
                DeploymentTable.FORMER_TIMEOUT_NS,
                functions.get(function, FunctionTable.TIMEOUT_NS));
        deployments.set(
                row,
                DeploymentTable.FORMER_START_UP_NS,
                functions.get(function, FunctionTable.EXPECTED_START_UP_NS));
        deployments.set(
                row, DeploymentTable.FORMER_LABELS, functions.get(function, FunctionTable.LABELS));
        deployments.set(
                row,
                DeploymentTable.FORMER_MORE_SLOTS,
                functions.get(function, FunctionTable.MORE_SLOTS));
    }

    /** Propagates changed limits or aliases of a function to its versions. */
    void changed(final int base) {
        if (!state.level.has(LevelRule.VERSIONS) || functions.isVersion(base)) {
            return;
        }
        revise(base);
        for (int v = index.nextLive(base); v != NONE; v = index.nextLive(v)) {
            final int provisioned =
                    ownProvisioned(v) + core.aliases.provisioned(base, index.number(v));
            final FunctionSettings now = core.functionService.settings(v);
            final FunctionSettings wanted = withLimitsOf(base, now, now.name(), provisioned);
            if (!wanted.equals(now)) {
                core.functionService.update(v, wanted);
            }
        }
    }

    private void revise(final int base) {
        deployments.add(index.deployment(base), DeploymentTable.REVISION, 1);
    }

    private FunctionSettings withLimitsOf(
            final int base,
            final FunctionSettings sandbox,
            final String name,
            final int provisioned) {
        return new FunctionSettings(
                sandbox.tenant(),
                name,
                sandbox.kind(),
                sandbox.code(),
                sandbox.timeoutNs(),
                functions.get(base, FunctionTable.KEEP_ALIVE_NS),
                sandbox.expectedStartUpNs(),
                sandbox.memoryMb(),
                functions.get(base, FunctionTable.RESERVED_CONCURRENCY),
                functions.get(base, FunctionTable.MAX_QUEUED),
                provisioned,
                functions.get(base, FunctionTable.SCALE_UP_SIZE),
                sandbox.labels());
    }

    // ---- publish, delete

    RejectReason publish(final int base) {
        if (functions.hasServers(base)) {
            return RejectReason.INVALID_ARGUMENT;
        }
        final FunctionSettings settings = core.functionService.settings(base);
        if (isPublished(base, settings, functions.perSandbox(base))) {
            return RejectReason.NONE;
        }
        if (!hasRoomForVersion(base, settings)) {
            return RejectReason.TOO_MANY_FUNCTIONS;
        }
        final int number = nextNumber(base);
        final int version = functions.allocate();
        index.addVersion(base, version, number);
        functions.set(version, FunctionTable.TENANCY, functions.get(base, FunctionTable.TENANCY));
        functions.set(
                version, FunctionTable.MORE_SLOTS, functions.get(base, FunctionTable.MORE_SLOTS));
        core.functionService.create(
                version,
                functions.get(base, FunctionTable.TENANT),
                withLimitsOf(base, settings, settings.name() + ':' + number, 0));
        // The reservation is now shared, so a version's freed slot can serve queued calls.
        core.scheduler.mark(base);
        return RejectReason.NONE;
    }

    /**
     * Returns whether {@link #publish} would succeed after applying these settings.
     *
     * @param base the function, or -1 if it is about to be created.
     * @param perSandbox the new slots per sandbox, or 0 if unchanged.
     */
    boolean canPublish(final int base, final FunctionSettings settings, final int perSandbox) {
        if (hasRoomForVersion(base, settings)) {
            return true;
        }
        // The labels are compared as text first, because isSameSandbox would register new ones.
        return base != NONE
                && core.functionService
                        .settings(index.newest(base))
                        .labels()
                        .equals(settings.labels())
                && isPublished(
                        base, settings, perSandbox == 0 ? functions.perSandbox(base) : perSandbox);
    }

    private boolean isPublished(
            final int base, final FunctionSettings settings, final int perSandbox) {
        final int newest = index.newest(base);
        return newest != base
                && core.functionService.isSameSandbox(newest, settings)
                && functions.perSandbox(newest) == perSandbox;
    }

    private boolean hasRoomForVersion(final int base, final FunctionSettings settings) {
        if (base == NONE) {
            return functions.capacity() - functions.size() >= 2
                    && nextNumber(settings.tenant(), settings.name(), 0) != 0;
        }
        int versions = 0;
        for (int v = functions.nextVersion(base); v != NONE; v = functions.nextVersion(v)) {
            versions++;
        }
        return versions < Qualifier.MAX_VERSIONS && !functions.isFull() && nextNumber(base) != 0;
    }

    /** Returns the next version number whose NAME:N no ordinary function uses, or 0 if none. */
    int nextNumber(final int base) {
        return nextNumber(
                state.tenants.get(functions.get(base, FunctionTable.TENANT), TenantTable.NAME),
                functions.get(base, FunctionTable.NAME),
                deployments.get(index.deployment(base), DeploymentTable.NUMBER));
    }

    private int nextNumber(final String tenant, final String name, final int last) {
        int number =
                state.level.isAtLeast(Qualifier.EPOCH_LEVEL)
                        ? Math.max(last, Qualifier.versionFloor(state.cellEpoch()))
                        : last;
        for (int i = 0; i < Qualifier.MAX_VERSIONS && number < Integer.MAX_VALUE; i++) {
            number++;
            if (core.functionService.find(tenant, name + ':' + number) == NONE) {
                return number;
            }
        }
        return 0;
    }

    boolean isNameTaken(final int base, final String qualifier) {
        final String name = functions.get(base, FunctionTable.NAME) + ':' + qualifier;
        return state.functionsByName.getValue(
                        PlacementState.functionKey(functions.get(base, FunctionTable.TENANT), name))
                != NONE;
    }

    RejectReason delete(final int version) {
        if (!functions.isVersion(version) || core.aliases.leadTo(version)) {
            return RejectReason.INVALID_ARGUMENT;
        }
        core.functionService.delete(version);
        return RejectReason.NONE;
    }

    /** Deletes a function's aliases and versions; for a version, bumps its function's revision. */
    void beforeDelete(final int function) {
        if (functions.isVersion(function)) {
            revise(functions.baseOf(function));
            return;
        }
        while (!index.aliasesOf.isEmpty(function)) {
            core.aliases.delete(index.aliasesOf.first(function));
        }
        int version = index.nextLive(function);
        while (version != NONE) {
            final int next = index.nextLive(version);
            core.functionService.delete(version);
            version = next;
        }
    }

    // ---- rollback

    boolean hasFormer(final int function) {
        return deployments.get(index.deployment(function), DeploymentTable.FORMER_KIND)
                != SandboxKind.NONE.value();
    }

    /** Redeploys the given version or, given the function itself, its previous deployment. */
    RejectReason rollBack(final int to) {
        final int base = functions.baseOf(to);
        if (to == base && !hasFormer(base)) {
            return RejectReason.INVALID_ARGUMENT;
        }
        final FunctionSettings now = core.functionService.settings(base);
        final int slots =
                to == base
                        ? 1
                                + deployments.get(
                                        index.deployment(base), DeploymentTable.FORMER_MORE_SLOTS)
                        : functions.perSandbox(to);
        core.functionService.update(
                base,
                to == base
                        ? former(index.deployment(base), now)
                        : withLimitsOf(
                                base,
                                core.functionService.settings(to),
                                now.name(),
                                now.provisionedConcurrency()),
                slots);
        return RejectReason.NONE;
    }

    private FunctionSettings former(final int row, final FunctionSettings now) {
        return new FunctionSettings(
                now.tenant(),
                now.name(),
                SandboxKind.get((short) deployments.get(row, DeploymentTable.FORMER_KIND)),
                deployments.get(row, DeploymentTable.FORMER_CODE),
                deployments.get(row, DeploymentTable.FORMER_TIMEOUT_NS),
                now.keepAliveNs(),
                deployments.get(row, DeploymentTable.FORMER_START_UP_NS),
                deployments.get(row, DeploymentTable.FORMER_MEMORY_MB),
                now.reservedConcurrency(),
                now.maxQueued(),
                now.provisionedConcurrency(),
                now.scaleUpSize(),
                state.labels.text(deployments.get(row, DeploymentTable.FORMER_LABELS)));
    }

    // ---- provisioned sandboxes

    /** Updates a version's provisioned concurrency, and rejects a change to any other setting. */
    RejectReason put(final int version, final FunctionSettings settings) {
        final int base = functions.baseOf(version);
        final int sandboxes = settings.provisionedConcurrency();
        if (!settings.equals(
                withLimitsOf(
                        base,
                        core.functionService.settings(version),
                        settings.name(),
                        sandboxes))) {
            return RejectReason.INVALID_ARGUMENT;
        }
        final RejectReason reason = provision(version, sandboxes);
        if (reason == RejectReason.NONE) {
            changed(base);
        }
        return reason;
    }

    RejectReason provision(final int version, final int sandboxes) {
        final RejectReason reason =
                functions.isVersion(version)
                        ? refusalOf(functions.baseOf(version), ownProvisioned(version), sandboxes)
                        : RejectReason.INVALID_ARGUMENT;
        if (reason == RejectReason.NONE) {
            deployments.set(index.deployment(version), DeploymentTable.PROVISIONED, sandboxes);
        }
        return reason;
    }

    /** Checks that a function's total provisioned sandboxes stay within its concurrency limit. */
    RejectReason refusalOf(final int base, final int before, final int wanted) {
        if (!Limits.isIn(wanted, 0, functions.startsAnywhere(base) ? Limits.MAX_SCALE_UP : 0)) {
            return RejectReason.INVALID_ARGUMENT;
        }
        final long most =
                functions.isReserved(base)
                        ? core.limits.reservation(base)
                        : core.limits.allowed(base, RejectReason.TENANT_CONCURRENCY);
        final long all = ownProvisioned(base) + provisioned(base) - before + wanted;
        return wanted > before && (all > most || all > Limits.MAX_SCALE_UP)
                ? RejectReason.PROVISIONED_TOO_HIGH
                : RejectReason.NONE;
    }

    /** Returns the provisioned concurrency set directly, excluding that of aliases. */
    int ownProvisioned(final int function) {
        return functions.isVersion(function)
                ? deployments.get(index.deployment(function), DeploymentTable.PROVISIONED)
                : functions.get(function, FunctionTable.PROVISIONED);
    }

    /** Returns the total provisioned concurrency of the function's versions. */
    long provisioned(final int base) {
        long sum = 0;
        for (int v = index.nextLive(base); v != NONE; v = index.nextLive(v)) {
            sum += functions.get(v, FunctionTable.PROVISIONED);
        }
        return sum;
    }

    // ---- operators' requests
    // Each change names the revision that it is based on, so one of two concurrent changes is
    // rejected, and a retry is idempotent.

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
        if (deploy.publish() && !canPublish(before, settings, deploy.perSandbox())) {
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
        return deploy.publish() ? publish(base) : RejectReason.NONE;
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
        RejectReason reason = refusalOfRequest(base, guard.document());
        if (reason == RejectReason.NONE && !isAsRead(base, guard)) {
            reason = isRepeat(base, guard) ? RejectReason.NONE : RejectReason.ALREADY_EXISTS;
        } else if (reason == RejectReason.NONE) {
            reason = change.apply(base);
            base = core.functionService.find(tenant, name);
            if (reason == RejectReason.NONE) {
                deployments.set(
                        index.deployment(base), DeploymentTable.LAST_CHANGE, guard.correlationId());
                deployments.set(index.deployment(base), DeploymentTable.DOCUMENT, guard.document());
                changed(base);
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

    private RejectReason refusalOfRequest(final int base, final String document) {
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
            case PUBLISH -> publish(base);
            case PROVISION -> provision(version, change.provisioned());
            case ROLL_BACK -> rollBack(version);
            case DELETE -> delete(version);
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
        page.reason = base == NONE ? core.operators.reasonOf(base) : refusalOfRequest(base, "");
        if (page.reason == RejectReason.NONE) {
            final int row = index.deployment(base);
            page.functionId = state.functionId(base);
            page.revision = deployments.get(row, DeploymentTable.REVISION);
            page.nextVersion = nextNumber(base);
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
                            ownProvisioned(v),
                            state.functions.get(v, FunctionTable.DEPLOYED_AT_NS),
                            0,
                            hasFormer(v)));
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
