package io.berth.worker.sandbox;

import io.berth.errors.Errors;
import io.berth.schemas.payload.RunDecoder;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.schemas.protocol.StartSandboxDecoder;
import io.berth.transport.AdaptiveSpin;
import io.berth.worker.load.LoadMeter;
import io.berth.worker.load.Metered;
import io.berth.worker.logs.FunctionLogs;
import io.berth.worker.protocol.RunInput;
import io.berth.worker.protocol.SandboxListener;
import io.berth.worker.protocol.SandboxRuntime;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.NanoClock;

/** Runs sandboxes of every kind. Methods run on the worker's thread unless noted. */
public final class SandboxHost implements SandboxRuntime {
    /** How long to spin for an in-process function's result: enough for a trivial function. */
    private static final long SPIN_NS = 50_000;

    private final NanoClock clock;
    private final SyntheticSandboxes synthetic;
    private final Long2ObjectHashMap<Held> active = new Long2ObjectHashMap<>();
    private final NoticeQueue notices;
    private final Consumer<String> log;
    private final ActiveSandbox.Starter processes;
    private final FunctionLogs logs;
    private final LongConsumer gone = this::remove;
    private final AdaptiveSpin spin = new AdaptiveSpin(SPIN_NS);
    private final BooleanSupplier hasNotice;
    private Relay relay;
    private boolean hasHandedOver;
    private String lastEndedHandler;
    private HandlerSource handlers;
    private ActiveSandbox.Starter forwarder;
    private LoadMeter meter;
    private Runnable onHandler = () -> {};

    /** A sandbox with the newest run of each slot, and the runs that were sent ahead to it. */
    private record Held(String name, ActiveSandbox sandbox, Run[] runs, Queue<Run> ahead) {
        boolean has(final int slot, final long token) {
            return runs[slot] != null && runs[slot].token == token;
        }
    }

    /**
     * @param codeDirectory the base directory for relative jar paths.
     * @param log receives lines about misbehaving functions, from any thread.
     * @param poller wakes the polling thread when a sandbox has an event.
     * @param logs receives function output, or null to use the worker's output.
     * @param processes starts process sandboxes, or null if this worker runs none.
     */
    public SandboxHost(
            final NanoClock clock,
            final Path codeDirectory,
            final Consumer<String> log,
            final Runnable poller,
            final FunctionLogs logs,
            final ActiveSandbox.Starter processes) {
        this.clock = clock;
        this.logs = logs;
        this.notices = new NoticeQueue(poller, log);
        this.hasNotice = notices::hasAny;
        this.relay = new Relay(notices);
        this.synthetic = new SyntheticSandboxes(clock);
        this.log = log;
        this.handlers = new JarHandlers(codeDirectory, null);
        this.processes = processes;
    }

    /** Replaces the source of in-process functions, which by default has only this host's jars. */
    public void loadHandlersFrom(final HandlerSource source) {
        handlers = source;
    }

    /** Sets what starts the seats of attached servers. */
    public void forwardBy(final ActiveSandbox.Starter starter) {
        forwarder = starter;
    }

    /** Runs the task when the first in-process function starts. */
    public void onFirstHandler(final Runnable task) {
        onHandler = task;
    }

    /** Enables CPU measurement for the sandboxes that start from now on. */
    public void measureBy(final LoadMeter newMeter) {
        meter = newMeter;
    }

    /**
     * Logs the functions that have called {@link System#exit}, fails their runs, and returns
     * whether there are any. Any thread may call this during JVM shutdown.
     */
    public static boolean haveFunctionsExited() {
        final List<Thread> callers = FunctionThreads.exiting();
        callers.forEach(caller -> FunctionThreads.of(caller).sandbox().exited(caller));
        return !callers.isEmpty();
    }

    /**
     * Returns the functions that may have filled the heap: the running in-process functions, or
     * else those loaded recently, since an idle function can hold memory too. If there are none,
     * returns the process functions, whose payloads pass through the heap.
     */
    public List<String> runningFunctions() {
        final Set<String> running = new TreeSet<>();
        final Set<String> loaded = new TreeSet<>();
        final Set<String> all = new TreeSet<>();
        for (final Held held : active.values()) {
            all.add(held.name());
            if (held.sandbox() instanceof HandlerSandbox handler) {
                (handler.isRunning() ? running : loaded).add(held.name());
            }
        }
        if (lastEndedHandler != null) {
            loaded.add(lastEndedHandler);
        }
        return List.copyOf(!running.isEmpty() ? running : loaded.isEmpty() ? all : loaded);
    }

    private void remove(final long sandboxId) {
        final Held held = active.remove(sandboxId);
        if (held != null && held.sandbox() instanceof HandlerSandbox) {
            lastEndedHandler = held.name();
        }
    }

    /** Delivers pending sandbox events to the listener, and returns their number. */
    public int poll(final long nowNs, final SandboxListener listener) {
        if (hasHandedOver) {
            hasHandedOver = false;
            relay.start(nowNs);
            spin.until(hasNotice);
        }
        relay = relay.renew(nowNs);
        return synthetic.poll(nowNs, listener) + notices.drain(clock, listener, gone);
    }

    /** Returns the time until the next timer is due, from 0 to {@code mostNs}. */
    public long untilDueNs(final long nowNs, final long mostNs) {
        return synthetic.untilDueNs(
                nowNs, relay.isPending() ? Math.min(mostNs, Relay.CHECK_NS) : mostNs);
    }

    @Override
    public void startSandbox(final StartSandboxDecoder command) {
        final SandboxKind kind = command.kind();
        final SandboxSpec spec = SandboxSpec.of(command);
        if (kind == SandboxKind.SYNTHETIC) {
            watch(spec, synthetic.start(spec.id(), spec.slots(), command.startUpNs(), spec.code()));
            return;
        }
        final ActiveSandbox.Starter starter =
                switch (kind) {
                    case HANDLER -> handlerOf(command.tenant());
                    case PROCESS -> processes;
                    // The seats that this worker has offered for itself have no address.
                    case SERVER -> spec.code().isEmpty() ? handlerOf(command.tenant()) : forwarder;
                    default -> null;
                };
        if (starter == null) {
            final String reason =
                    kind == SandboxKind.PROCESS
                            ? Errors.needsPlatform("a function in a process")
                            : "kind " + kind + " is not supported";
            notices.startFailed(spec, StartProblem.of(spec, true, reason));
            return;
        }
        if (kind == SandboxKind.HANDLER) {
            onHandler.run();
            onHandler = () -> {};
        }
        final RunLog output =
                new RunLog(spec, logs == null ? null : logs.open(spec.name(), spec.logId()));
        try {
            final ActiveSandbox sandbox = starter.start(spec, notices, output);
            active.put(
                    spec.id(),
                    new Held(spec.name(), sandbox, new Run[spec.slots()], new ArrayDeque<>(0)));
            if (sandbox instanceof Metered metered) {
                watch(spec, metered);
            }
        } catch (final Throwable problem) { // for example, no thread could be created
            output.close();
            notices.startFailed(spec, StartProblem.of(spec, true, problem));
        }
    }

    private ActiveSandbox.Starter handlerOf(final String tenant) {
        return (spec, queue, output) ->
                new HandlerSandbox(spec, queue, output, handlers.open(spec, tenant), log).start();
    }

    /** Stops what a halted worker has left running, for a process that outlives it. */
    public void stopAll() {
        active.values().forEach(held -> held.sandbox.stop());
    }

    private void watch(final SandboxSpec spec, final Metered sandbox) {
        if (meter != null && sandbox != null) {
            meter.watch(spec.id(), sandbox);
        }
    }

    /**
     * Offers the pending reasons for failed starts, to be sent to the balancer.
     *
     * @param taker returns whether it accepted the problem; otherwise it is offered again later.
     */
    public void startProblems(final Predicate<StartProblem> taker) {
        notices.drainProblems(taker);
    }

    @Override
    public void stopSandbox(final long sandboxId) {
        final Held held = active.get(sandboxId);
        if (held != null) {
            held.sandbox.stop();
        } else if (synthetic.holds(sandboxId)) {
            synthetic.stop(sandboxId);
        } else {
            notices.stopped(sandboxId);
        }
    }

    @Override
    public void run(final RunDecoder run, final RunInput input) {
        if (meter != null) {
            meter.onRun();
        }
        final long sandboxId = run.sandboxId();
        final Held held = active.get(sandboxId);
        if (held != null) {
            final Run begun = new Run(run, input);
            held.runs[begun.slot] = begun;
            held.ahead.clear();
            if (held.sandbox instanceof HandlerSandbox handler) {
                handler.run(begun, relay);
                hasHandedOver = true;
            } else {
                held.sandbox.run(begun);
            }
        } else if (synthetic.holds(sandboxId)) {
            synthetic.run(run, input);
        } else {
            notices.stopped(sandboxId);
        }
    }

    @Override
    public boolean takesRunsAhead(final long sandboxId) {
        final Held held = active.get(sandboxId);
        return held != null && held.sandbox.takesRunsAhead();
    }

    @Override
    public void runAhead(
            final RunDecoder run, final RunInput input, final long ticket, final long beginByNs) {
        if (meter != null) {
            meter.onRun();
        }
        final Held held = active.get(run.sandboxId());
        final Run waiting = new Run(run, input);
        waiting.sendAhead(ticket, beginByNs);
        held.ahead.add(waiting);
        held.sandbox.run(waiting);
    }

    @Override
    public void runFollows(final long sandboxId, final long ticket) {
        final Held held = active.get(sandboxId);
        while (held.runs[0].ticket() != ticket) {
            held.runs[0] = held.ahead.remove();
        }
    }

    @Override
    public void resultTaken(
            final long sandboxId, final int sandboxSlot, final long token, final int bytes) {
        final Held held = active.get(sandboxId);
        if (held != null && held.has(sandboxSlot, token)) {
            held.runs[sandboxSlot].taken(bytes);
        }
    }

    @Override
    public void interrupt(final long sandboxId, final int sandboxSlot, final long token) {
        final Held held = active.get(sandboxId);
        if (held != null && held.has(sandboxSlot, token)) {
            held.sandbox.interrupt(held.runs[sandboxSlot]);
        } else if (synthetic.holds(sandboxId)) {
            synthetic.interrupt(sandboxId, sandboxSlot, token);
        }
    }
}
