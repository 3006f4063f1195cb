package io.berth.node.group;

import io.berth.cluster.Failures;
import io.berth.config.OpenJars;
import io.berth.config.ProcessLog;
import io.berth.config.SpawnHelper;
import io.berth.control.NodeListWatch;
import io.berth.metrics.MetricsServer;
import io.berth.node.control.ControlServer;
import io.berth.node.member.Membership;
import io.berth.node.member.NodeAccess;
import io.berth.node.member.NodeCertificate;
import io.berth.node.member.NodeConfiguration;
import io.berth.node.member.NodeLocks;
import io.berth.node.member.NodeStartException;
import io.berth.node.member.RestartMode;
import io.berth.node.network.NetworkRoutes;
import io.berth.node.roster.RosterKeeper;
import io.berth.tls.ClusterTls;
import io.berth.transport.DriverPorts;
import io.berth.transport.DriverSetup;
import java.io.PrintStream;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Runs a node: reads the configuration, locks the directories, starts the node and waits for it to
 * stop. A known failure produces one log line and an exit code, without a stack trace.
 */
public final class NodeLauncher {
    /** The node stopped on request. */
    public static final int EXIT_OK = 0;

    /** A component stopped unexpectedly, and the node should be restarted. */
    public static final int EXIT_UNEXPECTED = 1;

    private static final long CLOSE_TIMEOUT_MS = 15_000;

    /** The shorter shutdown timeout after a component has failed, since other nodes are waiting. */
    private static final long CLOSE_AFTER_END_TIMEOUT_MS = 3_000;

    private final PrintStream out;
    private final PrintStream err;
    private final String name;
    private final GroupMember.Loader members;

    private final CountDownLatch closed = new CountDownLatch(1);
    private final AtomicBoolean stopRequested = new AtomicBoolean();
    private volatile Run run = new Run(null);
    private volatile String process;

    /** False if the JVM also hosts other nodes or clients, as in a test. */
    private boolean ownsProcess;

    private Runnable onReady = () -> {};

    /** Runs a member of any Raft group. {@code name} begins its log lines. */
    public NodeLauncher(
            final PrintStream out,
            final PrintStream err,
            final String name,
            final GroupMember.Loader members) {
        this.out = out;
        this.err = err;
        this.name = name;
        this.members = members;
        process = name;
    }

    /** Like {@link #run}, but stops on SIGTERM or SIGINT, by force if the shutdown hangs. */
    public int runUntilSignalled(final String[] args) {
        Runtime.getRuntime().addShutdownHook(new Thread(this::onSignal, "berth-shutdown"));
        return runInOwnProcess(args);
    }

    /** Like {@link #run}, but applies the node's settings to the whole process. */
    public int runInOwnProcess(final String[] args) {
        SpawnHelper.avoid();
        OpenJars.hold();
        DriverSetup.outliveStandstills();
        ownsProcess = true;
        return run(args);
    }

    private void onSignal() {
        if (closed.getCount() == 0) {
            return;
        }
        stop();
        boolean inTime = false;
        try {
            inTime = closed.await(CLOSE_TIMEOUT_MS, TimeUnit.MILLISECONDS);
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (!inTime) {
            log(err, "close took longer than " + CLOSE_TIMEOUT_MS + " ms, forcing exit");
        }
        Runtime.getRuntime().halt(inTime ? EXIT_OK : EXIT_UNEXPECTED);
    }

    /** Sets a task that runs each time the node has started, possibly before it has a leader. */
    public NodeLauncher onReady(final Runnable task) {
        onReady = task;
        return this;
    }

    /** Asks the node to stop. Thread-safe. */
    public void stop() {
        stopRequested.set(true);
        run.ended.countDown();
    }

    /** Runs the node whose properties file is {@code args[0]}, and returns the exit code. */
    public int run(final String[] args) {
        try {
            while (true) {
                final Path file = settingsFile(args);
                run = new Run(() -> checkStart(members.load(file, line -> {}).configuration()));
                final GroupMember member = members.load(file, line -> log(err, line));
                if (ownsProcess) {
                    ClusterTls.useInProcess(member.configuration().access().tls());
                    if (member.configuration().sharesThread()) {
                        DriverSetup.readOnlyReadableSocketsIfFew();
                    }
                }
                final int code = runNode(member);
                final boolean startsAgain =
                        run.isRepair
                                || run.isRestart
                                        && member.configuration().restart() != RestartMode.EXIT;
                if (!startsAgain || stopRequested.get()) {
                    return code;
                }
            }
        } catch (final NodeStartException e) {
            log(err, e.getMessage());
            return e.exitCode();
        } catch (final RuntimeException e) {
            log(err, "can't start: " + Failures.describe(e));
            return EXIT_UNEXPECTED;
        } finally {
            closed.countDown();
        }
    }

    private static Path settingsFile(final String[] args) {
        if (args.length != 1) {
            throw NodeStartException.badConfiguration(
                    "expected one argument, the path of a properties file");
        }
        try {
            return Path.of(args[0]);
        } catch (final InvalidPathException e) {
            throw NodeStartException.badConfiguration("'" + args[0] + "' is not a path");
        }
    }

    private static void checkStart(final NodeConfiguration configuration) {
        if (configuration.access().tls().isOn()) {
            new NodeCertificate(configuration, () -> null).first();
        }
    }

    private int runNode(final GroupMember member) {
        final NodeConfiguration configuration = member.configuration();
        try (member;
                NodeLocks locks = NodeLocks.acquire(configuration);
                MetricsServer ignored =
                        MetricsServer.start(
                                configuration.metrics(),
                                member,
                                new NodeCertificate(configuration, () -> null),
                                line -> log(err, line),
                                NodeStartException::badEnvironment)) {
            StartChecks.sharedMemory(configuration);
            StartChecks.ports(configuration);
            configuration.access().recoverMasterKey(configuration.nodeDir());
            process = name + ' ' + configuration.nodeId();
            final ProcessLog log = new ProcessLog(err, process);
            final NodeAccess access = member.access(log);
            StartChecks.otherMembers(configuration, access::identity);
            try (ControlServer control = new ControlServer(configuration, access, log, run);
                    RosterKeeper roster =
                            new RosterKeeper(configuration, log, run.ended::countDown)) {
                control.openRoute(NodeListWatch.PATH, roster::serve);

                DriverSetup.forService(
                        configuration.responsePorts().first(),
                        configuration.responsePorts().last(),
                        log);
                new NetworkRoutes(configuration).addTo(control);
                return runParts(member, locks, control, roster, log);
            } finally {
                DriverPorts.OF_PROCESS.closeStandIns();
            }
        }
    }

    private int runParts(
            final GroupMember member,
            final NodeLocks locks,
            final ControlServer control,
            final RosterKeeper roster,
            final ProcessLog log) {
        final NodeConfiguration configuration = member.configuration();
        Membership.check(configuration, log);
        member.open(control, log);
        roster.join(stopRequested::get);
        NodeRejoin.run(
                configuration,
                member.externalState(log),
                log,
                () -> stopRequested.get() || configuration.memberList().isReplaced());
        roster.requireNotReplaced();
        if (stopRequested.get()) {
            // An interrupted rejoin may have left the node without data, so it must not vote.
            log(out, "stopped");
            return EXIT_OK;
        }
        Membership.record(configuration);
        final GroupContext context =
                member.newContext()
                        .driverDirectory(locks.driverDirectory())
                        .log(log)
                        .recovered()
                        .restartHook(run::repair)
                        .terminationHook(run.ended::countDown);

        member.configure(context);
        final GroupHost node = GroupHost.launch(context);
        try {
            context.integrity().serve(control::route, control::openRoute);
            member.serve(context, control);
            control.openRoute(LeaderHandover.PATH, LeaderHandover.route(context, member));
            new SuccessionRoutes(context).addTo(control);
            log(out, "ready");
            out.flush();
            onReady.run();
            awaitEnd();
        } finally {
            member.stop();
            CloseGuard.close(node::close, closeLimitMs(), this::endByForce);
        }
        roster.requireNotReplaced();
        if (stopRequested.get()) {
            log(out, "stopped");
            return EXIT_OK;
        }
        if (run.isRestart || run.isRepair) {
            log(out, "stopped for a restart");
            return EXIT_OK;
        }
        log.accept("ended unexpectedly");
        return EXIT_UNEXPECTED;
    }

    private void awaitEnd() {
        try {
            run.ended.await();
        } catch (final InterruptedException e) {
            stopRequested.set(true);
        }
    }

    private long closeLimitMs() {
        return stopRequested.get() || run.isRestart ? CLOSE_TIMEOUT_MS : CLOSE_AFTER_END_TIMEOUT_MS;
    }

    private void endByForce() {
        log(err, "shutdown timed out, forcing exit");
        Runtime.getRuntime().halt(EXIT_UNEXPECTED);
    }

    private void log(final PrintStream stream, final String line) {
        new ProcessLog(stream, process).accept(line);
    }

    /** One run of the node, from a start to the next stop or restart. */
    private static final class Run implements ControlServer.Restarts {
        private final CountDownLatch ended = new CountDownLatch(1);
        private final Runnable check;
        private volatile boolean isRestart;
        private volatile boolean isRepair;

        Run(final Runnable check) {
            this.check = check;
        }

        /** Restarts in this process, because a local cluster has no supervisor. */
        void repair() {
            isRepair = true;
            ended.countDown();
        }

        @Override
        public void check() {
            check.run();
        }

        @Override
        public void restart() {
            isRestart = true;
            ended.countDown();
        }
    }
}
