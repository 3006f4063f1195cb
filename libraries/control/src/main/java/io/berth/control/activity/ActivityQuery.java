package io.berth.control.activity;

import io.berth.control.AnyNode;
import io.berth.control.ControlJson;
import java.io.IOException;

/**
 * Asks a node, and through it every worker, for an {@link Activity}.
 *
 * @param tenant the tenant, or empty for all tenants, which needs an operator's key.
 * @param function a function's name without a qualifier, or empty for all functions.
 */
public record ActivityQuery(String tenant, String function) {
    public static final String PATH = "/activity";

    /** How long a node waits for a worker. */
    public static final int WORKER_LIMIT_MS = 2_000;

    private static final int LIMIT_MS = 5_000;

    /** Sends the query. It needs the key of the tenant's owner or of an operator. */
    public Activity ask(final AnyNode nodes) throws IOException {
        return ControlJson.read(nodes.ask(PATH, ControlJson.write(this), LIMIT_MS), Activity.class);
    }

    /** Returns whether the query covers a function. */
    public boolean covers(final String itsTenant, final String itsName) {
        return (tenant.isEmpty() || tenant.equals(itsTenant))
                && (function.isEmpty() || function.equals(itsName));
    }
}
