package io.berth.client.loans;

import io.berth.wire.ServerAddress;

/** What all borrowers of a client know of one server, whichever team and model they are for. */
public final class SharedServer {
    /** What the user of the slots keeps for this server, such as its connections. */
    public volatile Object attachment;

    /** The number of loans that refer to this. {@link Borrowing}'s lock guards it. */
    int loans;

    volatile ServerAddress address;
    volatile int slots;
    volatile boolean isContended;

    /** Returns the server's address and options. It is the same object until they change. */
    public ServerAddress address() {
        return address;
    }

    /** Returns the server's slots, or 0 if it is out of service. */
    public int slots() {
        return slots;
    }

    /** Returns whether other clients have lately waited for the function's slots. */
    public boolean isContended() {
        return isContended;
    }
}
