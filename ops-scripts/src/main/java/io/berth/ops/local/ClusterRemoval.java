package io.berth.ops.local;

import io.berth.code.FileTrees;
import io.berth.errors.Errors;
import io.berth.errors.Failure;
import io.berth.errors.UserError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Deletes the files of a local cluster that has stopped. */
final class ClusterRemoval {
    /** Names a directory that receives a copy of the logs. Tests set it, in case they fail. */
    private static final String KEPT_LOGS = "io.berth.kept.logs";

    private ClusterRemoval() {}

    /** If {@code temporary} is true, also deletes the files that others put into its directory. */
    static void delete(final LocalCluster cluster, final boolean temporary) {
        final Path directory = cluster.directory();
        if (cluster.processes().anyMatch(LocalProcess::isRunning)) {
            throw new Failure("processes in " + directory + " are still running");
        }
        try {
            copyLogs(cluster);
            // The functions' code may contain symbolic links, which must not be followed.
            for (final LocalProcess process : cluster.processes().toList()) {
                FileTrees.delete(process.directory());
            }
            FileTrees.delete(directory.resolve("keys"));
            FileTrees.delete(directory.resolve("history"));
            ResizeFiles.deleteRemains(directory);
            if (temporary) {
                // Drills and benchmarks also write their functions' code there.
                FileTrees.delete(directory);
            }
            ClusterDescription.remove(directory);
            ClusterPrivacy.remove(directory);
            Files.deleteIfExists(directory);
        } catch (final IOException ex) {
            throw new UserError("cannot remove " + directory + ": " + Errors.reason(ex), ex);
        }
    }

    private static void copyLogs(final LocalCluster cluster) throws IOException {
        final String kept = System.getProperty(KEPT_LOGS);
        if (kept == null) {
            return;
        }
        final Path copies =
                Files.createTempDirectory(Files.createDirectories(Path.of(kept)), "cluster-");
        for (final LocalProcess process : cluster.processes().toList()) {
            for (final Path log : List.of(process.logFile(), process.gcLog())) {
                if (Files.isRegularFile(log)) {
                    final Path home = Files.createDirectories(copies.resolve(process.name()));
                    Files.copy(log, home.resolve(log.getFileName()));
                }
            }
        }
    }
}
