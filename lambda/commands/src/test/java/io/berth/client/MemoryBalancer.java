package io.berth.client;

import io.berth.cluster.EgressPublisher;
import io.berth.cluster.EgressSessions;
import io.berth.cluster.IngressAdapter;
import io.berth.cluster.InitialSettingsMessage;
import io.berth.cluster.Outbox;
import io.berth.cluster.PlacementCertifier;
import io.berth.cluster.ServiceEvents;
import io.berth.placement.PlacementStateMachine;
import io.berth.placement.state.ClusterSettings;
import io.berth.schemas.protocol.AdminResultDecoder;
import io.berth.schemas.protocol.MessageHeaderDecoder;
import io.berth.wire.KeyFile;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** The real placement state machine behind a real admin client, without Aeron or Raft. */
public final class MemoryBalancer implements EgressSessions, ServiceEvents {
    private final EgressPublisher egress =
            EgressPublisher.over(this, new PlacementCertifier(KeyFile.of(List.of())), this);
    private final PlacementStateMachine machine = new PlacementStateMachine(egress);
    private final IngressAdapter ingress = new IngressAdapter(machine, egress, this);
    private final List<UnsafeBuffer> responses = new ArrayList<>();
    private long entries;
    private long skippedNs;

    public MemoryBalancer(final int featureLevel) {
        egress.onNewTerm(1);
        machine.newTerm(0, 1, 0, featureLevel);
        final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        ingress.onMessage(
                0,
                1,
                0,
                buffer,
                0,
                InitialSettingsMessage.encode(buffer, 0, 0, ClusterSettings.defaults(1, 2, 3)));
    }

    /** {@code step} runs before and after each command, and may throw. Queries are no steps. */
    public AdminClient connect(final Runnable step) {
        return new AdminClient(answers -> new Channel(answers, step), Duration.ZERO);
    }

    /** Moves the cluster's clock forward, which takes a log entry for each second. */
    public synchronized void skip(final Duration time) {
        for (int i = 0; i < time.toSeconds(); i++) {
            skippedNs += 1_000_000_000;
            connect(() -> {}).status();
        }
    }

    private final class Channel implements AdminChannel {
        private final AdminAnswers answers;
        private final Runnable step;

        Channel(final AdminAnswers answers, final Runnable step) {
            this.answers = answers;
            this.step = step;
        }

        @Override
        public Object ask(
                final String what,
                final MutableDirectBuffer question,
                final int length,
                final long timeoutNs,
                final int templateId) {
            final Runnable edge = templateId == AdminResultDecoder.TEMPLATE_ID ? step : () -> {};
            edge.run();
            final Object response = apply(answers, question, length, templateId);
            edge.run();
            return response;
        }

        @Override
        public int copiesSent() {
            return 1;
        }

        @Override
        public void onBehalfOf(final String accessKeyId) {}

        @Override
        public void keepAlive() {}

        @Override
        public void close() {}
    }

    private synchronized Object apply(
            final AdminAnswers answers,
            final MutableDirectBuffer question,
            final int length,
            final int wanted) {
        responses.clear();
        question.putLong(MessageHeaderDecoder.ENCODED_LENGTH, ++entries, ByteOrder.LITTLE_ENDIAN);
        egress.onPeerVersion(1, MessageHeaderDecoder.SCHEMA_VERSION);
        ingress.onMessage(entries * 1_000_000 + skippedNs, 1, 0, question, 0, length);
        for (final UnsafeBuffer response : responses) {
            final Object answer =
                    answers.read(
                            wanted,
                            new MessageHeaderDecoder().wrap(response, 0).templateId(),
                            response,
                            0,
                            entries);
            if (answer != null) {
                return answer;
            }
        }
        throw new AssertionError("the state machine did not respond");
    }

    @Override
    public int offer(
            final long sessionId, final DirectBuffer buffer, final int offset, final int length) {
        final byte[] copy = new byte[length];
        buffer.getBytes(offset, copy);
        responses.add(new UnsafeBuffer(copy));
        return Outbox.SENT;
    }

    @Override
    public boolean isLeader() {
        return true;
    }

    @Override
    public boolean isOpen(final long sessionId) {
        return true;
    }

    @Override
    public void onUndecodable() {
        throw new AssertionError("a request cannot be decoded");
    }

    @Override
    public void onInternalError(final Throwable failure) {
        throw new AssertionError(failure);
    }

    @Override
    public void onDigestMarked(final long count, final long rolling, final long structural) {}

    @Override
    public void onKeyMissing(final String workerName) {}

    @Override
    public void onOversizedEgress(final int length) {}
}
