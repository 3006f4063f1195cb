package io.berth.proof.failover;

import io.berth.ops.local.Signal;
import io.berth.ops.output.Choices;
import io.berth.wire.Drafts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;

/**
 * The settings of a failover measurement.
 *
 * @param strikes the number of rounds, each with one injected fault; may be 0.
 * @param means how a round takes a node away.
 * @param signal KILL, TERM or STOP.
 * @param stall how long STOP pauses a node.
 * @param snapshotEvery the number of rounds between snapshots, or 0 for no snapshots.
 * @param calm how long to watch the cluster without faults after the rounds; may be zero.
 * @param countsResults whether gaps are measured between results instead of placements.
 * @param failoverProfile the nodes' failover timeouts: default or fast.
 * @param profile the nodes' threading profile: dev or low-latency.
 * @param seed determines which nodes fail, and when.
 * @param directory where logs and data are kept, or null for a temporary directory.
 */
public record FailoverSettings(
        int strikes,
        Signal signal,
        Target target,
        Duration stall,
        int snapshotEvery,
        Duration calm,
        int ratePerSecond,
        boolean countsResults,
        String failoverProfile,
        String profile,
        long seed,
        Map<String, String> nodeProperties,
        Path directory,
        Means means) {
    public static FailoverSettings of(final Consumer<Draft> values) {
        return Drafts.filled(FailoverSettings.class, new Draft(), values);
    }

    /** Returns what a round does, such as SIGKILL or step-down. */
    String action() {
        return means == Means.SIGNAL ? "SIG" + signal : Choices.nameOf(means);
    }

    /** How a round takes a node away. */
    public enum Means {
        SIGNAL,
        STEP_DOWN,
        RESTART
    }

    /** Which node receives the signal. */
    public enum Target {
        LEADER,
        FOLLOWER,
        /** A random node, which may be the leader. */
        ANY;

        /** Chooses among the nodes with these IDs. */
        int choose(final List<Integer> ids, final int leader, final Random random) {
            return switch (this) {
                case LEADER -> leader;
                case FOLLOWER ->
                        ids.get(
                                (ids.indexOf(leader) + 1 + random.nextInt(ids.size() - 1))
                                        % ids.size());
                case ANY -> ids.get(random.nextInt(ids.size()));
            };
        }
    }

    /** A mutable builder for the settings. */
    public static final class Draft {
        public int strikes;
        public Signal signal = Signal.KILL;
        public Target target = Target.LEADER;
        public Duration stall = Duration.ofSeconds(5);
        public int snapshotEvery;
        public Duration calm = Duration.ZERO;
        public int ratePerSecond;
        public boolean countsResults;
        public String failoverProfile = "default";
        public String profile = "dev";
        public long seed = 1;
        public Map<String, String> nodeProperties = Map.of();
        public Path directory;
        public Means means = Means.SIGNAL;
    }
}
