package io.berth.bench.peers.replica;

import io.berth.cluster.EgressPublisher;
import io.berth.cluster.EgressSessions;
import io.berth.cluster.EntryEffects;
import io.berth.cluster.Failures;
import io.berth.cluster.IngressAdapter;
import io.berth.cluster.PlacementCertifier;
import io.berth.cluster.ServiceEvents;
import io.berth.placement.PlacementStateMachine;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;

/**
 * Berth's state machine, with a node's codecs and placement signing, fed from any log. On the
 * leader, responses go straight to the sessions. Use it only on the thread that applies entries.
 */
public final class HeartReplica {
    /** The state machine's requests to the log implementation. Called on every replica. */
    public interface Host {
        /** Schedules the only timer, replacing any previous one (rule 8). */
        void onTimer(long timerId, long dueNs);

        void onCloseSession(long sessionId);
    }

    private final EgressPublisher publisher;
    private final PlacementStateMachine machine;
    private final IngressAdapter ingress;
    private final EntryEffects effects = new EntryEffects();
    private final Host host;

    /** {@code reports} receives a line for each fault and state digest, and must not throw. */
    public HeartReplica(
            final EgressSessions sessions,
            final PlacementCertifier certifier,
            final Host host,
            final Consumer<String> reports) {
        final Events events = new Events(reports);
        this.host = host;
        publisher = EgressPublisher.over(sessions, certifier, events, effects);
        machine = new PlacementStateMachine(publisher);
        ingress = new IngressAdapter(machine, publisher, events);
    }

    /** Applies one entry in the format of {@link LogEntry}. */
    public void apply(final DirectBuffer buffer, final int offset, final int length) {
        final long timestampNs = LogEntry.timestampNs(buffer, offset);
        final long subject = LogEntry.subject(buffer, offset);
        switch (LogEntry.kind(buffer, offset)) {
            case LogEntry.MESSAGE ->
                    ingress.onMessage(
                            timestampNs,
                            subject,
                            0,
                            buffer,
                            offset + LogEntry.HEADER_LENGTH,
                            length - LogEntry.HEADER_LENGTH);
            case LogEntry.SESSION_CLOSED -> {
                publisher.onSessionClosed(subject);
                machine.sessionClosed(timestampNs, subject);
            }
            case LogEntry.TIMER -> machine.timerFired(timestampNs, subject);
            case LogEntry.NEW_TERM -> {
                publisher.onNewTerm(subject);
                machine.newTerm(timestampNs, subject);
            }
            default -> throw new IllegalStateException("a log entry has an unknown kind");
        }
        settle(timestampNs);
    }

    private void settle(final long timestampNs) {
        if (effects.takeTimer()) {
            host.onTimer(effects.timerId(), timestampNs + effects.timerDelayNs());
        }
        while (!effects.sessionsToClose().isEmpty()) {
            host.onCloseSession(effects.sessionsToClose().removeAt(0));
        }
    }

    /** Returns whether the cluster's settings have been initialised. */
    public boolean isInitialised() {
        return machine.initialised();
    }

    private record Events(Consumer<String> reports) implements ServiceEvents {
        @Override
        public void onUndecodable() {
            reports.accept(ServerReport.FAULT + "a log entry could not be decoded");
        }

        @Override
        public void onInternalError(final Throwable failure) {
            reports.accept(ServerReport.FAULT + Failures.describe(failure));
        }

        @Override
        public void onDigestMarked(
                final long entries, final long rollingDigest, final long structuralDigest) {
            reports.accept(ServerReport.digest(entries, rollingDigest, structuralDigest));
        }

        @Override
        public void onKeyMissing(final String workerName) {
            reports.accept(ServerReport.FAULT + "no key for worker " + workerName);
        }

        @Override
        public void onOversizedEgress(final int length) {
            reports.accept(ServerReport.FAULT + "an answer of " + length + " bytes");
        }
    }
}
