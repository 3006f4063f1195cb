package io.berth.worker.process;

import io.berth.config.ProcessProperties;
import io.berth.isolation.IsolationSettings;
import io.berth.storage.PrivateFiles;
import io.berth.worker.WorkerContext;
import io.berth.worker.runtime.RuntimeSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;

/**
 * A worker's settings for running functions as processes.
 *
 * @param directory the worker's private directory for code, bootstraps and launcher state.
 * @param cacheBytes the size limit of the code cache.
 * @param imageCacheBytes the size limit of the cache of images.
 * @param memoryMb the worker's memory for sandboxes.
 * @param spares the number of spare sandboxes for each interpreter and memory size in use.
 */
public record ProcessSettings(
        Path directory,
        long cacheBytes,
        long imageCacheBytes,
        RuntimeSettings runtimes,
        IsolationSettings isolation,
        int memoryMb,
        int spares) {
    /** The configuration key of {@link #directory}. */
    public static final String DIRECTORY = "berth.worker.sandbox.dir";

    /** Reads the settings, and looks for interpreters. */
    public static ProcessSettings read(
            final ProcessProperties properties, final Path defaultDirectory) {
        return new ProcessSettings(
                Objects.requireNonNullElse(properties.path(DIRECTORY), defaultDirectory)
                        .toAbsolutePath()
                        .normalize(),
                properties.size("berth.worker.code.cache", 2L << 30, 1L << 20, 1L << 40),
                properties.size("berth.worker.image.cache", 32L << 30, 1L << 20, 1L << 40),
                RuntimeSettings.read(properties),
                IsolationSettings.of(properties),
                WorkerContext.memoryMb(properties),
                properties.number("berth.worker.spares", 2, 0, 16));
    }

    /** Creates the directory with owner-only access, as it holds functions' environments. */
    Path makeDirectory() throws IOException {
        try {
            return PrivateFiles.createDirectory(directory).toRealPath();
        } catch (final IOException problem) {
            throw new IOException(
                    DIRECTORY + "=" + directory + " can't be created: " + problem, problem);
        }
    }
}
