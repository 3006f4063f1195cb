package io.berth.concurrent;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Signals several processes with one command, so they pause and resume almost simultaneously. */
public final class Signals {
    private static final long LIMIT_S = 5;

    private Signals() {}

    /**
     * Sends a signal, named as in kill(1), to the live processes in order. Returns whether it did.
     */
    public static boolean send(final String signal, final List<ProcessHandle> processes) {
        final List<String> command = new ArrayList<>(List.of("kill", "-" + signal));
        processes.stream()
                .filter(ProcessHandle::isAlive)
                .map(process -> Long.toString(process.pid()))
                .forEach(command::add);
        if (command.size() == 2) {
            return false;
        }
        try {
            final Process kill =
                    new ProcessBuilder(command)
                            .redirectErrorStream(true)
                            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                            .start();
            if (!kill.waitFor(LIMIT_S, TimeUnit.SECONDS)) {
                kill.destroyForcibly();
                throw new IllegalStateException("kill -" + signal + " hangs");
            }
            return kill.exitValue() == 0;
        } catch (final IOException ex) {
            throw new IllegalStateException("cannot run kill: " + ex.getMessage(), ex);
        } catch (final InterruptedException ex) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
