package io.berth.worker.sandbox;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.kernel.CpuAccount;
import io.berth.kernel.CpuTime;
import io.berth.transport.AdaptiveSpin;
import io.berth.worker.function.FunctionHandler;
import io.berth.worker.load.JvmThreads;
import io.berth.worker.load.Metered;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * An in-process Java function with its own class loader and a thread per slot. Commands come from
 * the worker's thread. All function code, including loading and closing, runs on the sandbox's
 * threads, so that a function cannot block the worker.
 */
final class HandlerSandbox implements ActiveSandbox, Metered {
    private static final int MAX_ERROR_BYTES = 4_096;
    private static final byte[] EXITED =
            "the function called System.exit, which ended its worker".getBytes(UTF_8);
    private static final byte[] INTERRUPTED = "interrupted".getBytes(UTF_8);

    /** How long a slot spins for its next run: enough for a nearby caller's back-to-back call. */
    private static final long SPIN_NS = 100_000;

    /**
     * A slot joins a {@link Relay} after {@link #TINY_RUNS} consecutive runs that took less than
     * this.
     */
    private static final long TINY_RUN_NS = 20_000;

    private static final int TINY_RUNS = 4;

    /**
     * Among many busy slots, this many turns of the scheduler cost less than parking and waking.
     */
    private static final int CROWD_YIELDS = 3;

    private final SandboxSpec spec;
    private final HandlerSource.Code code;
    private final NoticeQueue notices;
    private final Consumer<String> log;
    private final RunLog output;

    // These are null if the code is part of the worker's program.
    private final FunctionThreads threads;
    private final JvmThreads counter;
    private final CpuAccount cpu;

    /** The first slot's thread also loads and closes the function. */
    private final Slot[] slots;

    /** Finished runs that are reported together with the sandbox's stop. */
    private final List<Run> lastRuns = new CopyOnWriteArrayList<>();

    private FunctionHandler handler;

    // guarded by this
    private boolean stopping;
    private boolean started;
    private boolean startHasFailed;
    private boolean hasRun;

    HandlerSandbox(
            final SandboxSpec spec,
            final NoticeQueue notices,
            final RunLog output,
            final HandlerSource.Code code,
            final Consumer<String> log) {
        this.spec = spec;
        this.code = code;
        this.notices = notices;
        this.log = log;
        this.output = output;
        if (code.isPartOfProgram()) {
            threads = null;
            counter = null;
            cpu = null;
        } else {
            threads = new FunctionThreads(this, spec.name(), log);
            threads.output(output.sink());
            counter = new JvmThreads(threads);
            cpu = new CpuAccount(counter, System.nanoTime());
        }
        slots = new Slot[spec.slots()];
        Arrays.setAll(slots, Slot::new);
    }

    // ---- the worker's thread

    HandlerSandbox start() {
        slots[0].thread.start();
        return this;
    }

    @Override
    public void run(final Run run) {
        slots[run.slot].next = run;
        LockSupport.unpark(slots[run.slot].thread);
    }

    /**
     * Like {@link #run(Run)}, but leaves it to the relay to wake the thread if the slot's runs are
     * tiny.
     */
    void run(final Run run, final Relay relay) {
        final Slot slot = slots[run.slot];
        if (slot.tinyRuns == TINY_RUNS && relay.add(run, slot.thread)) {
            slot.next = run;
        } else {
            run(run);
        }
    }

    @Override
    public synchronized void interrupt(final Run run) {
        final Slot slot = slots[run.slot];
        if (slot.running == run) {
            slot.thread.interrupt();
        } else {
            slot.interrupted = run; // the run has not started yet, or has finished
        }
    }

    @Override
    public synchronized void stop() {
        stopping = true;
        if (startHasFailed) {
            notices.stopped(spec.id());
        }
        for (final Slot slot : slots) {
            slot.thread.interrupt();
        }
    }

    synchronized boolean isRunning() {
        return Arrays.stream(slots).anyMatch(slot -> slot.running != null);
    }

    // ---- called on LoadMeter's thread, which samples CPU use

    @Override
    public synchronized boolean isActive() {
        final boolean wasActive = hasRun;
        hasRun = wasActive && isRunning();
        return wasActive;
    }

    @Override
    public CpuTime cpuTime() {
        return cpu.read(System.nanoTime());
    }

    // ---- the threads of the sandbox

    private void measureThisThread() {
        if (counter != null) {
            counter.addCurrentThread();
        }
    }

    private void live() {
        measureThisThread();
        try {
            final ClassLoader loader = code.load();
            for (final Slot slot : slots) {
                slot.thread.setContextClassLoader(loader);
            }
            handler = code.newHandler();
            handler.init(spec.name(), code.environment());
            for (int i = 1; i < slots.length; i++) {
                slots[i].thread.start();
            }
        } catch (final Throwable problem) {
            output.note(null, "did not start: " + traceOf(problem));
            final StartProblem told = StartProblem.of(spec, handler != null, problem);
            close(null);
            startFailed(told);
            return;
        }
        synchronized (this) {
            started = true;
        }
        output.started();
        notices.started(spec.id());
        slots[0].serve();
        for (int i = 1; i < slots.length; i++) {
            slots[i].awaitEnd();
        }
        close(handler);
        notices.stopped(spec.id(), lastRuns);
    }

    /** Handles a call of {@link System#exit} by one of the function's threads. Thread safe. */
    synchronized void exited(final Thread caller) {
        log.accept("function " + spec.name() + " called System.exit, which stops this worker");
        for (final Slot slot : slots) {
            if (slot.thread != caller) {
                continue; // runs in other slots may continue
            }
            if (!started) {
                startFailed(
                        StartProblem.of(
                                spec, false, "the function called System.exit while it started"));
                return;
            }
            stop(); // the calling thread never returns from System.exit
            notices.stopped(
                    spec.id(),
                    slot.running == null
                            ? List.of()
                            : List.of(
                                    slot.running.end(
                                            false, EXITED, "", output.end(slot.running, 0))));
            slot.running = null;
        }
    }

    private synchronized void startFailed(final StartProblem problem) {
        if (stopping) {
            notices.stopped(spec.id());
        } else {
            stop();
            notices.startFailed(spec, problem);
        }
        startHasFailed = true;
    }

    private synchronized boolean isStopping() {
        return stopping;
    }

    private void close(final FunctionHandler initialised) {
        Thread.interrupted();
        try {
            if (initialised != null) {
                initialised.close();
            }
        } catch (final Throwable problem) {
            log.accept(spec + " failed to close: " + describe(problem));
        }
        try {
            code.close();
        } catch (final Throwable problem) {
            log.accept("jar of " + spec.name() + " did not close: " + describe(problem));
        }
        // JDK 17 retains the thread group, and so this object, forever: drop the references.
        handler = null;
        for (final Slot slot : slots) {
            slot.thread.setContextClassLoader(null);
        }
        if (threads != null) {
            threads.endLeftOver();
        }
        output.close();
    }

    static String describe(final Throwable problem) {
        try {
            final String message = problem.getMessage();
            return message == null
                    ? problem.getClass().getName()
                    : problem.getClass().getName() + ": " + message;
        } catch (final Throwable ignored) { // the function may override getMessage
            return problem.getClass().getName();
        }
    }

    private static String traceOf(final Throwable problem) {
        try {
            final StringWriter trace = new StringWriter();
            problem.printStackTrace(new PrintWriter(trace));
            return trace.toString();
        } catch (final Throwable ignored) { // the function may override printStackTrace
            return problem.getClass().getName();
        }
    }

    private static byte[] errorText(final Throwable problem) {
        final byte[] text = describe(problem).getBytes(UTF_8);
        return text.length <= MAX_ERROR_BYTES ? text : Arrays.copyOf(text, MAX_ERROR_BYTES);
    }

    /** Executes one run at a time on a dedicated thread. */
    private final class Slot {
        private final Thread thread;
        private final AdaptiveSpin spin = new AdaptiveSpin(SPIN_NS);

        /** The run that this slot's thread has yet to pick up, or null. */
        private volatile Run next;

        private final BooleanSupplier hasNext = () -> next != null;

        /** The worker reads this between runs, after the notice of the last one. */
        private int tinyRuns;

        private boolean isInCrowd;

        // guarded by the sandbox's lock, so that an interrupt cannot hit the following run
        private Run running;
        private Run interrupted;

        Slot(final int index) {
            final String name = "berth-sandbox-" + spec.name() + "-" + Long.toHexString(spec.id());
            thread =
                    index == 0
                            ? new Thread(threads, HandlerSandbox.this::live, name)
                            : new Thread(threads, this::measureAndServe, name + "-" + index);
            thread.setDaemon(true); // a stuck thread must not prevent JVM exit
        }

        private void measureAndServe() {
            measureThisThread();
            serve();
        }

        void serve() {
            while (!isStopping()) {
                final Run run = await();
                if (run == null) {
                    continue; // interrupted by a stop, or too late for a finished run
                }
                isInCrowd = run.relay != null && run.relay.isCrowded();
                if (run.relay != null) {
                    run.relay.onBegin(run);
                }
                if (begin(run)) {
                    handle(run);
                } else {
                    report(run.end(false, INTERRUPTED, "", RunLog.NO_TAIL));
                }
            }
        }

        void awaitEnd() {
            while (thread.isAlive()) {
                try {
                    thread.join();
                } catch (final InterruptedException ignored) {
                    // The interrupt requests a stop, which is already under way.
                }
            }
        }

        /** Waits for a run. Returns null if the thread was interrupted. */
        private Run await() {
            if (isInCrowd) {
                for (int i = 0; i < CROWD_YIELDS && next == null; i++) {
                    Thread.yield();
                }
            } else {
                spin.until(hasNext);
            }
            while (!Thread.interrupted()) {
                final Run run = next;
                if (run != null) {
                    next = null;
                    return run;
                }
                LockSupport.park(this);
            }
            return null;
        }

        /**
         * Marks the run as started unless it was interrupted or has timed out. The process may have
         * paused since the handover, and the slot of a timed-out run may have been reassigned.
         */
        private boolean begin(final Run run) {
            synchronized (HandlerSandbox.this) {
                if (run == interrupted || run.remainingNs() == 0) {
                    return false;
                }
                running = run;
                hasRun = true;
                return true;
            }
        }

        private void handle(final Run run) {
            final HandlerContext context = new HandlerContext(spec, run, notices);
            byte[] result;
            Throwable thrown = null;
            final long startNs = System.nanoTime();
            try {
                output.begin(run);
                result = handler.handle(run.takePayload(), context);
            } catch (final Throwable problem) {
                result = errorText(problem);
                thrown = problem;
            }
            synchronized (HandlerSandbox.this) {
                running = null;
                if (!stopping) {
                    Thread.interrupted(); // clears an interrupt meant for the finished run
                }
            }
            context.end();
            final boolean isOutOfMemory = thrown instanceof OutOfMemoryError;
            if (thrown != null && !isOutOfMemory) {
                output.note(run, traceOf(thrown));
            }
            run.end(
                    thrown == null,
                    result,
                    thrown == null ? "" : thrown.getClass().getName(),
                    output.end(run, 0));
            tinyRuns =
                    System.nanoTime() - startNs < TINY_RUN_NS
                            ? Math.min(tinyRuns + 1, TINY_RUNS)
                            : 0;
            if (isOutOfMemory) { // only stopping the sandbox frees the function's memory
                log.accept("function " + spec.name() + " ran out of memory; stopping its sandbox");
                lastRuns.add(run);
                stop();
            } else {
                report(run);
            }
        }

        private void report(final Run run) {

            if (run.relay == null) {
                notices.runEnded(run);
            } else {
                run.relay.onEnd(run);
            }
        }
    }
}
