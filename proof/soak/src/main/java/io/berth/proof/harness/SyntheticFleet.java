package io.berth.proof.harness;

import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.LocalProcess;
import io.berth.schemas.protocol.KeyRole;
import io.berth.tls.LinkSettings;
import io.berth.tls.TlsSettings;
import io.berth.transport.FreePorts;
import io.berth.wire.Grant;
import io.berth.wire.Identity;
import io.berth.wire.KeyOrder;
import io.berth.wire.PublicKey;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Real workers for synthetic functions, hundreds to a process. They stand in for other machines, so
 * they run at a low priority. Not thread safe.
 */
public final class SyntheticFleet {
    /** The size of the largest fleet that is tested. */
    public static final int MAX_WORKERS = 1_000;

    /** The memory that each worker offers. */
    public static final int MEMORY_MB = 4_096;

    /**
     * Each worker takes about 24 file descriptors, and each process compiles the same code again.
     */
    private static final int WORKERS_PER_PROCESS = 500;

    private final LocalCluster cluster;
    private final Path keys;
    private final int port = new FreePorts().nextRun(LinkSettings.PORT_OFFSET + 1);
    private final List<LocalProcess> processes = new ArrayList<>();
    private int size;

    /** Starts no worker yet. The cluster must require links. */
    public SyntheticFleet(final LocalCluster cluster) {
        this.cluster = cluster;
        keys = cluster.directory().resolve("keys");
    }

    private void addKeys(final int first, final int count) {
        Concurrently.change(
                cluster,
                IntStream.range(first, first + count).mapToObj(SyntheticWorkers::name).toList(),
                (session, name) -> {
                    final PublicKey key =
                            Identity.loadOrMake(keys.resolve(name + ".key")).publicKey();
                    session.changeKeys(KeyOrder.add(Grant.of(name, key, KeyRole.WORKER)));
                });
    }

    /** Starts more workers, without waiting for them. */
    public void growTo(final int workers) {
        addKeys(size, workers - size);
        while (size < workers) {
            final int count = Math.min(WORKERS_PER_PROCESS, workers - size);

            final LocalProcess process =
                    cluster.addClient(
                            "fleet-" + processes.size(),
                            SyntheticWorkers.class.getName(),
                            List.of("-Xmx2g", "-Xmn64m", "-XX:+UseSerialGC"),
                            true,
                            Map.of(
                                    SyntheticWorkers.FIRST,
                                    Integer.toString(size),
                                    SyntheticWorkers.COUNT,
                                    Integer.toString(count),
                                    SyntheticWorkers.PORT,
                                    Integer.toString(port),
                                    SyntheticWorkers.KEYS,
                                    keys.toString(),
                                    TlsSettings.KEY,
                                    "required",
                                    LinkSettings.KEY,
                                    "required",
                                    TlsSettings.CA,
                                    cluster.directory().resolve(TlsSettings.CA_FILE).toString()));
            cluster.start(process);
            processes.add(process);
            size += count;
        }
    }

    /** Returns the number of workers that were started. */
    public int size() {
        return size;
    }

    public List<LocalProcess> processes() {
        return List.copyOf(processes);
    }

    /** Returns how many session requests each worker has sent, by its name. */
    public Map<String, Long> logins() {
        final Map<String, Long> logins = new HashMap<>();
        for (final LocalProcess process : processes) {
            try (Stream<String> lines = Files.lines(process.logFile())) {
                lines.map(line -> line.split(SyntheticWorkers.LOGIN))
                        .filter(parts -> parts.length == 2)
                        .forEach(parts -> logins.merge(parts[1], 1L, Long::sum));
            } catch (final IOException ex) {
                throw new UncheckedIOException(ex);
            }
        }
        return logins;
    }
}
