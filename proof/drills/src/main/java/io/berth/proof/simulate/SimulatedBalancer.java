package io.berth.proof.simulate;

import io.berth.cluster.DemandAdapter;
import io.berth.cluster.EgressPublisher;
import io.berth.cluster.EgressSessions;
import io.berth.cluster.IngressAdapter;
import io.berth.cluster.LeaderPulses;
import io.berth.cluster.Outbox;
import io.berth.cluster.PlacementCertifier;
import io.berth.cluster.ServiceEvents;
import io.berth.demand.DemandBoard;
import io.berth.placement.PlacementOutput;
import io.berth.placement.PlacementStateMachine;
import io.berth.placement.message.EgressMessage;
import io.berth.placement.message.IngressMessage;
import io.berth.placement.message.OperatorMessages.AdminResult;
import io.berth.placement.view.ClusterDirectory;
import io.berth.schemas.protocol.DemandDecoder;
import io.berth.schemas.protocol.MessageHeaderEncoder;
import io.berth.schemas.protocol.RejectReason;
import io.berth.wire.KeyFile;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;

/**
 * The real state machine between the real decoder and encoder of a node, as a leader that never
 * fails. Placements are not certified. Whatever only a fault would cause ends the simulation with
 * an {@link IllegalStateException}.
 */
final class SimulatedBalancer implements PlacementOutput, EgressSessions, ServiceEvents {
    /** The session of the operator, whose messages are not encoded. */
    static final long OPERATOR = -1;

    private static final long TERM = 1;

    /** A client's or worker's connection to the balancer. */
    final class Session {
        final long id = sessions.size() + 1L;

        private final Timeline.Link in = time.new Link(Timeline.LOG_DELAY_NS);
        private final Timeline.Link out = time.new Link(Timeline.LOG_DELAY_NS);
        private final Consumer<DirectBuffer> log = message -> thread.execute(() -> log(message));
        private final Consumer<DirectBuffer> peer;

        private Session(final Consumer<DirectBuffer> peer) {
            this.peer = peer;
        }

        void send(final DirectBuffer message, final int length) {
            in.send(message, 0, length, log);
        }

        private void log(final DirectBuffer message) {
            if (demand.accepts(message, 0, message.capacity(), machine.featureLevel())) {
                machine.nodeMessage(time.nowNs(), id, DemandDecoder.TEMPLATE_ID);
                demand.onDemand(id, message, 0);
                pulses.onDemand(id, message, 0);
            } else {
                ingress.onMessage(time.nowNs(), id, 0, message, 0, message.capacity());
            }
        }
    }

    final PlacementStateMachine machine;

    private final Timeline time;
    private final SimulatedThread thread;
    private final Timeline.Alarm timer;
    private final EgressPublisher publisher;
    private final IngressAdapter ingress;
    private final DemandAdapter demand;
    private final LeaderPulses pulses;
    private final List<Session> sessions = new ArrayList<>();
    private long timerId;
    private EgressMessage answer;

    SimulatedBalancer(final SimulatedFleet fleet, final PolicyPair policies) {
        time = fleet.time();
        thread = new SimulatedThread(fleet.cpus().get(0), fleet.overheads().entryNs());
        machine = new PlacementStateMachine(this, policies.simulated());
        timer = time.new Alarm(() -> machine.timerFired(time.nowNs(), timerId));
        publisher = EgressPublisher.over(this, new PlacementCertifier(KeyFile.of(List.of())), this);
        ingress = new IngressAdapter(machine, this, this);
        demand =
                new DemandAdapter(
                        machine.newReader(DemandBoard::new), this, (session, function) -> true);
        pulses = new LeaderPulses(publisher, () -> machine.newReader(ClusterDirectory::new));
        demand.onNewTerm(TERM);
        publisher.onNewTerm(TERM);
        machine.newTerm(time.nowNs(), TERM, 0, policies.featureLevel());
    }

    Session connect(final Consumer<DirectBuffer> peer) {
        final Session session = new Session(peer);
        sessions.add(session);
        publisher.onPeerVersion(session.id, MessageHeaderEncoder.SCHEMA_VERSION);
        return session;
    }

    /** Applies an operator's message immediately, and returns the response. */
    EgressMessage ask(final IngressMessage request) {
        machine.receive(time.nowNs(), request);
        return answer;
    }

    /** Applies an operator's command immediately, and returns the ID in its response. */
    long command(final IngressMessage request) {
        final AdminResult result = (AdminResult) ask(request);
        if (result.reason != RejectReason.NONE) {
            throw new IllegalStateException("the balancer rejected a setting: " + result.reason);
        }
        return result.id;
    }

    // ---- output of the state machine

    @Override
    public void send(final EgressMessage message) {
        if (message.sessionId == OPERATOR) {
            answer = message;
        } else {
            publisher.send(message);
        }
    }

    @Override
    public void scheduleTimer(final long newTimerId, final long delayNs) {
        timerId = newTimerId;
        timer.set(time.nowNs() + delayNs);
    }

    @Override
    public void closeSession(final long sessionId) {
        throw new IllegalStateException("the balancer closed session " + sessionId);
    }

    @Override
    public void digestMarked(
            final long entries, final long rollingDigest, final long structuralDigest) {}

    // ---- what the publisher needs

    @Override
    public boolean isLeader() {
        return true;
    }

    @Override
    public boolean isOpen(final long sessionId) {
        return true;
    }

    @Override
    public int offer(
            final long sessionId, final DirectBuffer buffer, final int offset, final int length) {
        final Session session = sessions.get((int) sessionId - 1);
        session.out.send(buffer, offset, length, session.peer);
        return Outbox.SENT;
    }

    @Override
    public void onDigestMarked(
            final long entries, final long rollingDigest, final long structuralDigest) {}

    @Override
    public void onKeyMissing(final String workerName) {}

    @Override
    public void onOversizedEgress(final int length) {
        throw new IllegalStateException("the balancer sent a message of " + length + " bytes");
    }

    @Override
    public void onUndecodable() {
        throw new IllegalStateException("the balancer cannot decode a message");
    }

    @Override
    public void onInternalError(final Throwable failure) {
        throw new IllegalStateException("the balancer fails to decode a message", failure);
    }
}
