package io.berth.node.group;

import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.RecordingLog;
import io.aeron.cluster.service.ClusteredServiceContainer;
import io.berth.cluster.TermVersion;
import io.berth.node.member.NodeStartException;
import io.berth.node.storage.EpochFiles;
import io.berth.placement.state.FeatureLevel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Keeps the application version, which this node writes into new terms and snapshots, in line with
 * the cluster's feature level. A node without a log starts at the newest level: it either creates a
 * new cluster or learns the actual level before it can lead. Its terms raise a level below {@link
 * FeatureLevel#OLDEST_SERVED}. Thread-safe.
 */
final class LoggedVersion {
    private final int restoredEpoch;
    private int featureLevel;
    private ConsensusModule.Context consensus;
    private ClusteredServiceContainer.Context container;

    LoggedVersion(final Path nodeDir) {
        try {
            restoredEpoch = EpochFiles.restored(nodeDir);
            final Path log =
                    nodeDir.resolve("cluster").resolve(RecordingLog.RECORDING_LOG_FILE_NAME);
            final boolean isNew = !Files.exists(log) || Files.size(log) == 0;
            featureLevel = isNew ? FeatureLevel.NEWEST : FeatureLevel.OLDEST_SERVED;
        } catch (final IOException failure) {
            throw NodeStartException.badEnvironment(failure.getMessage());
        }
    }

    synchronized ConsensusModule.Context keepIn(final ConsensusModule.Context context) {
        consensus = context;
        return context.appVersion(TermVersion.of(featureLevel, restoredEpoch));
    }

    synchronized ClusteredServiceContainer.Context keepIn(
            final ClusteredServiceContainer.Context context) {
        container = context;
        return context.appVersion(TermVersion.of(featureLevel, 0));
    }

    /** Sets the feature level for the next term. */
    synchronized void featureLevel(final int level) {
        featureLevel = Math.max(level, FeatureLevel.OLDEST_SERVED);
        if (consensus != null) {
            keepIn(consensus);
        }
        if (container != null) {
            keepIn(container);
        }
    }
}
