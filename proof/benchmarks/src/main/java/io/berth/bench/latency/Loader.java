package io.berth.bench.latency;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.SystemNanoClock;

/**
 * The load generator process. It reads one {@link Load} per input line, and replies with a {@link
 * LoadResult}, or with {@code failed} and the reason. All subjects share its measurement loops and
 * differ only in the {@link OperationDriver}, which is also polled between loads.
 */
public final class Loader {
    /** Printed once, when the load generator is ready for loads. */
    static final String READY = "ready";

    /** The prefix of a line that explains why a load failed. */
    static final String FAILED = "failed ";

    /** The command that makes the load generator exit. */
    static final String QUIT = "quit";

    private static final long BETWEEN_LOADS_NS = TimeUnit.MILLISECONDS.toNanos(1);

    private static final Optional<ProcessHandle> PARENT = ProcessHandle.current().parent();

    private Loader() {}

    /** Creates a connected {@link OperationDriver}. */
    @FunctionalInterface
    public interface DriverFactory {
        /** Returns a ready driver, or throws {@link IllegalStateException}. */
        OperationDriver connect();
    }

    /** Returns the idle strategy of Berth's client, the default for all load generators. */
    public static IdleStrategy clientIdleStrategy() {
        return new BackoffIdleStrategy(10, 10, 1_000, 100_000);
    }

    /** Prints a transport error to standard error, separately from the results. */
    static void complain(final Throwable failure) {
        System.err.println("loader: " + reason(failure));
    }

    /** Runs loads until told to quit, then exits the JVM. Call this from a main method. */
    public static void serve(final DriverFactory factory) {
        // Redirect standard output, so that libraries can't print between the results.
        final PrintStream answers = System.out;
        System.setOut(System.err);
        int code = 0;
        try (OperationDriver driver = factory.connect()) {
            serve(
                    driver,
                    clientIdleStrategy(),
                    new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)),
                    answers);
        } catch (final IOException | RuntimeException ex) {
            answers.println(FAILED + reason(ex));
            code = 1;
        }
        answers.flush();
        System.exit(code);
    }

    static void serve(
            final OperationDriver driver,
            final IdleStrategy idle,
            final BufferedReader input,
            final PrintStream answers)
            throws IOException {
        final LoadRunner runner = new LoadRunner(driver, idle, SystemNanoClock.INSTANCE);
        answers.println(READY);
        answers.flush();
        String line = next(runner, input);
        while (line != null && !line.equals(QUIT)) {
            answers.println(answer(runner, line));
            answers.flush();
            line = next(runner, input);
        }
    }

    private static String next(final LoadRunner runner, final BufferedReader input)
            throws IOException {
        while (!input.ready()) {
            if (isAbandoned()) {
                return null;
            }
            runner.idle();
            LockSupport.parkNanos(BETWEEN_LOADS_NS);
        }
        return input.readLine();
    }

    /** Returns whether the parent has exited. Detecting EOF instead would need a blocking read. */
    private static boolean isAbandoned() {
        return PARENT.isPresent() && !PARENT.get().isAlive();
    }

    private static String answer(final LoadRunner runner, final String line) {
        try {
            return runner.run(Load.parse(line)).format();
        } catch (final IllegalArgumentException | IllegalStateException ex) {
            return FAILED + reason(ex);
        }
    }

    private static String reason(final Throwable failure) {
        final String message = failure.getMessage();
        return (message == null ? failure.getClass().getSimpleName() : message).replace('\n', ' ');
    }
}
