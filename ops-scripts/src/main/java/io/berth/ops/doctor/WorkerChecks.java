package io.berth.ops.doctor;

import io.berth.config.ConfigurationException;
import io.berth.node.network.LinkPort;
import io.berth.ops.install.ServiceUser;
import io.berth.tls.ClusterTls;
import io.berth.tls.LinkSettings;
import io.berth.worker.WorkerContext;
import io.berth.worker.WorkerStartException;
import io.berth.worker.load.HostMemory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Tests whether this host is ready for a worker. */
public final class WorkerChecks {
    private final Sandboxes sandboxes;

    /** The platform's checks of isolation and runtimes. The balancer alone has none. */
    public interface Sandboxes {
        default List<Finding> of(final WorkerContext worker) {
            return List.of();
        }

        /** Returns a directory that the running worker creates. */
        default Path directoryOf(final WorkerContext worker) {
            return worker.functionLogDir();
        }

        /** Checks a worker with default settings. */
        default List<Finding> ofDefaults() {
            return List.of();
        }
    }

    public WorkerChecks(final Sandboxes sandboxes) {
        this.sandboxes = sandboxes;
    }

    /** Runs the checks for the worker with this settings file. */
    public List<Finding> of(final Path config) {
        final WorkerContext worker = WorkerContext.load(config);
        return ServiceDoctor.examine(
                config, sandboxes.directoryOf(worker), () -> of(worker), List.of());
    }

    private List<Finding> of(final WorkerContext worker) {

        final List<Finding> findings = new ArrayList<>(sandboxes.of(worker));
        final Path logs = worker.functionLogDir().toAbsolutePath();
        findings.add(writable(logs, Level.WARNING).of("function logs"));
        findings.add(writable(logs.resolve("..").normalize(), Level.WARNING).of("usage file"));
        findings.add(links(worker).of("links"));
        final HostMemory host = HostMemory.ofThisHost();
        findings.add(
                host.shortage(worker.memoryMb())
                        .map(
                                text ->
                                        Finding.warning(
                                                text,
                                                "",
                                                "berth.worker.memory.mb=" + host.offerMb()))
                        .orElse(
                                Finding.ok(
                                        "%s of %s MB".formatted(worker.memoryMb(), host.totalMb())))
                        .of("sandbox memory"));
        return findings;
    }

    /** The port for links must be free, or else the running worker must prove that it has it. */
    private static Finding links(final WorkerContext worker) {
        final LinkSettings links = worker.tls().links();
        final LinkPort port =
                new LinkPort(
                        worker.endpoint().host(),
                        worker.endpoint().port() + LinkSettings.PORT_OFFSET);
        final Optional<String> problem = links.isOn() ? port.whyNotFree() : Optional.empty();
        try {
            if (problem.isPresent()) {
                port.requireWorker(
                        worker.settings().name(),
                        ClusterTls.pinned(ClusterTls.fingerprint(worker.tls().readAuthority())));
            }
            return NetworkChecks.links(worker.tls(), port);
        } catch (final IOException | ConfigurationException other) {
            return Finding.fail(
                    problem.orElseThrow()
                            + ", and this worker does not respond there: "
                            + other.getMessage(),
                    "a free port",
                    "berth.worker.endpoint, or stop the process that uses the port");
        }
    }

    public static Finding writable(final Path directory, final Level level) {
        final Path existing = Path.of(DiskChecks.existing(new Host(Path.of("/")), directory));
        return Files.isDirectory(existing) && Files.isWritable(existing)
                ? Finding.ok(directory + " can be written")
                : new Finding(
                        "",
                        level,
                        existing + " is not a writable directory",
                        directory + " can be created and written by the worker's user",
                        "'berth worker repair' as root, or chown");
    }

    /**
     * Checks the installed worker, or else one with default settings. Problems only warn, because
     * the host may need no worker.
     */
    public List<Finding> ofHost() {
        List<Finding> findings;
        try {
            findings = of(ServiceUser.SETTINGS.resolve("worker.properties"));
        } catch (final WorkerStartException noneForThisUser) {
            findings = sandboxes.ofDefaults();
        }
        return findings.stream().map(Finding::atMostWarning).toList();
    }
}
