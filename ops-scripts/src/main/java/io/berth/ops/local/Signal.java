package io.berth.ops.local;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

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

    private static final long LIMIT_S = 5;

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
        return byCommand(process);
    }

    /** Runs {@code kill} for signals that Java cannot send, which takes a few milliseconds. */
    private boolean byCommand(final ProcessIdentity process) {
        try {
            final Process kill =
                    new ProcessBuilder("kill", "-" + name(), Long.toString(process.pid()))
                            .redirectErrorStream(true)
                            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                            .start();
            return kill.waitFor(LIMIT_S, TimeUnit.SECONDS) && kill.exitValue() == 0;
        } catch (final IOException ex) {
            throw new IllegalStateException("cannot run kill: " + ex.getMessage(), ex);
        } catch (final InterruptedException ex) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
