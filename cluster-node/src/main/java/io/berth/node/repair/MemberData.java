package io.berth.node.repair;

import java.util.List;

/** What a member says of the cell's log on its disk. */
enum MemberData {
    /** It has some of it. */
    SOME,
    /** It has none. */
    NONE,
    /** It does not answer. */
    UNKNOWN;

    /** What a node without data does next. */
    enum Step {
        /** The cell is new: it takes part in elections. */
        START,
        /** The cell has a log: it takes part once it has what was committed. */
        FETCH,
        /** Nobody can tell: it waits. */
        ASK_AGAIN
    }

    /**
     * An entry is committed once a majority has it, and this node may have been among it. With its
     * vote, others without that entry could be a majority. So it votes only where nothing was ever
     * committed, and that takes the word of every other member: of those that are silent, one could
     * hold the only copy that is left.
     *
     * @param others what all the other members say.
     */
    static Step nextStep(final List<MemberData> others) {
        if (others.contains(SOME)) {
            return Step.FETCH;
        }
        return others.contains(UNKNOWN) ? Step.ASK_AGAIN : Step.START;
    }
}
