package io.berth.client.protocol;

import io.berth.schemas.protocol.LoanDecoder;
import org.agrona.DirectBuffer;

/** The borrowing of servers' slots (rule 76), which shares a client's session and its thread. */
public interface LoanProtocol {
    /** The client's current session. */
    interface Session {
        /** Returns the client's ID, or 0 while the cluster has not accepted it on this session. */
        long clientId();

        /** Returns the cluster's feature level, or 0 before the first session. */
        int featureLevel();

        /** Returns why no response can be expected, or NONE. */
        EndReason obstacle();

        /** Sends a message from offset 0, and returns whether the transport has taken it. */
        boolean send(DirectBuffer message, int length, boolean isQuestion);
    }

    /** Does what is due, and returns the amount of work. */
    int poll(long nowNs, Session session);

    /** Returns when {@link #poll} must next be called, or {@link Long#MAX_VALUE}. */
    long nextWakeNs();

    void onLoan(long nowNs, LoanDecoder message);

    /** Messages may have been lost in either direction. */
    void resync(long nowNs);

    /** Refuses the waiting requests and returns the idle slots, before the client's goodbye. */
    void close(long nowNs, Session session);
}
