package io.berth.worker.sandbox;

import io.berth.transport.AdaptiveSpin;
import io.berth.worker.function.FunctionHandler;
import io.berth.worker.function.InvocationContext;
import io.berth.worker.logs.FunctionLogs;
import io.berth.worker.logs.LoggedCall;
import io.berth.worker.logs.SandboxLog;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * A Java function in a class loader and on a thread of its own. Commands come from the worker's
 * thread; everything of the function, loading and closing too, happens on the sandbox's thread, so
 * that a function can hold up nothing else.
 */
final class HandlerSandbox implements Runnable {
    private static final int MAX_ERROR_BYTES = 4_096;
    private static final byte[] EXITED =
            "the function called System.exit, which ended its worker"
                    .getBytes(StandardCharsets.UTF_8);

    /** A caller nearby that calls again at once is back within this. */
    private static final long SPIN_NS = 100_000;

    private final long sandboxId;
    private final String functionName;
    private final int functionVersion;
    private final String code;
    private final Path codeDirectory;
    private final NoticeQueue notices;
    private final Consumer<String> log;
    private final FunctionLogs logs;
    private final long functionId;
    private final NoticeQueue.Notice runEnded = new NoticeQueue.Notice();

    /** Was not taken yet. One at a time: the next comes when the one before has ended. */
    private volatile Invocation next;

    private final AdaptiveSpin spin = new AdaptiveSpin(SPIN_NS);
    private final BooleanSupplier hasNext = () -> next != null;
    private final FunctionThreads threads;
    private final Thread thread;

    // guarded by this: an interrupt must not hit the run after the one it is meant for
    private long runningToken;
    private long interruptedToken;
    private boolean stopping;
    private boolean started;
    private boolean startHasFailed;

    HandlerSandbox(
            final long sandboxId,
            final long functionId,
            final String functionName,
            final int functionVersion,
            final String code,
            final Path codeDirectory,
            final NoticeQueue notices,
            final Consumer<String> log,
            final FunctionLogs logs) {
        this.sandboxId = sandboxId;
        this.functionId = functionId;
        this.logs = logs;
        this.functionName = functionName;
        this.functionVersion = functionVersion;
        this.code = code;
        this.codeDirectory = codeDirectory;
        this.notices = notices;
        this.log = log;
        threads = new FunctionThreads(this, functionName, log);
        thread =
                new Thread(
                        threads,
                        this,
                        "berth-sandbox-" + functionName + "-" + Long.toHexString(sandboxId));
        thread.setDaemon(true); // a stuck one must not keep the process
    }

    // ---- the worker's thread

    void start() {
        thread.start();
    }

    void invoke(
            final long token,
            final long placedId,
            final long invocationId,
            final long timeoutNs,
            final byte[] payload) {
        next =
                new Invocation(
                        token, placedId, invocationId, System.nanoTime() + timeoutNs, payload);
        LockSupport.unpark(thread);
    }

    synchronized void interrupt(final long token) {
        if (runningToken == token) {
            thread.interrupt();
        } else {
            interruptedToken = token; // not begun here, or over: no other run of it comes
        }
    }

    synchronized void stop() {
        stopping = true;
        if (startHasFailed) {
            notices.stopped(sandboxId);
        } else {
            thread.interrupt();
        }
    }

    synchronized boolean isRunning() {
        return runningToken != 0;
    }

    String functionName() {
        return functionName;
    }

    // ---- the thread of the sandbox

    @Override
    public void run() {
        if (logs == null) {
            live();
            return;
        }
        try (SandboxLog output = logs.open(functionName, functionId)) {
            threads.output(output);
            live();
        }
    }

    private void live() {
        FunctionClassLoader loader = null;
        FunctionHandler handler = null;
        try {
            final HandlerCode handlerCode = HandlerCode.parse(code);
            loader = handlerCode.openLoader(codeDirectory);
            thread.setContextClassLoader(loader);
            handler = handlerCode.newHandler(loader);
            handler.init(functionName);
        } catch (final Throwable problem) {
            close(null, loader);
            startFailed(
                    problem,
                    StartProblem.of(functionId, functionVersion, handler != null, problem));
            return;
        }
        synchronized (this) {
            started = true;
        }
        notices.started(sandboxId);
        final Ended last = serve(handler);
        close(handler, loader);
        if (last == null) {
            notices.stopped(sandboxId);
        } else {
            notices.lastRunEnded(sandboxId, 0, last.token, last.error);
        }
    }

    /** From any thread: one of the function's has called {@link System#exit}. */
    void exited(final Thread caller) {
        log.accept("function " + functionName + " called System.exit, which ends this worker");
        if (caller != thread) {
            return; // its run may go on
        }
        synchronized (this) { // the thread never comes back from there
            if (runningToken != 0) {
                notices.lastRunEnded(sandboxId, 0, runningToken, EXITED);
                runningToken = 0;
            } else if (started) {
                notices.stopped(sandboxId);
            } else {
                startHasFailed = true;
                notices.startFailed(
                        sandboxId,
                        new StartProblem(
                                functionId,
                                functionVersion,
                                false,
                                "the function called System.exit while it started"));
            }
        }
    }

    private void startFailed(final Throwable problem, final StartProblem told) {
        log.accept(
                "sandbox "
                        + Long.toHexString(sandboxId)
                        + " of "
                        + functionName
                        + " did not start: "
                        + describe(problem));
        synchronized (this) {
            startHasFailed = true;
            if (stopping) {
                notices.stopped(sandboxId);
            } else {
                notices.startFailed(sandboxId, told);
            }
        }
    }

    /**
     * Until it is to stop, or memory ran out: what the function holds goes with its sandbox only.
     *
     * @return the run that is to end with the sandbox, null: none.
     */
    private Ended serve(final FunctionHandler handler) {
        while (!isStopping()) {
            final Invocation invocation = await();
            if (invocation == null) {
                continue; // interrupted: to stop, or late, as its run has ended
            }
            if (begin(invocation)) {
                final byte[] error = handle(handler, invocation);
                if (error != null) {
                    return new Ended(invocation.token, error);
                }
            } else {
                notices.runEnded(
                        runEnded,
                        sandboxId,
                        0,
                        invocation.token,
                        false,
                        "interrupted".getBytes(StandardCharsets.UTF_8));
            }
        }
        return null;
    }

    /** Waits for an invocation. @return null: the thread was interrupted. */
    private Invocation await() {
        spin.until(hasNext);
        while (!Thread.interrupted()) {
            final Invocation invocation = next;
            if (invocation != null) {
                next = null;
                return invocation;
            }
            LockSupport.park(this);
        }
        return null;
    }

    /**
     * @return null, or the error with which the sandbox is at its end.
     */
    private byte[] handle(final FunctionHandler handler, final Invocation invocation) {
        byte[] result;
        boolean returned;
        boolean outOfMemory = false;
        final SandboxLog output = threads.output();
        if (output != null) {
            output.begin(invocation);
        }
        try {
            result = handler.handle(invocation.payload, invocation);
            returned = true;
        } catch (final Throwable problem) {
            result = errorText(problem);
            returned = false;
            outOfMemory = problem instanceof OutOfMemoryError;
        }
        if (output != null) {
            output.end(invocation);
        }
        synchronized (this) {
            runningToken = 0;
            if (!stopping) {
                Thread.interrupted(); // meant for the run that has ended
            }
        }
        if (outOfMemory) {
            log.accept("function " + functionName + " ran out of memory; its sandbox ends");
            return result;
        }
        notices.runEnded(runEnded, sandboxId, 0, invocation.token, returned, result);
        return null;
    }

    /**
     * A process can stand still between the worker's hand-over and this: what is past its time
     * limit by now must not run, as its slot may be another's.
     */
    private synchronized boolean begin(final Invocation invocation) {
        if (invocation.token == interruptedToken || invocation.remainingTimeNs() == 0) {
            return false;
        }
        runningToken = invocation.token;
        return true;
    }

    private synchronized boolean isStopping() {
        return stopping;
    }

    private void close(final FunctionHandler handler, final FunctionClassLoader loader) {
        Thread.interrupted();
        try {
            if (handler != null) {
                handler.close();
            }
        } catch (final Throwable problem) {
            log.accept(
                    "sandbox "
                            + Long.toHexString(sandboxId)
                            + " of "
                            + functionName
                            + " did not close well: "
                            + describe(problem));
        }
        try {
            if (loader != null) {
                loader.close();
            }
        } catch (final Throwable problem) {
            log.accept("jar of " + functionName + " did not close: " + describe(problem));
        }
        threads.endLeftOver();
    }

    static String describe(final Throwable problem) {
        try {
            final String message = problem.getMessage();
            return message == null
                    ? problem.getClass().getName()
                    : problem.getClass().getName() + ": " + message;
        } catch (final Throwable ignored) { // getMessage is the function's code
            return problem.getClass().getName();
        }
    }

    private static byte[] errorText(final Throwable problem) {
        final byte[] text = describe(problem).getBytes(StandardCharsets.UTF_8);
        return text.length <= MAX_ERROR_BYTES ? text : Arrays.copyOf(text, MAX_ERROR_BYTES);
    }

    private record Ended(long token, byte[] error) {}

    /** An invocation, as the function sees it, which may keep it for longer than its run. */
    private final class Invocation implements InvocationContext, LoggedCall {
        private final long token;
        private final long placedId;
        private final long invocationId;
        private final long deadlineNs;
        private final byte[] payload;

        Invocation(
                final long token,
                final long placedId,
                final long invocationId,
                final long deadlineNs,
                final byte[] payload) {
            this.token = token;
            this.placedId = placedId;
            this.invocationId = invocationId;
            this.deadlineNs = deadlineNs;
            this.payload = payload;
        }

        @Override
        public long placedId() {
            return placedId;
        }

        @Override
        public String requestId() {
            return Long.toString(invocationId);
        }

        @Override
        public boolean wantsTail() {
            return false;
        }

        @Override
        public long invocationId() {
            return invocationId;
        }

        @Override
        public String functionName() {
            return functionName;
        }

        @Override
        public int functionVersion() {
            return functionVersion;
        }

        @Override
        public long remainingTimeNs() {
            return Math.max(0, deadlineNs - System.nanoTime());
        }
    }
}
