package io.berth.worker.sandbox;

import io.berth.worker.logs.SandboxLog;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The thread group of one in-process sandbox. Threads that the function starts inherit the group,
 * which identifies their sandbox. Virtual threads and those of shared pools belong to no sandbox.
 */
final class FunctionThreads extends ThreadGroup {
    private static final int MOST = 64;

    private final HandlerSandbox sandbox;
    private final String functionName;
    private final Consumer<String> log;
    private volatile SandboxLog output;

    FunctionThreads(
            final HandlerSandbox sandbox, final String functionName, final Consumer<String> log) {
        super("berth-function-" + functionName);
        this.sandbox = sandbox;
        this.functionName = functionName;
        this.log = log;
    }

    HandlerSandbox sandbox() {
        return sandbox;
    }

    void output(final SandboxLog newOutput) {
        output = newOutput;
    }

    /** Returns the log for the function's output, or null if it has none. */
    SandboxLog output() {
        return output;
    }

    /** Returns the group of the sandbox that owns the thread, or null. */
    static FunctionThreads of(final Thread thread) {
        ThreadGroup group = thread.getThreadGroup();
        while (group != null && !(group instanceof FunctionThreads)) {
            group = group.getParent();
        }
        return (FunctionThreads) group;
    }

    /** Returns the function threads that are blocked in {@link System#exit}. */
    static List<Thread> exiting() {
        final List<Thread> threads = new ArrayList<>();
        for (final Map.Entry<Thread, StackTraceElement[]> entry :
                Thread.getAllStackTraces().entrySet()) {
            final boolean exits =
                    Arrays.stream(entry.getValue())
                            .anyMatch(
                                    frame ->
                                            frame.getMethodName().equals("exit")
                                                    && frame.getClassName()
                                                            .equals(Runtime.class.getName()));
            if (exits && of(entry.getKey()) != null) {
                threads.add(entry.getKey());
            }
        }
        return threads;
    }

    /** Interrupts the threads that the function left running. They cannot be forced to stop. */
    void endLeftOver() {
        final Thread[] threads = new Thread[MOST];
        final int count = enumerate(threads);
        final List<Thread> left =
                Arrays.stream(threads, 0, count)
                        .filter(thread -> thread != Thread.currentThread())
                        .toList();
        if (!left.isEmpty()) {
            log.accept(
                    "function "
                            + functionName
                            + " left threads behind, which hold their memory until they exit: "
                            + left.stream().map(Thread::getName).toList());
        }
        left.forEach(Thread::interrupt);
    }

    @Override
    public void uncaughtException(final Thread thread, final Throwable problem) {
        log.accept(
                "thread "
                        + thread.getName()
                        + " of function "
                        + functionName
                        + " ended: "
                        + HandlerSandbox.describe(problem));
    }
}
