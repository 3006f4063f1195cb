package io.berth.placement.view;

import io.berth.placement.state.DeploymentTable;
import io.berth.placement.state.FunctionTable;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.TenantTable;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.wire.CodeContent;
import java.util.ArrayList;
import java.util.List;

/**
 * One page of the stored files that the state references.
 *
 * @param roots the functions' code, rollback code and metadata documents.
 * @param tenantDocuments the documents of tenants.
 * @param next where the next page begins, or 0 on the last page.
 */
public record CodeRoots(List<Root> roots, List<Root> tenantDocuments, int next) {
    /** Rows per page, few enough that copying a page delays no call noticeably. */
    static final int ROWS = 1_024;

    /** One referenced file. The digest is unvalidated and may be empty. */
    public record Root(String tenant, String digest) {}

    static CodeRoots page(final PlacementState state, final int from, final int mostRows) {
        final FunctionTable functions = state.functions;
        final DeploymentTable deployments = state.deployments;
        final TenantTable tenants = state.tenants;
        final int rows =
                Math.max(
                        tenants.highWater(),
                        Math.max(functions.highWater(), deployments.highWater()));
        final int end = Math.min(from + mostRows, rows);
        final List<Root> roots = new ArrayList<>();
        final List<Root> tenantDocuments = new ArrayList<>();
        for (int row = from; row < end; row++) {
            if (tenants.isLive(row)) {
                tenantDocuments.add(
                        new Root(tenants.get(row, TenantTable.NAME), tenants.document(row)));
            }
            if (functions.isLive(row)) {
                addCode(
                        roots,
                        state,
                        row,
                        functions.get(row, FunctionTable.KIND),
                        functions.get(row, FunctionTable.CODE));
            }
            if (deployments.isLive(row)) {
                final int function = deployments.get(row, DeploymentTable.FUNCTION);
                addCode(
                        roots,
                        state,
                        function,
                        deployments.get(row, DeploymentTable.FORMER_KIND),
                        deployments.get(row, DeploymentTable.FORMER_CODE));
                roots.add(root(state, function, deployments.get(row, DeploymentTable.DOCUMENT)));
            }
        }
        return new CodeRoots(roots, tenantDocuments, end == rows ? 0 : end);
    }

    private static void addCode(
            final List<Root> roots,
            final PlacementState state,
            final int function,
            final int kind,
            final String code) {
        if (kind == SandboxKind.PROCESS.value()) {
            roots.add(root(state, function, code));
        } else if (kind == SandboxKind.HANDLER.value()) {
            roots.add(root(state, function, CodeContent.manifestIn(code)));
        }
    }

    private static Root root(final PlacementState state, final int function, final String digest) {
        return new Root(
                state.tenants.get(
                        state.functions.get(function, FunctionTable.TENANT), TenantTable.NAME),
                digest);
    }
}
