package io.berth.migration;

/**
 * A rule that every cluster has from feature level 5 on, with the level that introduced it. An
 * entry of the Raft log at a lower level is applied without it. The levels are frozen, because
 * stored logs and digests depend on them.
 */
public enum LevelRule {
    /**
     * The level is part of digests, snapshots and ClientWelcome, and messages for the node itself
     * count as such. Before, they counted as undecodable.
     */
    RECORDED_LEVEL(2),

    /** Sessions have keys and rights. Before, everyone could do everything. */
    KEYS(2),

    /** An operator sets when snapshots are taken. Before, the defaults applied. */
    STORAGE_POLICY(2),

    /**
     * A slot may serve many calls, and functions and responses have settings and figures for that.
     */
    BOOKINGS(2),

    /** An operator may lengthen the workers' lease. */
    LEASES(2),

    /** Functions have published versions, aliases and a previous deployment. */
    VERSIONS(2),

    /** A function may run in a process of its own. */
    PROCESSES(2),

    /** A sandbox has several slots. Before, each slot of an unknown sandbox caused a stop. */
    SHARED_SANDBOXES(2),

    /** A payload may follow its run in chunks, for which a revoked slot waits. */
    LARGE_PAYLOADS(2),

    /** Queued calls count when a call is throttled and when sandboxes are started. */
    QUEUE_COUNTS_TOWARDS_LIMIT(2),

    /** A function's starts count as failing even while another one is under way. */
    HANGING_STARTS_FAIL(2),

    /** The list of invocations includes those of lost and stuck sandboxes. */
    LISTED_LOST_SLOTS(2),

    /** Changes are recorded, and snapshots hold the records. */
    AUDIT_LOG(3),

    /** A node may delete the key of a removed node. */
    NODE_REMOVAL(3),

    /** A busy booking is renewed. Before, it expired. */
    BOOKING_RENEWAL(3),

    /** A request may stand for calls that its client holds back. */
    HELD_CALLS(3),

    /** Workers report their CPU load, and placement follows it. */
    CPU_LOAD(3),

    /**
     * A call waits for room or a start slot on a healthy worker. Before, it went to a suspect one.
     */
    HEALTHY_WORKERS_FIRST(3),

    /** Tenants have quotas, and a share of the memory that others cannot evict. */
    FAIR_SHARES(3),

    /** A tenant has a document, which holds its layers, routes and applications. */
    TENANT_DOCUMENTS(3),

    /** A deployment may also set options and publish a version. */
    DEPLOY_OPTIONS(3),

    /** The labels that workers add leave a reserve for the operator's. */
    LABEL_RESERVE(3),

    /** A runtime's label is preferred. Before, it was required. */
    PREFERRED_LABELS(3),

    /** Clients report their demand and get advice. */
    DEMAND(4),

    /** Sandboxes start before booked traffic moves to them. */
    HANDOVERS(4),

    /** Brief calls leave only a saturated worker. Before, they moved like others. */
    BRIEF_CALLS_STAY(4),

    /** The cluster has an outage policy, and is patient when most workers are silent. */
    OUTAGES(4),

    /** Workers may offer micro-VMs, and tenants may require them. */
    MICRO_VMS(4),

    /** Functions may have servers, and a worker without memory may offer them. */
    SERVERS(5),

    /** Clients may list a function's homes, and calls may have a sticky key. */
    STICKY_KEYS(5),

    /** A function may isolate tenant IDs. */
    TENANT_IDS(5),

    /** Clients may ask whether a worker is silent. */
    WORKER_QUERIES(5),

    /** The balancer prefers the worker in a client's process. */
    OWN_WORKERS(5),

    /** A worker gets one start at a time for each core. Before, it got two. */
    FEWER_STARTS(5),

    /** A tenant's limit may be 0 although it has reservations. */
    STOPPED_TENANTS(5);

    private final int level;

    LevelRule(final int level) {
        this.level = level;
    }

    /** Returns whether some of the rules are missing at this feature level. */
    public static boolean isOld(final int featureLevel) {
        return featureLevel < 5;
    }

    /** Returns the feature level that introduced the rule. */
    public int level() {
        return level;
    }

    /** Returns whether the rule applies at this feature level. */
    public boolean appliesAt(final int featureLevel) {
        return featureLevel >= level;
    }
}
