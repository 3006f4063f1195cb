package io.berth.demand;

import io.berth.wire.CpuLoad;

/** The arithmetic of rule 62: how many slots a function's work needs, and its CPU can keep busy. */
final class SlotRule {
    /** The time in which a backlog should be served, about that of a start. */
    private static final double DRAIN_NS = 100e6;

    /** Headroom for random arrivals, in standard deviations. */
    private static final double DEVIATIONS = 3;

    /** Slots may need this many times the CPU, so that no core idles between two runs. */
    private static final double OVERCOMMIT = 1.5;

    /** Berth's own CPU time for a call. */
    private static final double OWN_CPU_NS = 100e3;

    /** A longer time in transit is a wait for CPU, not for the network. */
    private static final long LONGEST_TRANSIT_NS = 1_000_000;

    private static final long BRIEF_CALL_NS = 1_000_000;
    private static final double BRIEF_SLOTS_PER_CORE = 4;

    /** Calls this long share the CPUs, until they take three quarters of their timeout. */
    private static final long LONG_CALL_NS = 500_000_000L;

    private static final double SHARED_TIMEOUT = 0.75;
    private static final long BLOCKED_AFTER_NS = 100_000_000L;
    private static final int BLOCKED_AFTER_RUNS = 4;

    /** A first call loads code, and so takes longer to count as blocked. */
    private static final long FIRST_CALL_NS = 200_000_000L;

    private static final double FEW_SLOTS = 4;
    private static final double SLOW_GROWTH = 0.25;

    /** How long a backlog must last before a function that gains little from slots gets more. */
    private static final long LASTING_NS = 1_000_000_000L;

    /** A backlog that the ready slots serve within this time is no reason for a start. */
    private static final double BLIP_NS = 20e6;

    private SlotRule() {}

    /**
     * Returns the slots for a client's arrivals and backlog, with headroom. A backlog that is
     * served before a start ends needs no start.
     */
    static double wanted(
            final ClientDemand client,
            final CallCost cost,
            final int idleSlots,
            final long startNs) {
        final double slotNs = cost.isKnown() ? slotNs(client, cost) : DRAIN_NS;
        final double seenNs = Math.max(slotNs, client.meanRunNs + client.transitNs);
        final double busy =
                Math.max(
                        cost.isKnown() ? client.callsPerSecond * slotNs / 1e9 : 0,
                        client.running * slotNs / seenNs);
        final double forBacklog =
                Math.min(
                        client.backlog,
                        Math.max(idleSlots, client.backlog * slotNs / Math.max(DRAIN_NS, startNs)));
        return busy + forBacklog + DEVIATIONS * Math.sqrt(busy) + 1;
    }

    /** Returns the slots that keep these cores busy. An unknown function may need a core each. */
    static double cap(
            final CallCost cost, final double cores, final long timeoutNs, final boolean queues) {
        if (!cost.isKnown()) {
            return cores;
        }
        if (cost.runNs() < BRIEF_CALL_NS) {
            return queues ? cores : cores * BRIEF_SLOTS_PER_CORE;
        }
        final double overcommit =
                cost.runNs() < LONG_CALL_NS
                        ? OVERCOMMIT
                        : Math.max(1, SHARED_TIMEOUT * timeoutNs / cost.runNs());
        return cores
                * overcommit
                * (cost.runNs() + CpuLoad.HANDOVER_NS)
                / (cost.cpuNs() + OWN_CPU_NS);
    }

    /** Whether calls spend their time in Berth itself, so that a start only takes CPU from them. */
    static boolean gainsLittle(final ClientDemand client, final CallCost cost) {
        if (client.meanRunNs == 0) {
            return cost.isKnown() && cost.runNs() < BRIEF_CALL_NS;
        }
        return hasBriefCalls(client)
                && cost.runNs() <= BLOCKED_AFTER_RUNS * (BRIEF_CALL_NS + client.transitNs);
    }

    static boolean hasBriefCalls(final ClientDemand client) {
        return client.meanRunNs > 0
                && client.recentShortestRunNs <= BRIEF_CALL_NS + 2 * client.transitNs;
    }

    /**
     * Whether both the workers and the client have seen calls wait for far longer than they
     * compute. Beside the function's own starts, the latest calls may only have waited for CPU.
     */
    static boolean mostlyWaits(
            final ClientDemand client, final CallCost cost, final boolean hasStarts) {
        final long shortestNs = hasStarts ? client.recentShortestRunNs : client.shortestRunNs;
        final long seenNs = client.meanRunNs == 0 ? client.stalledNs - FIRST_CALL_NS : shortestNs;
        return Math.min(seenNs, cost.runNs())
                > BLOCKED_AFTER_RUNS * (cost.cpuNs() + client.transitNs + BRIEF_CALL_NS);
    }

    /** Returns the slots that a function may have before its next starts have finished. */
    static double fastStep(final int readySlots, final double cores) {
        return readySlots == 0 ? cores : readySlots + Math.max(readySlots, 2 * cores + 1);
    }

    /** Whether calls take over twice their run time, so that starts would slow them further. */
    static boolean isStarved(final ClientDemand client, final CallCost cost) {
        return client.meanRunNs + client.transitNs > 2 * cost.runNs();
    }

    static boolean isShort(final CallCost cost) {
        return cost.isKnown() && cost.runNs() < LONG_CALL_NS;
    }

    /**
     * Whether a client's slots would serve its backlog within one short run, and the backlog has
     * not yet outlasted two.
     */
    static boolean mayPass(final ClientDemand client, final CallCost cost, final long slots) {
        return isShort(cost) && client.backlog <= slots && client.backlogForNs() < 2 * cost.runNs();
    }

    /** Like {@link #fastStep}, but leaves half of the cores to the running calls. */
    static double starvedStep(final int readySlots, final double cores) {
        return Math.max(cores, readySlots + Math.max(1, cores / 2));
    }

    /** Like {@link #fastStep}, given how long the backlog has lasted since the last start. */
    static double slowStep(
            final int readySlots, final double cores, final long backlogNs, final boolean queues) {
        final double growth = backlogNs < LASTING_NS ? 0 : Math.max(1, SLOW_GROWTH * readySlots);
        final double atOnce = queues ? cores : Math.max(cores, Math.min(FEW_SLOTS, 2 * cores));
        return Math.max(readySlots + growth, atOnce);
    }

    /** Whether all of a client's calls have run for longer than the workers' load explains. */
    static boolean isBlocked(final ClientDemand client, final CallCost cost, final double load) {
        return client.stalledNs
                > ((client.meanRunNs == 0 ? FIRST_CALL_NS : BLOCKED_AFTER_NS)
                                + BLOCKED_AFTER_RUNS * (cost.runNs() + client.transitNs))
                        * Math.max(1, load);
    }

    /** Whether the ready slots are mostly unused, and would soon have served the backlog. */
    static boolean suffice(
            final int readySlots, final double occupiedSlots, final double backlogNs) {
        return 2 * occupiedSlots < readySlots && backlogNs < BLIP_NS * readySlots;
    }

    private static double slotNs(final ClientDemand client, final CallCost cost) {
        return cost.runNs()
                + Math.max(CpuLoad.HANDOVER_NS, Math.min(LONGEST_TRANSIT_NS, client.transitNs));
    }
}
