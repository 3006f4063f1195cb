package io.berth.worker.process;

import io.berth.isolation.Guest;
import io.berth.isolation.GuestEnd;
import io.berth.isolation.GuestSpec;
import io.berth.isolation.Launcher;
import io.berth.kernel.CpuTime;
import io.berth.packaging.CodeCache;
import io.berth.worker.extension.Extensions;
import io.berth.worker.load.Metered;
import io.berth.worker.runtime.Launch;
import io.berth.worker.runtime.NoEntryPoint;
import io.berth.worker.sandbox.ActiveSandbox;
import io.berth.worker.sandbox.NoticeQueue;
import io.berth.worker.sandbox.Run;
import io.berth.worker.sandbox.RunLog;
import io.berth.worker.sandbox.SandboxSpec;
import io.berth.worker.sandbox.StartProblem;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * A sandbox that runs its function in a process. The start runs on a separate thread, as it may
 * wait for code. After the launch, a {@link RuntimeSession} on the event loop takes over.
 */
final class ProcessSandbox implements ActiveSandbox, Metered {
    private final NoticeQueue notices;
    private final RunLog log;
    private final EventStoreWatch storeWatch;
    private final long begunNs = System.nanoTime();
    private final CompletableFuture<Void> retired = new CompletableFuture<>();
    private EventLoop loop;
    private RuntimeSession session;
    private boolean isStopped;
    private volatile SandboxSpec spec;
    private volatile Guest guest;
    private volatile boolean hasConnected;

    /** The current preparation step, for reports of slow starts; null if preparation failed. */
    private volatile String step = "fetching and unpacking its code";

    ProcessSandbox(
            final SandboxSpec spec,
            final NoticeQueue notices,
            final RunLog log,
            final EventStoreWatch storeWatch) {
        this.spec = spec;
        this.notices = notices;
        this.log = log;
        this.storeWatch = storeWatch;
    }

    /** Fetches the code and launches the process. Blocks until then. */
    void start(final ProcessSandboxes host) {
        CodeCache.Code code = null;
        AdapterPort port = AdapterPort.NONE;
        final SandboxSecrets.Watch secrets = host.secrets().watch(this::retire);
        final Runnable endTrust = host.trust().watch(this::retire);
        try {
            code = host.code(spec);
            step = "fetching its secrets";
            final Map<String, String> values =
                    secrets.open(spec.id(), code.manifest().secretVariables());
            step = "preparing its runtime and isolation";
            final Launcher launcher = host.launcher();
            storeWatch.onActivity(System.nanoTime());
            final Launch launch =
                    host.runtimes()
                            .prepare(spec, code, values, launcher, line -> log.note(null, line));
            final GuestSpec program = launch.guest();
            spec = launch.spec();
            port = launcher.givesOwnPorts() ? AdapterPort.NONE : AdapterPort.claim(program);
            host.compiler().compileLater(code, launch, launcher);
            if (program.extensions().size() > Extensions.MAX_COUNT) {
                fail(
                        StartProblem.of(
                                spec,
                                true,
                                "Extension.TooManyExtensions: /opt/extensions has "
                                        + program.extensions().size()
                                        + " files, but a function may have "
                                        + Extensions.MAX_COUNT
                                        + " extensions"));
            } else if (open(host.resources(), FunctionTraits.of(code.manifest(), program))) {
                guest =
                        host.spares()
                                .launch(
                                        launcher,
                                        launch,
                                        channel -> {
                                            hasConnected = true;
                                            RuntimeConnection.serve(
                                                    session, channel, host.longHeads());
                                        });
                guest.end().thenRun(code::close);
                guest.end().thenRun(port::close);
                guest.end().thenRun(secrets::close);
                guest.end().thenRun(endTrust);

                code = null;
                loop.execute(() -> session.launched(guest, end -> hostFault(end, host.check())));
                retired.thenRunAsync(session::stopWhenIdle, loop);
            }
        } catch (final NoEntryPoint | SandboxSecrets.Unusable problem) {
            fail(StartProblem.of(spec, true, problem.getMessage()));
        } catch (final IOException | RuntimeException | Error problem) {
            final String ofDirectory = host.check().afterFailedStart(code != null);
            fail(
                    StartProblem.of(
                            spec, false, ofDirectory == null ? describe(problem) : ofDirectory));
        } finally {
            if (code != null) {
                code.close();
                port.close();
                secrets.close();
            }
            if (guest == null) {
                endTrust.run();
            }
            if (session == null) {
                log.close();
            }
        }
    }

    /**
     * Has further runs placed elsewhere. Only then is it safe to stop the sandbox when it is idle.
     */
    private CompletableFuture<Void> retire() {
        notices.ending(spec.id(), () -> retired.complete(null));
        return retired;
    }

    /** Starts with a guest that already exists, and returns the session for its connection. */
    RuntimeSession adopt(
            final Guest running, final SessionResources shared, final FunctionTraits function) {
        open(shared, function);
        guest = running;
        loop.execute(
                () -> session.launched(running, end -> CompletableFuture.completedFuture(null)));
        return session;
    }

    static String describe(final Throwable problem) {
        final boolean isWorded =
                problem instanceof IOException
                        && !(problem instanceof FileSystemException)
                        && problem.getMessage() != null;
        return isWorded ? problem.getMessage() : problem.toString();
    }

    /** Checks the host, since a late launcher failure looks like a program that exited early. */
    private CompletableFuture<String> hostFault(final GuestEnd end, final HostCheck check) {
        return hasConnected || end.cause() == GuestEnd.Cause.KILLED
                ? CompletableFuture.completedFuture(null)
                : check.afterSilentGuest();
    }

    private synchronized boolean open(
            final SessionResources shared, final FunctionTraits function) {
        if (!isStopped) {
            loop = shared.loop();
            session =
                    new RuntimeSession(
                            spec, function, notices, log, shared, System.nanoTime() - begunNs);
        }
        return !isStopped;
    }

    private synchronized void fail(final StartProblem problem) {
        step = null;
        if (session != null) {
            loop.execute(() -> session.notLaunched(problem));
        } else if (isStopped) {
            notices.problem(spec, problem);
        } else {
            notices.startFailed(spec, problem);
        }
    }

    @Override
    public void run(final Run run) {
        loop.execute(() -> session.run(run));
        storeWatch.onActivity(System.nanoTime());
    }

    @Override
    public boolean takesRunsAhead() {
        return session.takesRunsAhead();
    }

    @Override
    public void interrupt(final Run run) {
        loop.execute(() -> session.interrupt(run));
    }

    @Override
    public synchronized void stop() {
        isStopped = true;
        if (session == null) {
            tellIfSlow();
            notices.stopped(spec.id()); // a code download may continue, for the next start
        } else {
            loop.execute(session::stop);
        }
    }

    /** A sandbox is inactive while frozen, which happens a second after its last call. */
    @Override
    public boolean isActive() {
        return guest != null && !guest.isFrozen();
    }

    @Override
    public CpuTime cpuTime() {
        return guest == null ? CpuTime.ZERO : guest.cpuTime();
    }

    @Override
    public long peakMemoryBytes() {
        return guest == null ? 0 : guest.peakMemoryBytes();
    }

    private void tellIfSlow() {
        final long tookNs = System.nanoTime() - begunNs;
        if (step != null && tookNs > StartReport.SLOW_NS) {
            final String text =
                    "Sandbox.Timedout: after "
                            + Math.round(tookNs / 1e9)
                            + " s the worker was still "
                            + step;
            notices.problem(spec, StartProblem.of(spec, false, text));
        }
    }
}
