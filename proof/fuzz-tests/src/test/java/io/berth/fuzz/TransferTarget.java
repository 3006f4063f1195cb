package io.berth.fuzz;

import io.berth.client.protocol.ClientEnd;
import io.berth.client.protocol.EndReason;
import io.berth.wire.CallAttributes;
import io.berth.wire.PayloadLimits;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Calls of a function that sends its payload back, whose messages are lost, doubled, delayed and
 * changed. Nothing throws and each call ends once. Unless a message was changed, which makes it
 * another peer's, a call that returns has exactly its bytes.
 */
public final class TransferTarget {
    private static final int MAX_STEPS = 96;
    private static final int[] LENGTHS = {0, 9, PayloadLimits.INLINE + 1, PayloadLimits.WINDOW + 9};

    private final TransferRig rig = new TransferRig(PayloadLimits.WINDOW);
    private final List<TransferRig.Call> calls = new ArrayList<>();
    private boolean isChanged;

    private TransferTarget() {}

    public static void fuzzerTestOneInput(final byte[] input) {
        play(input);
    }

    /** Each kind of call, message by message. */
    static List<byte[]> seeds() {
        final List<byte[]> seeds = new ArrayList<>();
        for (int kind = 0; kind < 16; kind++) {
            final byte[] seed = new byte[MAX_STEPS];
            for (int i = 0; i < seed.length; i++) {
                seed[i] = (byte) (i == 0 ? kind << 4 : i % 4 == 1 ? 1 : i % 12 == 11 ? 2 : 0x1F);
            }
            seeds.add(seed);
        }
        return seeds;
    }

    /**
     * @return calls that have returned.
     */
    static int play(final byte[] input) {
        final TransferTarget target = new TransferTarget();
        final Steps steps = new Steps(input);
        for (int i = 0; i < MAX_STEPS && steps.hasNext(); i++) {
            target.step(steps);
        }
        return target.finish();
    }

    private void step(final Steps steps) {
        final int what = steps.u8();
        final int how = what >> 4;
        final Deque<byte[]> way = (how & 1) == 0 ? rig.toWorker : rig.toClient;
        switch (what & 0xF) {
            case 0 -> call(how);
            case 1 -> List.copyOf(rig.runs).forEach(this::writeHalf);
            case 2 -> List.copyOf(rig.runs).forEach(run -> rig.end(run, how != 1, run.payload));
            case 3 -> rig.nowNs += steps.nanos();
            case 4 -> way.poll();
            case 5 -> way.stream().findFirst().ifPresent(oldest -> way.add(oldest.clone()));
            case 6, 7, 8 -> way.stream().findFirst().ifPresent(oldest -> change(oldest, steps));
            case 9 -> calls.forEach(call -> call.unread = how * PayloadLimits.INLINE);
            case 10 -> calls.stream().skip(how).limit(1).forEach(this::cancel);
            default -> {
                for (int i = 0; i <= how; i++) {
                    rig.step();
                }
            }
        }
        rig.poll();
        Findings.check(rig.worker.arrivingBytes() <= PayloadLimits.REASSEMBLY, "above the budget");
    }

    private void call(final int how) {
        if (calls.size() < TransferRig.SLOTS) {
            final byte[] payload = new byte[LENGTHS[how & 3]];
            new SplittableRandom(calls.size()).nextBytes(payload);
            final CallAttributes none = CallAttributes.NONE;
            calls.add(rig.call(payload, (how & 4) != 0, how < 8 ? none : none.withTraceId("t")));
        }
    }

    private void cancel(final TransferRig.Call call) {
        rig.client.cancel(rig.nowNs, call.id);
    }

    private void writeHalf(final TransferRig.Run run) {
        final int half = run.payload.length / 2;
        rig.write(run, Arrays.copyOf(run.payload, half));
        run.payload = Arrays.copyOfRange(run.payload, half, run.payload.length);
    }

    private void change(final byte[] message, final Steps steps) {
        message[steps.u8() % message.length] = (byte) steps.u8();
        isChanged = true;
    }

    private int finish() {
        rig.client.close(rig.nowNs);
        int returned = 0;
        for (final TransferRig.Call call : calls) {
            Findings.check(call.end != null, "a call does not end");
            if (call.end == ClientEnd.RAN && call.reason == EndReason.NONE && !isChanged) {
                call.streamed.writeBytes(call.result);
                Findings.check(
                        Arrays.equals(call.payload, call.streamed.toByteArray()),
                        "other bytes came back");
                returned++;
            }
        }
        return returned;
    }
}
