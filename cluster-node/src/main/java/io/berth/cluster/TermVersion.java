package io.berth.cluster;

import io.berth.placement.state.FeatureLevel;
import org.agrona.SemanticVersion;

/**
 * Encodes data in Aeron's application version, which the first entry of a term carries. The major
 * number is the feature level minus one, so Aeron stops a node that lacks the level. The patch
 * number is the cluster epoch that a restored state waits for (rule 2), or 0.
 */
public final class TermVersion {
    private static final int MINOR = 1;

    private TermVersion() {}

    public static int of(final int featureLevel, final int restoredEpoch) {
        return SemanticVersion.compose(featureLevel - 1, MINOR, restoredEpoch);
    }

    static int featureLevel(final int termVersion) {
        return SemanticVersion.major(termVersion) + 1;
    }

    static int restoredEpoch(final int termVersion) {
        return SemanticVersion.patch(termVersion);
    }

    /**
     * Replaces {@link SemanticVersion#major} in Aeron's version check. Returns 0 for every feature
     * level that this release supports, so that they compare as compatible.
     */
    public static int major(final int termVersion) {
        return featureLevel(termVersion) <= FeatureLevel.NEWEST
                ? 0
                : SemanticVersion.major(termVersion);
    }
}
