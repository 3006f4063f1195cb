package io.berth.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.placement.Cell;
import io.berth.placement.view.ClusterDirectory;
import io.berth.placement.view.HomeList;
import io.berth.schemas.protocol.HomesDecoder;
import io.berth.schemas.protocol.ListHomesEncoder;
import io.berth.schemas.protocol.MessageHeaderDecoder;
import io.berth.schemas.protocol.MessageHeaderEncoder;
import io.berth.schemas.protocol.QueryWorkerEncoder;
import io.berth.schemas.protocol.WorkerSilentDecoder;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** What the leader sends about homes and silent workers, and to whom. */
class RoutingEgressTest implements EgressSessions {
    private static final long CALLER = 5;

    private final List<UnsafeBuffer> sent = new ArrayList<>();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final Cell cell = Cell.started();
    private final QueryAdapter adapter =
            new QueryAdapter(
                    cell.machine.newReader(HomeList::new),
                    id -> cell.machine.newReader(ClusterDirectory::new).isSilent(id),
                    this,
                    (session, function) -> session == CALLER);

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
        final byte[] bytes = new byte[length];
        buffer.getBytes(offset, bytes);
        sent.add(new UnsafeBuffer(bytes));
        return Outbox.SENT;
    }

    private static UnsafeBuffer listHomes(final long function) {
        return new UnsafeBuffer(
                InboundSamples.bytes(
                        new ListHomesEncoder()
                                .wrapAndApplyHeader(
                                        InboundSamples.buffer(), 0, new MessageHeaderEncoder())
                                .functionId(function)
                                .correlationId(1)));
    }

    @Test
    void shouldListHomesInPartsAndOnlyToThoseWhoMayCall() {
        final long function = cell.function("f");
        final Cell.Worker worker = cell.worker("w1", 1, 100_000);
        for (int i = 0; i < 50; i++) {
            cell.client().invoke(0, 1, function, Cell.MAY_WAIT);
            worker.startLast();
        }

        adapter.onQuery(CALLER, listHomes(function), 0);
        adapter.onQuery(CALLER + 1, listHomes(function), 0);

        assertEquals(
                List.of("48 from 0 of 50", "2 from 48 of 50", "0 from 0 of 0"),
                sent.stream()
                        .map(bytes -> new HomesDecoder().wrapAndApplyHeader(bytes, 0, header))
                        .map(
                                part ->
                                        part.sandboxes().count()
                                                + " from "
                                                + part.first()
                                                + " of "
                                                + part.total())
                        .toList());
    }

    @Test
    void shouldConfirmSilenceOnlyForAWorkerThatIsDisconnectedOrGone() {
        final Cell.Worker silent = cell.worker("w1", 1, 1_000);
        final Cell.Worker heard = cell.worker("w2", 2, 1_000);
        assertEquals(List.of(), silentAmong(silent.id, heard.id));

        for (int ms = 0; ms < 3_000; ms += 500) {
            heard.use();
            cell.pass(500);
        }

        assertEquals(List.of(silent.id, 99L), silentAmong(silent.id, heard.id, 99));
    }

    @Test
    void shouldConfirmNoSilenceWhileMostWorkersAreSilent() {
        final Cell.Worker first = cell.worker("w1", 1, 1_000);
        cell.worker("w2", 2, 1_000);
        cell.worker("w3", 3, 1_000);

        cell.pass(10_000);

        assertEquals(List.of(), silentAmong(first.id));
    }

    private List<Long> silentAmong(final long... workerIds) {
        for (final long id : workerIds) {
            final byte[] query =
                    InboundSamples.bytes(
                            new QueryWorkerEncoder()
                                    .wrapAndApplyHeader(
                                            InboundSamples.buffer(), 0, new MessageHeaderEncoder())
                                    .workerId(id));
            assertTrue(adapter.accepts(new UnsafeBuffer(query), 0, query.length, 5));
            adapter.onQuery(CALLER, new UnsafeBuffer(query), 0);
        }
        return sent.stream()
                .map(
                        bytes ->
                                new WorkerSilentDecoder()
                                        .wrapAndApplyHeader(bytes, 0, header)
                                        .workerId())
                .toList();
    }

    @Test
    void shouldAcceptOnlyAWholeListHomesFromFeatureLevel5() {
        final UnsafeBuffer question = listHomes(1);

        assertTrue(adapter.accepts(question, 0, question.capacity(), 5));
        assertFalse(adapter.accepts(question, 0, question.capacity(), 4));
        assertFalse(adapter.accepts(question, 0, question.capacity() - 1, 5));
    }
}
