package io.berth.proof.simulate;

import io.berth.ops.output.Choices;
import io.berth.placement.ColdPlacementPolicy;
import io.berth.schemas.protocol.KeepAlivePolicy;
import io.berth.schemas.protocol.PlacementPolicy;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A placement or keep-alive policy that the simulator can run.
 *
 * @param label the name on the command line.
 * @param ofCell the cluster's setting for the policy, or null if only the simulator has it.
 * @param comparison the simulator's own implementation, or null if the state machine decides.
 */
public record PolicyChoice<P extends Enum<P>>(
        String label, P ofCell, ColdPlacementPolicy comparison) {
    /** For comparison only: keeps sandboxes until memory is short, then evicts in LRU order. */
    static final PolicyChoice<KeepAlivePolicy> LRU =
            new PolicyChoice<>("lru", KeepAlivePolicy.GREEDY_DUAL, null);

    /** For comparison only: the default policy at the feature level before load balancing. */
    static final PolicyChoice<PlacementPolicy> PREVIOUS =
            new PolicyChoice<>("previous", PlacementPolicy.HYBRID, null);

    /** For comparison only: the default policy at feature level 3, with a request for each call. */
    static final PolicyChoice<PlacementPolicy> PER_CALL =
            new PolicyChoice<>("per-call", PlacementPolicy.HYBRID, null);

    /** For comparison only: {@link LeastConnections} in place of the whole cluster. */
    static final PolicyChoice<PlacementPolicy> LEAST_CONNECTIONS =
            new PolicyChoice<>("least-connections", PlacementPolicy.HYBRID, null);

    /** The placement policies of a real cluster, followed by those for comparison only. */
    static final List<PolicyChoice<PlacementPolicy>> PLACEMENTS =
            all(
                    PlacementPolicy.class,
                    new PolicyChoice<>("random", null, new ComparisonPolicies.RandomPolicy()),
                    new PolicyChoice<>("pack", null, new ComparisonPolicies.PackPolicy()),
                    new PolicyChoice<>("hash", null, new ComparisonPolicies.HomeWorkerPolicy()),
                    PREVIOUS,
                    PER_CALL,
                    LEAST_CONNECTIONS);

    /** The keep-alive policies of a real cluster, followed by LRU for comparison. */
    static final List<PolicyChoice<KeepAlivePolicy>> KEEP_ALIVES = all(KeepAlivePolicy.class, LRU);

    @SafeVarargs
    private static <P extends Enum<P>> List<PolicyChoice<P>> all(
            final Class<P> ofCell, final PolicyChoice<P>... forComparison) {
        return Stream.concat(
                        Choices.of(ofCell).stream()
                                .map(one -> new PolicyChoice<>(Choices.nameOf(one), one, null)),
                        Stream.of(forComparison))
                .toList();
    }

    /** The choice of that name, or null. */
    static <P extends Enum<P>> PolicyChoice<P> find(
            final List<PolicyChoice<P>> all, final String label) {
        return all.stream().filter(one -> one.label.equals(label)).findFirst().orElse(null);
    }

    /** Returns the names as a comma-separated list. */
    static <P extends Enum<P>> String labels(final List<PolicyChoice<P>> all) {
        return all.stream().map(PolicyChoice::label).collect(Collectors.joining(", "));
    }
}
