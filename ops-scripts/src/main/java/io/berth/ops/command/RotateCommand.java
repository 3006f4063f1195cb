package io.berth.ops.command;

import io.berth.errors.Failure;
import io.berth.ops.cli.Checks;
import io.berth.ops.local.ClusterNodes;
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.LocalMasterKey;
import io.berth.registry.rotation.AuthorityRotation;
import io.berth.registry.rotation.DataKeyRotation;
import io.berth.registry.rotation.RotationContext;
import io.berth.text.PlainText;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code berth cluster rotate-ca} and {@code rotate-master-key}. */
abstract class RotateCommand extends NodesCommand implements ChangesCluster {
    @Option(
            names = "--wait",
            paramLabel = "DURATION",
            defaultValue = "2m",
            description =
                    "How long each step waits for hosts that are behind (default: ${DEFAULT-VALUE}).")
    private Duration wait;

    @Option(
            names = "--skip-late",
            description = "After that time, go on without them, unless they are nodes.")
    boolean skipsLate;

    abstract Map<String, ?> rotate(RotationContext context);

    @Override
    protected final boolean jsonReplacesText() {
        return false;
    }

    @Override
    final Map<String, ?> handle(final ClusterNodes cluster) {
        if (cluster instanceof LocalCluster local) {
            Checks.check(
                    LocalMasterKey.find(local).isPresent(),
                    "this cluster has no master key yet, so there is nothing to replace");
        }
        return rotate(
                new RotationContext(
                        cluster.handle(),
                        wait,
                        skipsLate,
                        line -> out.println(PlainText.printable(line)),
                        output::warn));
    }

    @Command(
            name = "rotate-ca",
            description = {
                "Replaces the cluster's CA, all its certificates, and the keys with which its hosts log in.",
                "The cluster keeps serving, and all nodes must run. If the command fails or is interrupted, repeat it."
            })
    static final class OfAuthority extends RotateCommand {
        @Option(
                names = "--keep-logins",
                description =
                        "Replace no key of a node, worker, front end or operator. A copy of a host's disk can then still log in.")
        private boolean keepsLogins;

        @Override
        Map<String, ?> rotate(final RotationContext context) {
            final Map<String, ?> report = new AuthorityRotation(context).run(!keepsLogins);
            out.println(AuthorityRotation.NEXT_STEPS);
            final Optional<Failure> failure = failureIn(report, skipsLate);
            if (failure.isPresent()) {
                writeJson(report);
                throw failure.get();
            }
            return report;
        }

        /** A key that stays valid still admits whoever has a copy of it. */
        static Optional<Failure> failureIn(final Map<String, ?> report, final boolean skipsLate) {
            return report.get("keptKeys") instanceof Collection<?> kept
                            && !kept.isEmpty()
                            && !skipsLate
                    ? Optional.of(
                            new Failure(
                                    "the CA is replaced, but copies of the keys "
                                            + kept
                                            + " can still log in: replace each with 'berth keys rotate', or revoke it with 'berth keys withdraw'"))
                    : Optional.empty();
        }
    }

    @Command(
            name = "rotate-master-key",
            description = {
                "Replaces the key that encrypts secrets, access keys, brokers' logins and backups, and encrypts the stored values again.",
                "The cluster keeps serving, and all nodes must run. If the command fails or is interrupted, repeat it. After a leak, run rotate-ca first."
            })
    static final class OfDataKey extends RotateCommand {
        @Override
        Map<String, ?> rotate(final RotationContext context) {
            final Map<String, ?> report = new DataKeyRotation(context).run();
            out.println(
                    "Copy master.key from a node's host to a safe place NOW, because new backups need it. Keep the earlier copy for as long as its backups.");
            return report;
        }
    }
}
