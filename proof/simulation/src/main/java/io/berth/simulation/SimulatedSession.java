package io.berth.simulation;

import io.berth.simulation.model.Call;
import io.berth.simulation.model.SimulationRandom;

/**
 * A cluster session as its two ends see it. Ingress and egress are ordered. Around a leader change
 * messages are silently lost, and the old leader's messages may arrive late with its term.
 */
final class SimulatedSession {
    /** The end of a session at a client, worker or operator. */
    interface Owner {
        void onSessionOpened(SimulatedSession session);

        /** Called when the cluster rejected the connection or had no leader. */
        void onConnectFailed();

        /** Delivers an egress message; {@code bytes} is its encoded form, or null. */
        void onEgress(
                SimulatedSession session, Call message, byte[] bytes, long term, long egressNumber);

        void onNewLeader(SimulatedSession session, long term);

        /** Called when the owner detects that the session is closed. */
        void onSessionLost(SimulatedSession session);

        /** Returns whether the process sends keep-alives and reads incoming messages. */
        boolean isResponsive();

        /** Whether nothing passes between the owner and the nodes. */
        boolean isCutOff();

        String name();

        /** Returns the newest schema version that the owner announces. */
        int schemaVersion();
    }

    final long id;
    final Owner owner;

    /** True until a Raft log entry closes the session. */
    boolean openInLog = true;

    /** True until the owner closes the session or detects its loss. */
    boolean openForOwner = true;

    /** Whether the close of the session is about to be logged. */
    boolean closing;

    /** The term whose leader the owner sends to. */
    long ownerTerm;

    /** The number of the last egress message. Numbers restart in each term (rule 5). */
    long egressNumber;

    long egressTerm;

    /** The time until which the owner's sends fail with back pressure. */
    long pressedUntilNs;

    /** The generator for this session's delays. */
    final SimulationRandom random;

    /** The arrival time of the latest ingress message; later messages must not overtake it. */
    long ingressArrivalNs;

    long egressArrivalNs;

    /** The time at which the leader last heard from the owner. */
    long lastHeardNs;

    SimulatedSession(
            final long id,
            final Owner owner,
            final SimulationRandom random,
            final long term,
            final long nowNs) {
        this.id = id;
        this.owner = owner;
        this.random = random;
        this.ownerTerm = term;
        this.lastHeardNs = nowNs;
    }

    long nextEgressNumber(final long term) {
        if (egressTerm != term) {
            egressTerm = term;
            egressNumber = 0;
        }
        return ++egressNumber;
    }
}
