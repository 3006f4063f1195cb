package io.berth.deploy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.UUID;

/**
 * The command that has the exclusive right to change an application. The right ends with its
 * process. Other machines cannot see that, so it also ends unless the command renews it.
 *
 * @param action {@code deployment}, {@link #ROLLOUT}, {@code rollback} or {@code deletion}.
 * @param machine identifies the set of processes in which {@code pid} is unique, or is empty.
 */
record Holder(String id, String action, String machine, long pid, long renewedAtMs) {
    /** Far longer than a step, so that it also covers clocks that differ. */
    static final Duration LEASE = Duration.ofMinutes(2);

    /** The action of a deployment while it waits for its rollouts. A rollback may take over. */
    static final String ROLLOUT = "rollout";

    static Holder of(final String action) {
        return new Holder(
                UUID.randomUUID().toString(),
                action,
                thisMachine(),
                ProcessHandle.current().pid(),
                System.currentTimeMillis());
    }

    Holder renewedAt(final long timeMs) {
        return new Holder(id, action, machine, pid, timeMs);
    }

    Holder doing(final String other) {
        return new Holder(id, other, machine, pid, System.currentTimeMillis());
    }

    boolean isActive() {
        final boolean hasEnded =
                !"".equals(machine)
                        && thisMachine().equals(machine)
                        && ProcessHandle.of(pid).isEmpty();
        return !hasEnded && Math.abs(System.currentTimeMillis() - renewedAtMs) < LEASE.toMillis();
    }

    private static String thisMachine() {
        try {
            return Files.readString(Path.of("/proc/sys/kernel/random/boot_id")).strip()
                    + Files.readSymbolicLink(Path.of("/proc/self/ns/pid"));
        } catch (final IOException ex) {
            return "";
        }
    }
}
