package io.berth.simulation;

import io.berth.placement.PlacementCommands;
import io.berth.placement.PlacementOutput;
import io.berth.placement.PlacementStateMachine;
import io.berth.placement.message.OperatorRequests.SetIsolation;
import io.berth.simulation.model.Call;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.lang.reflect.RecordComponent;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.CRC32;
import java.util.zip.GZIPOutputStream;

/**
 * Writes the log entries of some simulated cells, and at intervals the digests and a checksum of
 * the snapshot. {@code config/record-release} runs it against the jars of a release, and {@code
 * ReleasedDecisionsTest} holds later versions to the result.
 */
final class ReleaseRecorder implements Tampering {
    /**
     * The bits of a seed select its features ({@link SimulationSettings#withSeed}). These cover
     * each mix with and without bookings, then shared sandboxes, transfers, versions, and all of
     * them together with steady callers. Seed 1,792 changes the documents of tenants.
     */
    private static final long[] SEEDS = {1, 3, 6, 9, 11, 14, 33, 57, 73, 129, 1_792, 2_281};

    /** These run with an outage policy, standing bookings and workers that fall silent together. */
    private static final long[] OUTAGE_SEEDS = {10, 2_185};

    /** These have servers, sticky keys and tenant IDs. */
    private static final long[] ROUTING_SEEDS = {2, 9, 2_059};

    private static final long MICRO_VM_SEED = 13;
    private static final long OPERATOR_SESSION = 9_999;

    /** More entries would exceed the size limit for tracked files. */
    private static final int ENTRIES = 1_400;

    private static final int DIGESTS_EVERY = 200;

    private final PrintStream out;
    private final PlacementStateMachine machine =
            new PlacementStateMachine(new CallRecorder<>(PlacementOutput.class).target());
    private boolean hasMicroVms;
    private int entries;
    private int calls;

    private ReleaseRecorder(final PrintStream out) {
        this.out = out;
    }

    /**
     * @param args the file to write, {@code commands.txt.gz}.
     */
    public static void main(final String... args) throws IOException {
        try (PrintStream out =
                new PrintStream(
                        new GZIPOutputStream(Files.newOutputStream(Path.of(args[0]))),
                        false,
                        StandardCharsets.UTF_8)) {
            for (final long seed : SEEDS) {
                new ReleaseRecorder(out).record(SimulationSettings.withSeed(seed));
            }
            for (final long seed : OUTAGE_SEEDS) {
                new ReleaseRecorder(out)
                        .record(SimulationSettings.withSeed(seed).withOutages(true));
            }
            for (final long seed : ROUTING_SEEDS) {
                new ReleaseRecorder(out)
                        .record(SimulationSettings.withSeed(seed).withRouting(true));
            }
            new ReleaseRecorder(out).record(SimulationSettings.withSeed(MICRO_VM_SEED));
        }
    }

    private void record(final SimulationSettings settings) {
        hasMicroVms = settings.seed() == MICRO_VM_SEED;
        out.print("cell\t" + settings.seed() + '\n');
        new Simulation(settings.withEntries(ENTRIES).withoutCopies(), this).run();
        writeDigests();
    }

    @Override
    public List<Call> entry(final List<Call> entry) {
        entries++;
        apply(hasMicroVms ? withMicroVms(entry) : entry);
        return entry;
    }

    /**
     * The simulation has no micro-VMs, so only the recorded copy of its log gets them. Two workers
     * run them, and in the second half the tenants require them in turns.
     */
    private List<Call> withMicroVms(final List<Call> entry) {
        final Call first = entry.get(0);
        if (entries > ENTRIES / 2 && entries % 100 == 0) {
            final int turn = entries / 100;
            final CallRecorder<PlacementCommands> log = new CallRecorder<>(PlacementCommands.class);
            log.target()
                    .receive(
                            first.number("timestampNs"),
                            new SetIsolation(OPERATOR_SESSION, turn, "t" + turn % 2, turn % 4 > 1));
            apply(log.take());
        }
        return first.name().equals("workerHello")
                        && first.<String>argument("name").matches(".*[01]")
                ? List.of(first.with("guestOverheadMb", 1))
                : entry;
    }

    private void apply(final List<Call> entry) {
        entry.forEach(this::write);
        Call.apply(entry, machine);
        final int before = calls;
        calls += entry.size();
        if (calls / DIGESTS_EVERY > before / DIGESTS_EVERY) {
            writeDigests();
        }
    }

    private void write(final Call call) {
        out.print(call.name());
        call.arguments().forEach(this::write);
        out.print('\n');
    }

    private void write(final Object argument) {
        if (argument instanceof Record) {
            for (final RecordComponent component : argument.getClass().getRecordComponents()) {
                try {
                    write(component.getAccessor().invoke(argument));
                } catch (final ReflectiveOperationException ex) {
                    throw new UncheckedIOException(new IOException(ex));
                }
            }
        } else {
            out.print("\t" + argument);
        }
    }

    private void writeDigests() {
        out.print("digests\t" + machine.rollingDigest() + '\t' + machine.structuralDigest() + '\n');
        final CRC32 checksum = new CRC32();
        machine.saveTo(
                (buffer, offset, length) -> {
                    final byte[] record = new byte[length];
                    buffer.getBytes(offset, record);
                    checksum.update(record);
                },
                0);
        out.print("snapshot\t" + checksum.getValue() + '\n');
    }
}
