package io.berth.isolation;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/** Where a worker gets its {@link Launcher}. */
public final class Launchers {
    private Launchers() {}

    /**
     * Opens the launcher that the settings name, and tries it. Blocks for up to a second.
     *
     * @param directory the same for a worker and its successors. No guest sees it or its parent.
     * @param warnings hears, on any thread, what the host lacks and what could not be removed.
     * @throws IOException with one line for people.
     */
    public static Launcher open(
            final IsolationSettings settings, final Path directory, final Consumer<String> warnings)
            throws IOException {
        cleanUp(directory);
        final HostLauncher launcher = new HostLauncher(settings, directory, true, warnings);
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
            // No reason not to start. The workspace stays for the next try.
        }
    }

    /**
     * What a worker would get that is started as this process was. Starts one sandbox to see.
     *
     * @throws IOException if it could run no function in a process.
     */
    public static List<Protection> examine(final IsolationSettings settings) throws IOException {
        final Path directory = Files.createTempDirectory("berth-doctor-");
        try (HostLauncher launcher = new HostLauncher(settings, directory, false, warning -> {})) {
            return launcher.protections();
        } finally {
            Workspace.remove(directory);
        }
    }
}
