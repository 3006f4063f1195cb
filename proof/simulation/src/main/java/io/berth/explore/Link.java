package io.berth.explore;

import io.berth.simulation.model.Call;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/** A session between a peer and the Raft log: reliable and ordered in both directions until cut. */
final class Link {
    /** A message from a peer to the Raft log. */
    record Ingress(List<Call> entry, long digest, boolean isHousekeeping) {
        static Ingress of(final List<Call> entry) {
            long digest = entry.size();
            for (final Call call : entry) {
                digest = SequenceHash.of(digest, call.digest());
            }
            final String name = entry.get(0).name();
            return new Ingress(
                    entry, digest, name.equals("workerPulse") || name.equals("beginBookingUse"));
        }
    }

    /** A message to a peer; a null {@code message} announces a new leader. */
    record Egress(
            Call message,
            byte[] bytes,
            long term,
            long number,
            long digest,
            boolean isHousekeeping) {
        static Egress of(
                final Call message, final byte[] bytes, final long term, final long number) {
            return new Egress(
                    message,
                    bytes,
                    term,
                    number,
                    SequenceHash.of(SequenceHash.of(message.digest(), term), number),
                    message.name().equals("workerAck"));
        }

        static Egress newLeader(final long term) {
            return new Egress(null, null, term, 0, SequenceHash.of(1, term), false);
        }
    }

    final long id;
    final SmallPeer owner;
    final Deque<Ingress> in = new ArrayDeque<>();
    final Deque<Egress> out = new ArrayDeque<>();

    /** Messages from a previous leader, which may arrive at any time. */
    final Deque<Egress> late = new ArrayDeque<>();

    /** The term of the leader that the owner talks to. */
    long ownerTerm;

    private long egressTerm;
    private long egressNumber;

    Link(final long id, final SmallPeer owner, final long term) {
        this.id = id;
        this.owner = owner;
        ownerTerm = term;
        egressTerm = term;
    }

    long nextEgressNumber(final long term) {
        if (term != egressTerm) {
            egressTerm = term;
            egressNumber = 0;
        }
        return ++egressNumber;
    }

    void clear() {
        in.clear();
        out.clear();
        late.clear();
    }

    void digest(final SequenceHash hash) {
        hash.add(id).add(ownerTerm).add(egressTerm).add(egressNumber).add(in.size());
        in.forEach(message -> hash.add(message.digest));
        hash.add(out.size());
        out.forEach(message -> hash.add(message.digest));
        hash.add(late.size());
        late.forEach(message -> hash.add(message.digest));
    }
}
