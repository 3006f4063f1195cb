package io.berth.proof.simulate;

import io.berth.migration.LevelRule;
import io.berth.placement.SimulatedPolicies;
import io.berth.placement.state.FeatureLevel;
import io.berth.placement.state.PolicySettings;
import io.berth.schemas.protocol.KeepAlivePolicy;
import io.berth.schemas.protocol.PlacementPolicy;
import java.util.ArrayList;
import java.util.List;

/** The placement policy and the keep-alive policy of one simulation run. */
public record PolicyPair(
        PolicyChoice<PlacementPolicy> placement, PolicyChoice<KeepAlivePolicy> keepAlive) {
    private static final int BEST_OF = 4;
    private static final int LEVEL_WITHOUT_LOAD = 2;

    /** The form that {@link #parse} reads: {@code hybrid/fixed}. */
    public String label() {
        return placement.label() + '/' + keepAlive.label();
    }

    /** Returns the cluster's policy settings. {@link #simulated} supplies the other policies. */
    PolicySettings settings() {
        return PolicySettings.defaults(BEST_OF)
                .with(
                        draft -> {
                            if (placement.ofCell() != null) {
                                draft.placement = placement.ofCell();
                            }
                            draft.keepAlive = keepAlive.ofCell();
                        });
    }

    int featureLevel() {
        if (placement == PolicyChoice.PER_CALL) {
            return LevelRule.DEMAND.level() - 1;
        }
        return placement == PolicyChoice.PREVIOUS ? LEVEL_WITHOUT_LOAD : FeatureLevel.NEWEST;
    }

    public boolean hasCluster() {
        return placement != PolicyChoice.LEAST_CONNECTIONS;
    }

    /** Returns the overrides for policies that a real cluster does not have. */
    SimulatedPolicies simulated() {
        return new SimulatedPolicies(placement.comparison(), keepAlive == PolicyChoice.LRU);
    }

    /** Parses command-line policy names. Throws {@link IllegalArgumentException} if unknown. */
    public static PolicyPair of(final String policy, final String keepAlive) {
        return new PolicyPair(
                choice("--policy", PolicyChoice.PLACEMENTS, policy),
                choice("--keep-alive", PolicyChoice.KEEP_ALIVES, keepAlive));
    }

    private static <P extends Enum<P>> PolicyChoice<P> choice(
            final String option, final List<PolicyChoice<P>> all, final String label) {
        final PolicyChoice<P> choice = PolicyChoice.find(all, label);
        if (choice == null) {
            throw new IllegalArgumentException(
                    option + " '" + label + "' is none of " + PolicyChoice.labels(all));
        }
        return choice;
    }

    /**
     * Parses a comma-separated list whose items are a policy, a keep-alive or policy/keep-alive.
     * {@code base} supplies the part that an item omits.
     *
     * @throws IllegalArgumentException if an item is unknown or repeated.
     */
    public static List<PolicyPair> list(final String text, final PolicyPair base) {
        final List<PolicyPair> pairs = new ArrayList<>();
        for (final String item : text.split(",", -1)) {
            final PolicyPair pair = parse(item.trim(), base);
            if (pairs.contains(pair)) {
                throw new IllegalArgumentException(
                        "--compare names " + pair.label() + " twice ('" + item.trim() + "')");
            }
            pairs.add(pair);
        }
        return pairs;
    }

    private static PolicyPair parse(final String item, final PolicyPair base) {
        final int slash = item.indexOf('/');
        final PolicyChoice<PlacementPolicy> placement =
                PolicyChoice.find(
                        PolicyChoice.PLACEMENTS, slash < 0 ? item : item.substring(0, slash));
        final PolicyChoice<KeepAlivePolicy> keepAlive =
                PolicyChoice.find(
                        PolicyChoice.KEEP_ALIVES, slash < 0 ? item : item.substring(slash + 1));
        final boolean isRead =
                slash < 0
                        ? placement != null || keepAlive != null
                        : placement != null && keepAlive != null;
        if (!isRead) {
            throw new IllegalArgumentException(
                    String.format(
                            "--compare '%s' is not a policy (%s), a keep-alive (%s) or policy/keep-alive",
                            item,
                            PolicyChoice.labels(PolicyChoice.PLACEMENTS),
                            PolicyChoice.labels(PolicyChoice.KEEP_ALIVES)));
        }
        return new PolicyPair(
                placement == null ? base.placement() : placement,
                keepAlive == null ? base.keepAlive() : keepAlive);
    }
}
