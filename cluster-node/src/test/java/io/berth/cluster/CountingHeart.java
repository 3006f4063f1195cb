package io.berth.cluster;

import io.berth.placement.Messages;
import io.berth.placement.PlacementCommands;
import io.berth.placement.PlacementOutput;
import io.berth.placement.PlacementStateMachine;
import io.berth.placement.StateMachine;
import io.berth.placement.message.ClientMessages.ClientWelcome;
import io.berth.placement.message.ClientMessages.Rejected;
import io.berth.placement.message.EgressMessage;
import io.berth.placement.message.OperatorMessages;
import io.berth.placement.message.OperatorMessages.DigestMarkReply;
import io.berth.placement.message.OperatorMessages.StatusReply;
import io.berth.placement.snapshot.SnapshotLoader;
import io.berth.placement.snapshot.SnapshotSink;
import io.berth.placement.snapshot.SnapshotSource;
import io.berth.placement.state.FeatureLevel;
import io.berth.placement.view.CallJournal;
import io.berth.schemas.protocol.RejectReason;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Stands for the state machine: counts entries, remembers that it was initialised, answers Hello,
 * status and digest queries, and can be made to fail.
 */
public final class CountingHeart implements StateMachine {
    /** Sequence of an Invoke that makes the heart throw. */
    public static final long POISON_SEQUENCE = 0xDEAD;

    private static final int RECORD_LENGTH = 24;
    private static final int PADDING_RECORDS = 200;
    private static final int PADDING_LENGTH = 4_000;

    private final PlacementOutput output;
    private final PlacementCommands commands;
    private final ConcurrentLinkedQueue<String> calls = new ConcurrentLinkedQueue<>();
    private long entries;
    private long undecodable;
    private boolean initialised;

    public CountingHeart(final PlacementOutput output) {
        this.output = output;
        final InvocationHandler handler =
                (proxy, method, arguments) -> {
                    onCall(Messages.name(method, arguments), Messages.values(arguments));
                    return null;
                };
        commands =
                (PlacementCommands)
                        Proxy.newProxyInstance(
                                PlacementCommands.class.getClassLoader(),
                                new Class<?>[] {PlacementCommands.class},
                                handler);
    }

    @Override
    public int cellEpoch() {
        return initialised ? 1 : 0;
    }

    @Override
    public boolean hasQueued() {
        return false;
    }

    @Override
    public long provenBack() {
        return 0;
    }

    @Override
    public boolean held() {
        return false;
    }

    @Override
    public int bookingsHeld() {
        return 0;
    }

    @Override
    public int bookingsRunning() {
        return 0;
    }

    @Override
    public long bookedRuns() {
        return 0;
    }

    @Override
    public int featureLevel() {
        return FeatureLevel.NEWEST;
    }

    public ConcurrentLinkedQueue<String> calls() {
        return calls;
    }

    public long undecodable() {
        return undecodable;
    }

    private void onCall(final String name, final Object[] arguments) {
        calls.add(name);
        entries++;
        switch (name) {
            case "undecodable" -> undecodable++;
            case "initialiseCell" -> initialised = true;
            case "newTerm" -> output.scheduleTimer(entries, 1_000_000_000L);
            case "timerFired" -> output.scheduleTimer(entries, 1_000_000_000L);
            case "clientHello" ->
                    say(
                            ClientWelcome.class,
                            arguments[1],
                            arguments[3],
                            arguments[4],
                            77,
                            1,
                            2,
                            10_000_000_000L,
                            1,
                            256,
                            1);
            case "invoke" -> {
                if ((long) arguments[4] == POISON_SEQUENCE) {
                    throw new IllegalStateException("poisoned");
                }
                say(
                        Rejected.class,
                        arguments[1],
                        arguments[2],
                        arguments[3],
                        arguments[4],
                        RejectReason.UNKNOWN_FUNCTION,
                        0,
                        0,
                        0,
                        0,
                        RejectReason.NONE);
            }
            case "queryStatus" -> say(StatusReply.class, arguments[1], arguments[2], status());
            case "markDigest" -> {
                output.digestMarked(entries, entries * 31, undecodable);
                say(
                        DigestMarkReply.class,
                        arguments[1],
                        arguments[2],
                        entries,
                        entries * 31,
                        undecodable);
            }
            default -> {
                // Counted, not answered.
            }
        }
    }

    private void say(final Class<? extends EgressMessage> type, final Object... values) {
        output.send(Messages.message(type, values));
    }

    private OperatorMessages.Status status() {
        return new OperatorMessages.Status(
                initialised,
                1,
                entries,
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                0,
                undecodable);
    }

    @Override
    public PlacementCommands commands() {
        return commands;
    }

    @Override
    public boolean initialised() {
        return initialised;
    }

    @Override
    public long entries() {
        return entries;
    }

    @Override
    public long rollingDigest() {
        return entries * 31;
    }

    @Override
    public void saveTo(final SnapshotSink sink, final long logPosition) {
        copy(logPosition).writeTo(sink);
    }

    @Override
    public SnapshotSource copy(final long logPosition) {
        final UnsafeBuffer last = new UnsafeBuffer(new byte[RECORD_LENGTH]);
        last.putLong(0, entries);
        last.putLong(8, undecodable);
        last.putLong(16, initialised ? 1 : 0);
        return sink -> {
            final UnsafeBuffer record = new UnsafeBuffer(new byte[PADDING_LENGTH]);
            for (int i = 0; i < PADDING_RECORDS; i++) {
                record.putInt(0, i);
                sink.onRecord(record, 0, PADDING_LENGTH);
            }
            sink.onRecord(last, 0, RECORD_LENGTH);
        };
    }

    @Override
    public SnapshotLoader loader() {
        return new Loader();
    }

    private final class Loader implements SnapshotLoader {
        private int records;
        private boolean done;

        @Override
        public void onRecord(final DirectBuffer buffer, final int offset, final int length) {
            if (length == RECORD_LENGTH) {
                entries = buffer.getLong(offset);
                undecodable = buffer.getLong(offset + 8);
                initialised = buffer.getLong(offset + 16) == 1;
                done = records == PADDING_RECORDS;
            } else if (buffer.getInt(offset) != records++) {
                throw new IllegalStateException("records out of order");
            }
        }

        @Override
        public boolean isDone() {
            return done;
        }

        @Override
        public long logPosition() {
            return 0;
        }
    }

    /**
     * @return a factory that hands each new heart to {@code observer}.
     */
    public static java.util.function.Function<PlacementOutput, StateMachine> factory(
            final Consumer<CountingHeart> observer) {
        return output -> {
            final CountingHeart heart = new CountingHeart(output);
            observer.accept(heart);
            return heart;
        };
    }

    @Override
    public CallJournal keepJournal() {
        return new PlacementStateMachine(null).keepJournal();
    }

    @Override
    public String tenantOfFunction(final long functionId) {
        return null;
    }

    @Override
    public boolean addsInProcessCode(
            final String tenant, final String name, final String handlerCode) {
        return false;
    }

    @Override
    public boolean restoresInProcessCode(
            final String tenant, final String name, final long revision, final int version) {
        return false;
    }

    @Override
    public String tenantOfInvocation(final long invocationId) {
        return null;
    }

    @Override
    public long sessionOfWorker(final long workerId) {
        return -1;
    }
}
