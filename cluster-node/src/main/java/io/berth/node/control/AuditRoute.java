package io.berth.node.control;

import io.berth.cluster.AuditLog;
import io.berth.control.ControlException;
import io.berth.control.ControlJson;
import io.berth.control.ControlRequest;
import io.berth.control.ControlRoute;
import io.berth.node.member.MemberContext;
import io.berth.node.member.NodeOperations;
import io.berth.schemas.protocol.KeyRole;
import io.berth.wire.Grant;
import java.io.IOException;
import java.util.function.Predicate;

/** Serves the audit log. Only the leader does, because a follower may lack the newest changes. */
public final class AuditRoute implements ControlRoute {
    private final MemberContext node;

    public AuditRoute(final MemberContext node) {
        this.node = node;
    }

    @Override
    public void serve(final ControlRequest request) throws IOException {
        final Predicate<String> tenants = visible(request.grant(), request.parameter("tenant"));
        try (NodeOperations counters = NodeOperations.open(node.configuration().aeronDir())) {
            if (!counters.status().isLeader()) {
                throw new ControlException(ControlException.BUSY, "it is not the leader");
            }
        }
        final AuditLog log = node.access().view().audit();
        request.answer(
                ControlJson.write(
                        log.page(
                                tenants,
                                request.number("since"),
                                request.number("until"),
                                request.number("before"))));
    }

    /**
     * Returns the tenants whose entries are shown.
     *
     * @param grant the reader's permissions; may be null if the cluster requires no keys.
     * @param asked the requested tenant, or empty for all tenants that the reader may see.
     */
    static Predicate<String> visible(final Grant grant, final String asked)
            throws ControlException {
        if (grant == null || grant.mayDoEverything()) {
            return asked.isEmpty() ? tenant -> true : asked::equals;
        }
        if (grant.role() != KeyRole.OWNER || !asked.isEmpty() && !grant.covers(asked)) {
            throw new ControlException(
                    ControlException.REFUSED,
                    "this needs the key of an operator or of an owner of the tenant: pass its"
                            + " file with --key or BERTH_KEY");
        }
        return asked.isEmpty()
                ? tenant -> !tenant.isEmpty() && grant.covers(tenant)
                : asked::equals;
    }
}
