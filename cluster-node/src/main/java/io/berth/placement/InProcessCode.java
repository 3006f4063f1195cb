package io.berth.placement;

import static io.berth.placement.state.RecordTable.NONE;

import io.berth.placement.state.DeploymentTable;
import io.berth.placement.state.FunctionTable;
import io.berth.placement.state.PlacementState;
import io.berth.schemas.protocol.SandboxKind;

/**
 * Tells whether a change would bring other code into the workers' JVMs, where it could read their
 * keys and every tenant's calls. Only an operator may make such a change. It changes no state.
 */
final class InProcessCode {
    /** The feature level from which an owner may not. */
    private static final int LEVEL = 6;

    private final PlacementCore core;
    private final PlacementState state;

    InProcessCode(final PlacementCore core) {
        this.core = core;
        state = core.state;
    }

    /** Returns whether these settings name a jar that the function does not already run. */
    boolean isAddedBy(final String tenant, final String name, final String handlerCode) {
        return applies() && !runs(core.functionService.find(tenant, name), handlerCode);
    }

    /**
     * Returns whether a rollback would restore a jar, which an operator may have replaced for a
     * reason. One for another revision is rejected or is a retry, and restores nothing.
     *
     * @param number a published version, or 0 for the function's previous deployment.
     */
    boolean isRestoredBy(
            final String tenant, final String name, final long revision, final int number) {
        final int base = applies() ? core.functionService.find(tenant, name) : NONE;
        if (base == NONE
                || !state.versions.hasDeployment(base)
                || state.functions.isVersion(base)) {
            return false;
        }
        final int row = state.versions.deployment(base);
        final int to = state.versions.find(base, number);
        if (to == NONE || revision != state.deployments.get(row, DeploymentTable.REVISION)) {
            return false;
        }
        final boolean isFormer = to == base;
        final int kind =
                isFormer
                        ? state.deployments.get(row, DeploymentTable.FORMER_KIND)
                        : state.functions.get(to, FunctionTable.KIND);
        final String code =
                isFormer
                        ? state.deployments.get(row, DeploymentTable.FORMER_CODE)
                        : state.functions.get(to, FunctionTable.CODE);
        return kind == SandboxKind.HANDLER.value() && !has(base, SandboxKind.HANDLER, code);
    }

    private boolean applies() {
        return state.isInitialised() && state.level.isAtLeast(LEVEL);
    }

    /** A HANDLER with the code of the PROCESS that runs stays that PROCESS. */
    private boolean runs(final int function, final String code) {
        return function != NONE
                && (has(function, SandboxKind.HANDLER, code)
                        || has(function, SandboxKind.PROCESS, code));
    }

    private boolean has(final int function, final SandboxKind kind, final String code) {
        return state.functions.get(function, FunctionTable.KIND) == kind.value()
                && state.functions.get(function, FunctionTable.CODE).equals(code);
    }
}
