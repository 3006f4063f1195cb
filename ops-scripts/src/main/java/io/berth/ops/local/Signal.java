package io.berth.ops.local;

import io.berth.concurrent.Signals;
import java.util.Optional;

/** A signal for a process. */
public enum Signal {
    /** Terminates the process immediately. */
    KILL(9),
    /** Asks the process to exit gracefully. */
    TERM(15),
    /** Pauses the process until CONT. */
    STOP(19),
    /** Resumes a paused process. */
    CONT(18);

    private final int number;

    Signal(final int number) {
        this.number = number;
    }

    public int number() {
        return number;
    }

    /** Sends this signal unless the process has exited. Returns whether it was sent. */
    public boolean sendTo(final ProcessIdentity process) {
        if (!process.isAlive()) {
            return false;
        }
        final Optional<ProcessHandle> handle = ProcessHandle.of(process.pid());
        if (this == KILL && handle.isPresent()) {
            return handle.get().destroyForcibly();
        }
        if (this == TERM && handle.isPresent() && handle.get().supportsNormalTermination()) {
            return handle.get().destroy();
        }
        return Signals.send(name(), handle.stream().toList());
    }
}
