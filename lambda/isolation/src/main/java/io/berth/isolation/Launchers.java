package io.berth.isolation;

import io.netty.channel.EventLoop;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/** Creates a worker's {@link Launcher}. */
public final class Launchers {
    private static final String DOCTOR = "berth-doctor-";

    private Launchers() {}

    private static ExaminedLauncher create(
            final IsolationSettings settings,
            final Path directory,
            final boolean useCgroups,
            final Consumer<String> warnings,
            final EventLoop sharedLoop)
            throws IOException {
        return settings.kind() == LauncherKind.MICROVM
                ? VmLauncher.open(settings, directory, useCgroups, warnings)
                : new HostLauncher(settings, directory, useCgroups, warnings, sharedLoop);
    }

    /**
     * Opens and tests the configured launcher. Blocks for up to a second, or while a micro-VM
     * boots.
     *
     * @param directory must stay the same across worker restarts. No guest sees it or its parent.
     * @param warnings receives, on any thread, missing host features and cleanup failures.
     * @throws IOException with a readable one-line message.
     */
    public static Launcher open(
            final IsolationSettings settings, final Path directory, final Consumer<String> warnings)
            throws IOException {
        return open(settings, directory, warnings, null);
    }

    /**
     * Opens a launcher whose guests connect on this event loop. Micro-VMs keep a loop of their own.
     */
    public static Launcher open(
            final IsolationSettings settings,
            final Path directory,
            final Consumer<String> warnings,
            final EventLoop sharedLoop)
            throws IOException {
        cleanUp(directory);
        final ExaminedLauncher launcher = create(settings, directory, true, warnings, sharedLoop);
        for (final Protection protection : launcher.protections()) {
            if (!protection.isComplete()) {
                warnings.accept(
                        protection.name() + ": " + protection.found() + "; " + protection.remedy());
            }
        }
        return launcher;
    }

    /**
     * Removes the processes, cgroups and files that killed workers with this directory have left.
     */
    public static void cleanUp(final Path directory) {
        try {
            Workspace.sweepAbandoned(directory);
        } catch (final IOException ignored) {
            // The worker can start anyway. The next cleanup tries this workspace again.
        }
    }

    /**
     * Reports the isolation that a worker started like this process would get. Runs one sandbox.
     *
     * @throws IOException if such a worker could not run function processes at all.
     */
    public static List<Protection> examine(final IsolationSettings settings) throws IOException {
        // Unlike /tmp, this directory is on a disk, as a worker's usually is.
        final Path onDisk = Path.of("/var/tmp");
        final Path directory =
                Files.isWritable(onDisk)
                        ? Files.createTempDirectory(onDisk, DOCTOR)
                        : Files.createTempDirectory(DOCTOR);
        try (ExaminedLauncher launcher = create(settings, directory, false, warning -> {}, null)) {
            return launcher.protections();
        } finally {
            Workspace.remove(directory);
        }
    }
}
