package io.berth.client.protocol;

import io.berth.wire.MicroVms;

/** Formats the outcome of a call as one human-readable line. */
public final class EndText {
    private static final long NS_PER_MS = 1_000_000L;

    private EndText() {}

    /**
     * Returns a line such as {@code NOT_RUN(TENANT_CONCURRENCY): tenant shop has 1000 of 1000 in
     * flight, retry after 50 ms}. {@code function} is {@code tenant/function}, and {@code
     * rejection} is the call's last rejection.
     */
    public static String of(
            final ClientEnd end,
            final EndReason reason,
            final String function,
            final Rejection rejection) {
        if (end == ClientEnd.RAN && reason == EndReason.NONE) {
            return "RAN(NONE)"; // the usual outcome allocates nothing
        }
        final StringBuilder line = new StringBuilder();
        line.append(end).append('(').append(reason).append(')');
        if (reason == EndReason.NOT_ALLOWED) {
            add(
                    line,
                    rejection.problem().isEmpty()
                            ? "this key has no access to the tenant of "
                                    + function
                                    + ": an operator can grant it with 'berth keys add'"
                            : rejection.problem());
        } else if (reason == EndReason.UNKNOWN_FUNCTION && !function.isEmpty()) {
            add(line, "function " + function + " does not exist");
        } else if (end == ClientEnd.NOT_RUN && rejection.reason() != EndReason.NONE) {
            if (reason == rejection.reason()) {
                addRejection(line, function, rejection);
            } else if (reason == EndReason.DEADLINE) {
                add(line, "its last request was rejected, " + rejection.reason());
                addLimit(line, ", ", rejection.reason(), function, rejection);
            }
        }
        if (end == ClientEnd.NOT_RUN && !meaningOf(reason).isEmpty()) {
            line.append(line.indexOf(": ") < 0 ? ": " : "; ").append(meaningOf(reason));
        }
        return line.toString();
    }

    /**
     * Appends a problem of the client or its transport, which may be empty, to an outcome's line.
     */
    public static String with(final String line, final String problem) {
        return problem.isEmpty() ? line : line + (line.contains(": ") ? "; " : ": ") + problem;
    }

    /** Explains a reason that is not about the function, or returns "" for any other. */
    private static String meaningOf(final EndReason reason) {
        return switch (reason) {
            case UNKNOWN_CLIENT, BAD_SECRET ->
                    "the client lost its registration with the cluster; send the call again";
            case WORKER_LOST -> "its worker was lost before the call began; send the call again";
            case CLIENT_CLOSED -> "the client was closed before the call began";
            case TOO_MANY_CLIENTS ->
                    "the cluster has no room for another client; see 'berth cluster status'";
            case NOT_INITIALISED -> "the cluster is still starting";
            case CELL_HELD -> "the cluster accepts no calls until its recovery is complete";
            case CELL_EPOCH_BEHIND ->
                    "the cluster has lost part of its history; see 'berth cluster status'";
            case UNSUPPORTED_VERSION, OTHER ->
                    "the client and the nodes run different versions of Berth";
            case INTERNAL, MALFORMED, BAD_SLOT, ID_REUSED, STALE_SEQUENCE ->
                    "the cluster could not process the request; see the leader's log";
            default -> "";
        };
    }

    private static void addRejection(
            final StringBuilder line, final String function, final Rejection rejection) {
        final EndReason cause = rejection.cause();
        if (cause == EndReason.NONE || rejection.reason() == cause) {
            addLimit(line, ": ", rejection.reason(), function, rejection);
        } else {
            add(line, "waited for " + awaited(cause));
            addLimit(line, ", ", cause, function, rejection);
        }
        if (rejection.retryAfterNs() > 0) {
            final long ms = (rejection.retryAfterNs() + NS_PER_MS - 1) / NS_PER_MS;
            line.append(line.indexOf(": ") < 0 ? ": " : ", ");
            line.append("retry after ").append(ms).append(" ms");
        }
    }

    private static String awaited(final EndReason cause) {
        return switch (cause) {
            case NO_CPU -> "CPU";
            case NO_START_SLOT -> "a start slot";
            case NO_SERVER -> "a server";
            case TEAM_CONCURRENCY -> "a slot of its team";
            default -> cause.name();
        };
    }

    private static void add(final StringBuilder line, final String text) {
        line.append(": ").append(text);
    }

    private static void addLimit(
            final StringBuilder line,
            final String separator,
            final EndReason limit,
            final String function,
            final Rejection rejection) {
        final String text = limit(limit, function, rejection);
        if (!text.isEmpty()) {
            line.append(separator).append(text);
        }
    }

    private static String failedStarts(final Rejection rejection) {
        final String count =
                rejection.limitCurrent() > 0
                        ? rejection.limitCurrent() + " starts in a row failed"
                        : "";
        final boolean areBoth = !count.isEmpty() && !rejection.problem().isEmpty();
        return count + (areBoth ? ", the last one on " : "") + rejection.problem();
    }

    private static String noWorker(
            final String tenant, final String function, final Rejection rejection) {
        return switch ((int) rejection.limitCurrent()) {
            case MicroVms.REQUIRED ->
                    tenant
                            + " requires micro-VMs, and no connected worker with berth.worker.isolation=microvm has the runtime and any labels of function "
                            + function;
            case MicroVms.IN_PROCESS ->
                    tenant
                            + " requires micro-VMs, but function "
                            + function
                            + " would run in a worker's own JVM; update it with --isolated";
            default -> "no connected worker has the runtime and any labels of function " + function;
        };
    }

    /** Describes a limit with its values, or returns "" if the reason's name is enough. */
    public static String limit(
            final EndReason limit, final String function, final Rejection rejection) {
        final String tenant = "tenant " + function.substring(0, Math.max(0, function.indexOf('/')));
        final String of = rejection.limitCurrent() + " of " + rejection.limitAllowed();
        return switch (limit) {
            case TENANT_CONCURRENCY -> tenant + " has " + of + " in flight";
            case UNRESERVED_CONCURRENCY ->
                    tenant + " has " + of + " in flight without a reservation";
            case FUNCTION_CONCURRENCY ->
                    "function " + function + " has " + of + " reserved in flight";
            case FUNCTION_DISABLED -> "function " + function + " is disabled";
            case TENANT_MEMORY ->
                    tenant
                            + " would have "
                            + rejection.limitCurrent()
                            + " MB of sandboxes with one more, and its memory quota is "
                            + rejection.limitAllowed()
                            + " MB";
            case QUEUE_FULL -> "function " + function + " has " + of + " waiting";
            case TENANT_QUEUE_FULL -> tenant + " has " + of + " waiting";
            case SCALE_UP_RATE ->
                    "function "
                            + function
                            + " has started "
                            + of
                            + " sandboxes that its rate allows";
            case START_FAILED -> failedStarts(rejection);
            case NO_LABELLED_WORKER -> noWorker(tenant, function, rejection);
            case NO_CAPACITY -> noCapacity(rejection);
            case NO_SERVER -> noServer(function, rejection);
            case TEAM_CONCURRENCY -> "the team has " + of + " in flight";
            case POOL_IS_SHARED ->
                    "function "
                            + function
                            + " has teams or different models, so call it through a route or its URL";
            case TENANT_ID ->
                    "function "
                            + function
                            + (rejection.limitAllowed() == 0
                                    ? " does not isolate tenants, so its calls take no tenant ID"
                                    : " isolates tenants, so its calls need a tenant ID");
            case PAYLOAD_TOO_LARGE ->
                    "at most "
                            + rejection.limitAllowed()
                            + " bytes"
                            + (rejection.problem().isEmpty()
                                    ? ""
                                    : "; for more, " + rejection.problem());
            case TOO_MANY_SANDBOXES, TOO_MANY_INVOCATIONS -> of + " in use";
            case FAIR_SHARE -> "other tenants were served first for fairness";
            case DISK_LOW -> "the leader has " + rejection.limitCurrent() + " MiB free on its disk";
            case SANDBOX_EXPECTED -> "a sandbox was expected to serve it in time";
            case NO_CPU -> "all eligible workers were saturated";
            case NO_START_SLOT ->
                    "the workers with capacity for it were busy starting other sandboxes";
            default -> "";
        };
    }

    private static String noServer(final String function, final Rejection rejection) {
        final long slots = rejection.limitCurrent();
        if (slots == 0) {
            return "function " + function + " has no healthy server; see 'berth servers list'";
        }
        return slots == 1
                ? "the only slot of the healthy servers of function " + function + " was busy"
                : "the "
                        + slots
                        + " slots of the healthy servers of function "
                        + function
                        + " were busy";
    }

    private static String noCapacity(final Rejection rejection) {
        final long wanted = rejection.limitCurrent();
        final long free = rejection.limitAllowed();
        if (wanted <= 0) {
            return "no worker has capacity";
        }
        if (free >= wanted) {
            return "asks for " + wanted + " MB, and no worker with that much free could take it";
        }
        return free > 0
                ? "asks for " + wanted + " MB, " + free + " MB are free on a worker"
                : "asks for " + wanted + " MB, no worker has both the memory and a start slot free";
    }
}
