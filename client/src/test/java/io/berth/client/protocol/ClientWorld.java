package io.berth.client.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.schemas.payload.RefuseReason;
import io.berth.schemas.payload.RunEnd;
import io.berth.schemas.payload.RunState;
import io.berth.schemas.protocol.InvocationState;
import io.berth.schemas.protocol.PlacementKind;
import io.berth.schemas.protocol.RejectReason;
import io.berth.wire.BookingMark;
import io.berth.wire.FullMark;
import java.util.List;
import java.util.Random;
import org.agrona.concurrent.UnsafeBuffer;

/** A client protocol with a balancer and workers played by hand. */
final class ClientWorld {
    static final long MS = 1_000_000L;
    static final long CLIENT = 77;
    static final long FUNCTION = 5;

    final RecordingOutput out = new RecordingOutput();
    final ClientProtocol protocol;
    final Peers peers;
    final InvokeRequest request = new InvokeRequest();
    long now = 1_000 * MS;
    long term = 1;
    long egress = 1;
    long clientId = CLIENT;

    /** The worker that the next placements name. */
    long workerId = 3;

    ClientWorld() {
        this(ClientSettings.defaults().withSlots(2, 8));
    }

    ClientWorld(final ClientSettings settings) {
        protocol = new ClientProtocol(settings, out, new Random(7)::nextLong);
        peers = new Peers(protocol);
    }

    /** With a session and a welcome for two slots. */
    static ClientWorld ready() {
        return new ClientWorld().connect().welcome(2);
    }

    /** With bookings, and a session and a welcome for so many slots. */
    static ClientWorld booking(final int slots) {
        final ClientWorld world =
                new ClientWorld(ClientSettings.defaults().withSlots(slots, 64).withBookings(true));
        world.peers.featureLevel = 2;
        return world.connect().welcome(slots);
    }

    ClientWorld connect() {
        egress = 1;
        protocol.onSessionConnected(now, 1);
        return this;
    }

    ClientWorld welcome(final int slots) {
        answerHello(slots);
        out.take();
        return this;
    }

    /** As {@link #welcome}, with what is said upon it kept. */
    void answerHello(final int slots) {
        peers.onClientWelcome(
                now,
                term,
                egress++,
                out.nonces.get(0),
                out.nonces.get(1),
                clientId,
                11,
                12,
                10_000 * MS,
                1,
                slots);
    }

    /** A first call, which is not worth a booking, and a second one, in request slot 1. */
    void ask(final String payload) {
        invoke("a cold one");
        placed(0, 1, 99);
        result(0, 1, 99, RunEnd.COMPLETED, "done");
        out.ends.clear();
        out.take();
        invoke(payload);
        assertEquals(List.of("invoke 1/1 flags=9"), said());
    }

    /** Brings the function a booking in request slot 1, under which one run has ended. */
    void book() {
        ask("a");
        booked(1, 1, 100);
        result(1, 1, 100, RunEnd.COMPLETED, "done");
        out.take();
        out.ends.clear();
    }

    /** The same, and another booking in request slot 2. */
    void bookTwo() {
        ask("a");
        invoke("b");
        booked(1, 1, 100);
        booked(2, 1, 101);
        result(1, 1, 100, RunEnd.COMPLETED, "");
        result(2, 1, 101, RunEnd.COMPLETED, "");
        out.take();
        out.ends.clear();
    }

    /**
     * @return what was sent since the last call; of each Invoke slot, number and flags.
     */
    List<String> said() {
        return out.take().stream().map(ClientWorld::brief).toList();
    }

    long invokes() {
        return out.take().stream().filter(line -> line.startsWith("invoke")).count();
    }

    private static String brief(final String line) {
        final String[] parts = line.split(" ");
        return line.startsWith("invoke") ? "invoke " + parts[2] + " " + parts[6] : line;
    }

    long invoke(final String payload) {
        return invoke(payload, false, 10_000);
    }

    long invoke(final String payload, final boolean safeToRepeat, final long deadlineMs) {
        request.reset()
                .functionId(FUNCTION)
                .payloadLength(payload.length())
                .safeToRepeat(safeToRepeat)
                .deadlineNs(deadlineMs * MS);
        return protocol.invoke(now, request, payload);
    }

    void placed(final int slot, final long sequence, final long token) {
        placed(slot, sequence, token, "10.0.0.1:9000");
    }

    void placed(final int slot, final long sequence, final long token, final String endpoint) {
        peers.onPlaced(now, term, egress++, placement(slot, sequence, token, endpoint));
    }

    private Placement placement(
            final int slot, final long sequence, final long token, final String endpoint) {
        final Placement placement = new Placement();
        placement.clientId = clientId;
        placement.requestSlot = slot;
        placement.sequence = sequence;
        placement.token = token;
        placement.invocationId = 900 + sequence;
        placement.workerId = workerId;
        placement.kind = PlacementKind.WARM;
        placement.endpoint = endpoint;
        return placement;
    }

    /** The placement is a booking. */
    void booked(final int slot, final long sequence, final long token) {
        final Placement placement = placement(slot, sequence, token, "10.0.0.1:9000");
        placement.payloadLength = BookingMark.of(30_000 * MS);
        peers.onPlaced(now, term, egress++, placement);
    }

    void bookingOver(
            final int slot,
            final long sequence,
            final long token,
            final long lastRun,
            final InvocationState end) {
        peers.onBookingOver(now, term, egress++, clientId, slot, sequence, token, lastRun, end);
    }

    void bookingRefused(final int slot, final long run, final long token, final long lastRun) {
        peers.onBookingRefused(now, slot, run, token, lastRun);
    }

    void waitingAtLimit(final int slot) {
        peers.onWaiting(
                now,
                term,
                egress++,
                clientId,
                slot,
                1,
                901,
                1_000 * MS,
                Integer.toUnsignedLong(FullMark.BIT));
    }

    void waiting(final int slot, final long sequence) {
        peers.onWaiting(
                now, term, egress++, clientId, slot, sequence, 900 + sequence, 1_000 * MS, 0);
    }

    void rejected(
            final int slot,
            final long sequence,
            final long retryAfterNs,
            final RejectReason reason) {
        rejected(slot, sequence, retryAfterNs, reason, RejectReason.NONE, 0, 0, 0);
    }

    void rejected(
            final int slot,
            final long sequence,
            final long retryAfterNs,
            final RejectReason reason,
            final RejectReason cause,
            final long owner,
            final long current,
            final long allowed) {
        peers.onRejected(
                now,
                term,
                egress++,
                clientId,
                slot,
                sequence,
                retryAfterNs,
                reason,
                cause,
                owner,
                current,
                allowed);
    }

    void ended(final int slot, final long sequence, final long token, final InvocationState end) {
        peers.onEnded(now, term, egress++, clientId, slot, sequence, 900 + sequence, token, end);
    }

    void notKnown(final int slot, final long sequence) {
        peers.onNotKnown(now, term, egress++, clientId, slot, sequence);
    }

    void unknownClient() {
        peers.onClientUnknown(now, term, egress++, clientId, RejectReason.UNKNOWN_CLIENT);
    }

    void result(
            final int slot,
            final long sequence,
            final long token,
            final RunEnd end,
            final String text) {
        final UnsafeBuffer buffer = new UnsafeBuffer(text.getBytes(UTF_8));
        peers.onResult(
                now, slot, sequence, 900 + sequence, token, 5, end, buffer, 0, buffer.capacity());
    }

    void running(final int slot, final long sequence, final long token) {
        peers.onRunStatus(now, slot, sequence, 900 + sequence, token, RunState.RUNNING);
    }

    void refused(final int slot, final long sequence, final long token, final RefuseReason reason) {
        peers.onRunRefused(now, slot, sequence, 900 + sequence, token, reason);
    }

    /** Lets time pass in steps of 10 ms, polling at each. */
    void pass(final long ms) {
        for (long end = now + ms * MS; now < end; ) {
            now += 10 * MS;
            protocol.poll(now);
        }
    }

    RecordingOutput.End onlyEnd() {
        if (1 != out.ends.size()) {
            throw new AssertionError("not one end: " + out.ends);
        }
        return out.ends.get(0);
    }

    void assertEnd(final ClientEnd end, final EndReason reason) {
        assertEquals(end, onlyEnd().end());
        assertEquals(reason, onlyEnd().reason());
    }

    void invokePlaced(final String payload) {
        invokePlaced(payload, 10_000);
    }

    /** Makes the first call, places it under token 100, and forgets what was sent. */
    void invokePlaced(final String payload, final long deadlineMs) {
        invoke(payload, false, deadlineMs);
        placed(0, 1, 100);
        out.take();
    }

    void invokeNamed(final int handle) {
        request.reset().functionHandle(handle).payloadLength(1);
        protocol.invoke(now, request, "a");
    }
}
