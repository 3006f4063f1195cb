package io.berth.node;

import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.RecordingLog;
import io.aeron.cluster.service.ClusteredServiceContainer;
import io.berth.cluster.TermVersion;
import io.berth.node.storage.EpochFiles;
import io.berth.placement.state.FeatureLevel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Keeps what this node writes into the first entry of a term that it leads, and into snapshots, at
 * the feature level that the state names. A node without a log starts a new cell, at the newest
 * level, or learns the level of the others before it leads. Safe from any thread.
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
            featureLevel = isNew ? FeatureLevel.NEWEST : FeatureLevel.FIRST;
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

    /** Takes the level that the next term is to have. */
    synchronized void featureLevel(final int level) {
        featureLevel = level;
        if (consensus != null) {
            keepIn(consensus);
        }
        if (container != null) {
            keepIn(container);
        }
    }
}
