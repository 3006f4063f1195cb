package io.berth.bench.latency;

import java.nio.file.Path;

/**
 * The settings with which a {@link Subject} is created.
 *
 * @param directory an existing directory on disk for this subject, removed afterwards.
 * @param sharedMemory the parent for in-memory directories; /dev/shm if it exists.
 * @param fileSyncLevel 0 to acknowledge from a majority's page caches, 1 from their disks.
 * @param profile the threading and idle strategy profile: dev or low-latency.
 */
public record SubjectContext(
        Path directory, Path sharedMemory, int fileSyncLevel, String profile) {}
