package io.berth.simulation.reference;

import io.berth.placement.PlacementCommands;
import io.berth.placement.message.IngressMessage;
import io.berth.placement.state.ClusterSettings;
import io.berth.placement.state.PolicySettings;
import io.berth.schemas.protocol.KeepAlivePolicy;
import io.berth.schemas.protocol.PlacementPolicy;
import io.berth.simulation.CallRecorder;
import io.berth.simulation.RecordedHeart;
import io.berth.simulation.model.Call;
import io.berth.simulation.view.HeartView;
import io.berth.simulation.view.StateView;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;

/** Log entries for both: the state machine applies each, and its twin judges what came of it. */
final class ModelEntry {
    private static final long MS = 1_000_000L;

    final Random random;
    final ClusterSettings settings;
    final PolicySettings policy;
    final Twin twin = new Twin(event -> {});
    final NaiveCluster cell = twin.cell;
    long timestampNs = 5_000_000_000_000L;
    long nextSession = 1_000;
    long nextNumber = 10_000;
    long timerId;
    List<Call> last = List.of();
    private final RecordedHeart heart = new RecordedHeart();
    private final CallRecorder<PlacementCommands> recorder =
            new CallRecorder<>(PlacementCommands.class);
    private StateView state = StateView.EMPTY;

    ModelEntry(final long seed) {
        random = new Random(seed);
        settings =
                ClusterSettings.defaults(seed, seed ^ 1, seed ^ 2)
                        .with(s -> s.maxStartsPerWorker = 1 + (int) (seed % 4));
        policy = policy();
    }

    /** Small numbers, so that each of them is met often; the same for the whole run. */
    private PolicySettings policy() {
        return new PolicySettings(
                random.nextBoolean() ? PlacementPolicy.HYBRID : PlacementPolicy.LEAST_LOADED,
                random.nextInt(3) == 0 ? KeepAlivePolicy.GREEDY_DUAL : KeepAlivePolicy.FIXED,
                1 + random.nextInt(4),
                700,
                random.nextInt(3),
                2 + random.nextInt(8),
                (300 + random.nextInt(1_500)) * MS,
                1 + random.nextInt(3),
                (300 + random.nextInt(1_500)) * MS,
                64 + random.nextInt(512),
                (200 + random.nextInt(2_000)) * MS,
                2 + random.nextInt(2),
                (1_000 + random.nextInt(5_000)) * MS);
    }

    void receive(final IngressMessage message) {
        apply(log -> log.receive(timestampNs, message));
    }

    void apply(final Consumer<PlacementCommands> message) {
        message.accept(recorder.target());
        last = recorder.take();
        final List<Call> said = heart.apply(last);
        for (final Call output : said) {
            if (output.name().equals("scheduleTimer")) {
                timerId = output.number("timerId");
            }
        }
        final StateView before = state;
        state = HeartView.of(heart.machine());
        twin.onEntry(last, said, before, state);
    }
}
