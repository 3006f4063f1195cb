package io.berth.ops.join;

import io.berth.config.ConfigurationException;
import io.berth.control.Fields;
import io.berth.errors.Errors;
import io.berth.errors.Failure;
import io.berth.errors.UserError;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.ConnectOptions;
import io.berth.ops.cli.DurationConverter;
import io.berth.ops.cli.ReportingCommand;
import io.berth.ops.install.HostAddress;
import io.berth.ops.output.ProgressLine;
import io.berth.ops.setup.SetUpCommand;
import io.berth.registry.join.Departure;
import io.berth.registry.join.JoinMessages;
import io.berth.wire.AccessList;
import io.berth.wire.Identity;
import io.berth.wire.PublicKey;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code berth leave}. */
@Command(
        name = "leave",
        description = {
            "Drains the worker of a host that has joined, and revokes the host's keys.",
            "Run it as root on that host, which also stops its services and deletes its keys and certificates. Or name the host with an operator's key, even if the host is gone; if it has a front end, the cluster's CA and its public certificates are then replaced too. You can repeat it. A node's host cannot leave."
        })
public final class LeaveHostCommand extends ReportingCommand {
    private static final Duration POLL = Duration.ofMillis(250);

    /** How long after the deadline the worker may take to stop its sandboxes. */
    private static final Duration TO_STOP = Duration.ofSeconds(20);

    @Parameters(
            arity = "0..1",
            paramLabel = "HOST",
            description = "The address with which the host joined (default: this host).")
    private String host;

    @Option(
            names = "--deadline",
            paramLabel = "S",
            defaultValue = "15m",
            converter = DurationConverter.OfDeadline.class,
            description =
                    "Stop invocations that are still running after this time: seconds, or a duration from 1ms to 24h (default: ${DEFAULT-VALUE}).")
    private Duration deadline;

    @Option(
            names = "--keep-certificates",
            description =
                    "Leave the certificates of HOST's front end valid, because its disk is erased. Otherwise the CA is replaced, which needs all nodes and deletes all join tokens.")
    private boolean keepsCertificates;

    @Option(
            names = "--skip-late",
            description = "Replace the CA even if a worker or front end does not follow within 2m.")
    private boolean skipsLate;

    @Mixin private ConnectOptions connection;

    private record Outcome(Departure.Keys keys, int stopped) {
        Map<String, Object> report(final boolean hasReplacedCertificates) {
            final Map<String, Object> report = new LinkedHashMap<>();
            report.put("revoked", keys.revoked());
            report.put("kept", keys.kept());
            report.put("stoppedSandboxes", stopped);
            report.put("replacedCertificates", hasReplacedCertificates);
            return report;
        }
    }

    /** Any host, on an operator's behalf. */
    private record NamedHost(Departure departure, AdminSession cluster, PublicKey own)
            implements Leaver {
        @Override
        public void drain(final Duration deadline) {
            departure.drain(cluster, deadline);
        }

        @Override
        public Departure.Remainder remainder() {
            return departure.remainder(cluster.listWorkers()).orElse(Departure.Remainder.NONE);
        }

        @Override
        public Departure.Keys revoke() throws IOException {
            return departure.revoke(cluster, own);
        }
    }

    @Override
    protected boolean jsonReplacesText() {
        return true;
    }

    @Override
    protected void execute() {
        try {
            writeJson(host == null ? leaveOwnHost() : leaveNamedHost());
        } catch (final IllegalArgumentException | ConfigurationException ex) {
            throw new UserError(Errors.reason(ex), ex);
        } catch (final IOException ex) {
            throw new Failure(Errors.reason(ex), ex);
        }
    }

    private Map<String, Object> leaveOwnHost() throws IOException {
        Checks.check(
                !connection.isGiven(),
                "name the HOST that leaves, or give no cluster to let this host leave its own");
        final OwnHost own = new OwnHost(output);
        final Outcome outcome = leave(own);
        outcome.keys
                .kept()
                .forEach(
                        name ->
                                output.warn(
                                        "an operator's key of this host remains valid: revoke it with 'berth keys withdraw "
                                                + name
                                                + "'"));
        out.println(
                own.hasKeys()
                        ? "This host has left the cluster."
                        : "This host has no key of a worker or front end, so it has left or never joined.");
        return outcome.report(false);
    }

    private Map<String, Object> leaveNamedHost() throws IOException {
        final Departure departure =
                Departure.of(HostAddress.parse("HOST", host, SetUpCommand.NODE_PORT).host());
        Checks.check(!connection.isLocal(), "no host can join or leave a local cluster");
        nameCell(connection.name());
        final Outcome outcome;
        final FormerFrontEnd frontEnd = new FormerFrontEnd(departure, connection, output);
        try (AdminSession cluster = connection.connect()) {
            final AccessList keys = cluster.listKeys().list();
            departure.requireJoined(keys);
            // The operator's own list of nodes may be incomplete.
            departure.requireNoNode(
                    connection
                            .anyNode()
                            .ask(
                                    JoinMessages.CLUSTER,
                                    null,
                                    (int) connection.timeout().toMillis(),
                                    Fields::read)
                            .text("ingress"));
            if (!keepsCertificates && departure.hasFrontEnd(keys)) {
                frontEnd.remember(cluster);
            }
            final Identity own = connection.handle().identity();
            outcome =
                    leave(new NamedHost(departure, cluster, own == null ? null : own.publicKey()));
        }
        final boolean isReplaced = !keepsCertificates && frontEnd.replaceCertificates(skipsLate);
        final List<String> revoked = new ArrayList<>(outcome.keys.revoked());
        if (!outcome.keys.kept().isEmpty()) {
            // The key that runs this command is on that host too, so it goes last.
            try (AdminSession cluster = connection.connect()) {
                revoked.addAll(print(departure.revoke(cluster, null)).revoked());
            }
        }
        out.println(
                departure.host()
                        + " has left the cluster. If you keep the machine, run 'berth leave' there to stop its services.");
        return new Outcome(new Departure.Keys(revoked, List.of()), outcome.stopped)
                .report(isReplaced);
    }

    private Outcome leave(final Leaver leaver) throws IOException {
        final int stopped = drain(leaver);
        if (stopped > 0) {
            output.warn("the deadline has stopped the calls of " + stopped + " busy sandbox(es)");
        }
        return new Outcome(print(leaver.revoke()), stopped);
    }

    private Departure.Keys print(final Departure.Keys keys) {
        keys.revoked().forEach(name -> out.println("Revoked the key " + name + '.'));
        return keys;
    }

    /**
     * Waits until the worker is empty or gone, and returns how many busy sandboxes the deadline has
     * stopped.
     */
    private int drain(final Leaver leaver) throws IOException {
        final ProgressLine progress = output.progress();
        // The cluster's deadline begins later, so a poll before this time has seen no stop.
        final long endNs = System.nanoTime() + deadline.toNanos();
        leaver.drain(deadline);
        final long giveUpNs = System.nanoTime() + deadline.plus(TO_STOP).toNanos();
        int busy = 0;
        while (true) {
            final Departure.Remainder left = leaver.remainder();
            final long untilEndNs = endNs - System.nanoTime();
            busy = untilEndNs > 0 ? left.busy() : Math.max(busy, left.busy());
            if (left.isDrained() && left.sandboxes() == 0 || System.nanoTime() - giveUpNs > 0) {
                progress.clear();
                return busy;
            }
            if (!left.isDrained()) {
                // A restart of the worker has ended its drain.
                leaver.drain(Duration.ofMillis(Math.max(1, untilEndNs / 1_000_000)));
            }
            progress.update(
                    "Draining the worker: %s sandbox(es) left, %s of them busy"
                            .formatted(left.sandboxes(), left.busy()));
            LockSupport.parkNanos(POLL.toNanos());
        }
    }
}
