package io.berth.worker.sandbox;

import io.berth.worker.logs.SandboxLog;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The threads of one sandbox: its own and those that its function starts, which belong to the group
 * of whoever starts them. So it can be said whose a thread is. Threads of a pool that all share,
 * and virtual ones, belong to nobody.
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

    /**
     * @return where the function prints to, null: nowhere of its own.
     */
    SandboxLog output() {
        return output;
    }

    /**
     * @return the sandbox that a thread belongs to, null: to none.
     */
    static FunctionThreads of(final Thread thread) {
        ThreadGroup group = thread.getThreadGroup();
        while (group != null && !(group instanceof FunctionThreads)) {
            group = group.getParent();
        }
        return (FunctionThreads) group;
    }

    /**
     * @return threads of functions that have called {@link System#exit} and wait there for the end.
     */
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

    /** Asks what the function left running to end; nothing can make it. */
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
