package io.berth.worker.runtime;

import io.berth.isolation.IsolationSettings;
import io.berth.isolation.LauncherKind;
import io.berth.isolation.MicroVmGuest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Predicate;

/** Decides which of the host's interpreters a sandbox can run. A micro-VM has its own /usr. */
final class GuestPrograms {
    private GuestPrograms() {}

    static Predicate<Path> of(final IsolationSettings isolation) {
        if (isolation.kind() != LauncherKind.MICROVM) {
            return program -> true;
        }
        try {
            final MicroVmGuest guest = MicroVmGuest.in(isolation.microVm().guest());
            return program -> canRun(guest, program);
        } catch (final IOException notBuilt) {
            return program -> true; // The test sandbox reports the missing guest.
        }
    }

    private static boolean canRun(final MicroVmGuest guest, final Path program) {
        try {
            return guest.canRun(program.toRealPath());
        } catch (final IOException removed) {
            return false;
        }
    }
}
