package io.berth.worker.protocol;

/** An object with at most one deadline, which a {@link DeadlineList} tracks. */
abstract class Timed {
    static final int NOT_LISTED = -1;

    long deadlineNs;
    int listIndex = NOT_LISTED;
}
