package io.berth.control.requests;

import io.berth.control.AnyNode;
import io.berth.control.ControlException;
import io.berth.control.ControlJson;
import io.berth.control.activity.Activity;
import io.berth.control.activity.ActivityQuery;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/**
 * Asks the leader, and through it every front end of a tenant, for an {@link HttpActivity}.
 *
 * @param tenant the tenant. If it is empty, the response has only {@link HttpActivity#served}, of
 *     all tenants.
 * @param function a function's name without a qualifier, or empty for all requests.
 */
public record HttpQuery(String tenant, String function) {
    public static final String PATH = "/http-activity";

    /**
     * Where a front end sends its part, with the {@link Question#id} in the parameter {@code id}.
     */
    public static final String ANSWER_PATH = "/front-ends/answer";

    /** How long the leader waits for a front end. */
    public static final int FRONT_END_LIMIT_MS = 2_000;

    private static final int LIMIT_MS = 5_000;

    /** A query as the leader passes it to one front end, which alone learns the ID. */
    public record Question(String id, HttpQuery query) {}

    /** Sends the query. It needs the key of the tenant's owner or of an operator. */
    public HttpActivity ask(final AnyNode nodes) throws IOException {
        try {
            return ControlJson.read(
                    nodes.ask(PATH, ControlJson.write(this), LIMIT_MS), HttpActivity.class);
        } catch (final ControlException ex) {
            // A node tells only operators that it does not know a request, and refuses owners.
            if (ex.status() != ControlException.NOT_FOUND
                    && ex.status() != ControlException.REFUSED) {
                throw ex;
            }
            return HttpActivity.sum(
                    List.of(),
                    Map.of(),
                    Map.of(
                            "the front ends",
                            "the nodes do not serve this query, or refuse the key"));
        }
    }

    /**
     * Returns what the functions have done on workers and, through front ends, on attached servers.
     * It names only the workers that are missing, because {@link #ask} names the front ends.
     */
    public Activity askForCalls(final AnyNode nodes) throws IOException {
        final Activity ofWorkers = new ActivityQuery(tenant, function).ask(nodes);
        final Activity.Sum sum = new Activity.Sum();
        sum.add(ofWorkers);
        try {
            ask(nodes).served().forEach(sum::add);
        } catch (final IOException noLeader) {
            // Only the leader reaches the front ends, and the workers' figures are still of use.
        }
        return sum.result(ofWorkers.unanswered());
    }

    public boolean covers(final RouteName name) {
        return tenant.equals(name.tenant())
                && (function.isEmpty() || function.equals(name.function()));
    }
}
