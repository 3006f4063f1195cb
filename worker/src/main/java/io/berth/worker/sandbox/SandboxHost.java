package io.berth.worker.sandbox;

import io.berth.schemas.payload.RunDecoder;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.schemas.protocol.StartSandboxDecoder;
import io.berth.transport.AdaptiveSpin;
import io.berth.wire.BookingMark;
import io.berth.wire.SplitMix;
import io.berth.worker.logs.FunctionLogs;
import io.berth.worker.protocol.RunInput;
import io.berth.worker.protocol.SandboxListener;
import io.berth.worker.protocol.SandboxRuntime;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.NanoClock;

/** Runs sandboxes of every kind. Methods are for the worker's thread where they say no other. */
public final class SandboxHost implements SandboxRuntime {
    /** A function that does next to nothing has answered within this. */
    private static final long SPIN_NS = 50_000;

    private final SyntheticSandboxes synthetic;
    private final Long2ObjectHashMap<HandlerSandbox> handlers = new Long2ObjectHashMap<>();
    private final NoticeQueue notices;
    private final Path codeDirectory;
    private final Consumer<String> log;
    private final FunctionLogs logs;
    private final LongConsumer gone = handlers::remove;
    private final AdaptiveSpin spin = new AdaptiveSpin(SPIN_NS);
    private final BooleanSupplier hasNotice;
    private boolean hasHandedOver;

    /**
     * @param clock the worker's monotonic clock.
     * @param codeDirectory against which relative paths of jars count.
     * @param log takes one line about a function that misbehaves; called from any thread.
     */
    public SandboxHost(
            final NanoClock clock, final Path codeDirectory, final Consumer<String> log) {
        this(clock, codeDirectory, log, () -> {}, null);
    }

    /**
     * @param clock the worker's monotonic clock.
     * @param codeDirectory against which relative paths of jars count.
     * @param log takes one line about a function that misbehaves; called from any thread.
     * @param poller wakes the thread that polls, which may wait: a sandbox has something to say.
     * @param logs take what functions print, null: it goes where the worker's own output goes.
     */
    public SandboxHost(
            final NanoClock clock,
            final Path codeDirectory,
            final Consumer<String> log,
            final Runnable poller,
            final FunctionLogs logs) {
        this.logs = logs;
        this.notices = new NoticeQueue(poller);
        this.hasNotice = notices::hasAny;
        this.synthetic = new SyntheticSandboxes(clock);
        this.codeDirectory = codeDirectory;
        this.log = log;
    }

    /**
     * From any thread while the process ends: says which functions have called {@link System#exit},
     * and ends their runs.
     *
     * @return whether there are any.
     */
    public static boolean haveFunctionsExited() {
        final List<Thread> callers = FunctionThreads.exiting();
        callers.forEach(caller -> FunctionThreads.of(caller).sandbox().exited(caller));
        return !callers.isEmpty();
    }

    /**
     * @return names of the functions that run at the moment.
     */
    public List<String> runningFunctions() {
        return handlers.values().stream()
                .filter(HandlerSandbox::isRunning)
                .map(HandlerSandbox::functionName)
                .toList();
    }

    /** Tells the listener what sandboxes had to say since. @return how much that was. */
    public int poll(final long nowNs, final SandboxListener listener) {
        if (hasHandedOver) {
            hasHandedOver = false;
            spin.until(hasNotice);
        }
        return synthetic.poll(nowNs, listener) + notices.drain(nowNs, listener, gone);
    }

    /**
     * @return time until something is due by itself, at most this; 0: it is already.
     */
    public long untilDueNs(final long nowNs, final long mostNs) {
        return synthetic.untilDueNs(nowNs, mostNs);
    }

    @Override
    public void startSandbox(final StartSandboxDecoder command) {
        final long sandboxId = command.sandboxId();
        final SandboxKind kind = command.kind();
        final int slots = command.sandboxSlots();
        if (kind == SandboxKind.SYNTHETIC) {
            synthetic.start(sandboxId, slots, command.startUpNs());
            return;
        }
        final long functionId = command.functionId();
        final int version = (int) command.functionVersion();
        final String name = command.name();
        if (kind != SandboxKind.HANDLER || slots != 1) {
            final String text = "kind " + kind + " with " + slots + " slots is not supported";
            startFailed(sandboxId, name, new StartProblem(functionId, version, true, text));
            return;
        }
        try {
            final HandlerSandbox sandbox =
                    new HandlerSandbox(
                            sandboxId,
                            functionId,
                            name,
                            version,
                            command.code(),
                            codeDirectory,
                            notices,
                            log,
                            logs);
            sandbox.start();
            handlers.put(sandboxId, sandbox);
        } catch (final Throwable problem) { // no thread to be had
            startFailed(sandboxId, name, StartProblem.of(functionId, version, true, problem));
        }
    }

    private void startFailed(
            final long sandboxId, final String functionName, final StartProblem problem) {
        log.accept(
                "sandbox "
                        + Long.toHexString(sandboxId)
                        + " of "
                        + functionName
                        + " did not start: "
                        + problem.text());
        notices.startFailed(sandboxId, problem);
    }

    /**
     * Why starts have failed since, for the balancer. @param taker returns whether it took it; what
     * it did not take comes again.
     */
    public void startProblems(final Predicate<StartProblem> taker) {
        notices.drainProblems(taker);
    }

    @Override
    public void stopSandbox(final long sandboxId) {
        final HandlerSandbox handler = handlers.get(sandboxId);
        if (handler != null) {
            handler.stop();
        } else if (synthetic.holds(sandboxId)) {
            synthetic.stop(sandboxId);
        } else {
            notices.stopped(sandboxId);
        }
    }

    @Override
    public void run(final RunDecoder run, final RunInput input) {
        final long sandboxId = run.sandboxId();
        final HandlerSandbox handler = handlers.get(sandboxId);
        if (handler != null) {
            final byte[] payload = input.takePayload();
            handler.invoke(run.token(), run.invocationId(), idOf(run), run.timeoutNs(), payload);
            hasHandedOver = true;
        } else if (synthetic.holds(sandboxId)) {
            synthetic.run(run, input);
        } else {
            notices.stopped(sandboxId);
        }
    }

    /** Runs under one booking share its invocation; a function is to tell them apart. */
    private static long idOf(final RunDecoder run) {
        final boolean isFirst = !BookingMark.isBooking(run.payloadLength()) || run.sequence() == 1;
        return isFirst
                ? run.invocationId()
                : Long.MIN_VALUE
                        | SplitMix.mix(run.invocationId() + run.sequence() * SplitMix.STEP);
    }

    @Override
    public void interrupt(final long sandboxId, final int sandboxSlot, final long token) {
        final HandlerSandbox handler = handlers.get(sandboxId);
        if (handler != null) {
            handler.interrupt(token);
        } else if (synthetic.holds(sandboxId)) {
            synthetic.interrupt(sandboxId, sandboxSlot, token);
        }
    }
}
