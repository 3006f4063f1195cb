package io.berth.worker.sandbox;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.wire.StartProblemText;
import java.lang.reflect.InvocationTargetException;
import java.util.stream.Collectors;

/**
 * Why a sandbox did not start.
 *
 * @param isFinal whether it can't mend itself: the code is not there, or is no function.
 * @param text one line for people.
 */
public record StartProblem(long functionId, int functionVersion, boolean isFinal, String text) {
    /** A message has 512 bytes for this and the name of the worker. */
    private static final int MAX_BYTES = 430;

    /** With any text, which becomes one line that a terminal can show. */
    public static StartProblem of(
            final SandboxSpec sandbox, final boolean isFinal, final String text) {
        return new StartProblem(
                sandbox.functionId(), sandbox.functionVersion(), isFinal, line(text));
    }

    /**
     * @param isLoaded whether the function was there, so that what it does may go well another
     *     time.
     */
    static StartProblem of(
            final SandboxSpec sandbox, final boolean isLoaded, final Throwable problem) {
        final boolean isItsOwn =
                isLoaded
                        || problem instanceof InvocationTargetException
                        || problem instanceof ExceptionInInitializerError
                        || problem instanceof VirtualMachineError;
        final Throwable cause = problem.getCause();
        final Throwable told = isItsOwn && !isLoaded && cause != null ? cause : problem;
        final String text =
                !isItsOwn && problem instanceof IllegalArgumentException
                        ? problem.getMessage()
                        : HandlerSandbox.describe(told);
        return of(sandbox, !isItsOwn, text);
    }

    private static String line(final String text) {
        final String line =
                StartProblemText.printable(
                        text.lines()
                                .map(String::strip)
                                .filter(part -> !part.isEmpty())
                                .collect(Collectors.joining(" | ")));
        final byte[] bytes = line.getBytes(UTF_8);
        return bytes.length <= MAX_BYTES ? line : new String(bytes, 0, MAX_BYTES, UTF_8) + "…";
    }
}
