package io.berth.node.group;

import java.util.List;

/** Whether a member reports having any of the cluster's Raft log on disk. */
enum MemberData {
    SOME,
    NONE,
    /** The member does not respond. */
    UNKNOWN;

    /** The next step of a node without data. */
    enum Step {
        /** The cluster is new, so the node joins elections immediately. */
        START,
        /** The cluster has a log, which the node must fetch before it joins elections. */
        FETCH,
        /** Some member did not respond, so the node waits. */
        ASK_AGAIN
    }

    /**
     * Chooses the next step from the reports of all other members. This node may have lost a
     * committed entry, and its vote could then elect a leader that lacks it. So it starts empty
     * only if every other member confirms having no data: a silent one could hold the last copy.
     */
    static Step nextStep(final List<MemberData> others) {
        if (others.contains(SOME)) {
            return Step.FETCH;
        }
        return others.contains(UNKNOWN) ? Step.ASK_AGAIN : Step.START;
    }
}
