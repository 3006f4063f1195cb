package io.berth.proof.harness;

import com.sun.management.ThreadMXBean;
import io.aeron.CncFileDescriptor;
import io.berth.config.IngressEndpoints;
import io.berth.config.ProcessLog;
import io.berth.config.ProcessProperties;
import io.berth.tls.ClusterTls;
import io.berth.tls.TlsSettings;
import io.berth.worker.BareWorker;
import io.berth.worker.BerthWorker;
import io.berth.worker.protocol.HaltReason;
import io.berth.worker.protocol.WorkerSettings;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;

/**
 * One process of a {@link SyntheticFleet}. Each of its workers has its own thread, media driver,
 * links, session, key and loopback address.
 */
public final class SyntheticWorkers {
    static final String FIRST = "fleet.first";
    static final String COUNT = "fleet.workers";
    static final String PORT = "fleet.port";
    static final String KEYS = "fleet.keys";
    static final String LOGIN = "a session request was sent by ";

    private static final int ZONES = 3;
    private static final int HOSTS_PER_NETWORK = 250;
    private static final int PAGE_LENGTH = 4_096;
    private static final int MAX_SANDBOXES = 1_000;

    /**
     * The workers share one thread for their handshakes, which would time out in a longer queue.
     */
    private static final int STARTING_AT_ONCE = 12;

    private final int first;
    private final int count;
    private final String aeronPrefix;
    private final String port;
    private final String ingress;
    private final String keys;
    private final TlsSettings tls;

    private final ProcessLog log = new ProcessLog(System.err, "synthetic fleet");
    private final Semaphore starting = new Semaphore(STARTING_AT_ONCE);
    private final CountDownLatch ended = new CountDownLatch(1);

    private SyntheticWorkers(final Path file) {

        final ProcessProperties settings = ProcessProperties.load(file);
        first = Integer.parseInt(settings.text(FIRST));
        count = Integer.parseInt(settings.text(COUNT));
        aeronPrefix = settings.text("berth.aeron.dir");
        port = settings.text(PORT);
        ingress = IngressEndpoints.parse(settings.text("berth.cluster.ingress"));
        keys = settings.text(KEYS);
        tls = TlsSettings.read(settings);
    }

    /** Takes the path of its properties file, and runs until it is killed or a worker halts. */
    public static void main(final String[] args) throws InterruptedException {
        BerthWorker.prepareProcess();
        // Each worker would sample the allocations of all the others' threads.
        if (ManagementFactory.getThreadMXBean() instanceof ThreadMXBean threads) {
            threads.setThreadAllocatedMemoryEnabled(false);
        }
        new SyntheticWorkers(Path.of(args[0])).run();
        System.exit(1);
    }

    static String name(final int worker) {
        return "fleet-" + worker;
    }

    private void run() throws InterruptedException {
        ClusterTls.useInProcess(tls);

        for (int next = first; next < first + count && ended.getCount() > 0; next++) {
            final int worker = next;
            starting.acquire();
            new Thread(() -> work(worker), name(worker)).start();
        }
        ended.await();
    }

    private void work(final int number) {
        final String name = name(number);
        final Path aeronDir = Path.of(aeronPrefix + "-" + number);
        final String endpoint =
                "127.0.%d.%d:%s"
                        .formatted(
                                1 + number / HOSTS_PER_NETWORK,
                                1 + number % HOSTS_PER_NETWORK,
                                port);
        try (BareWorker worker =
                new BareWorker(
                        WorkerSettings.defaults(
                                name,
                                endpoint,
                                number % ZONES,
                                SyntheticFleet.MEMORY_MB,
                                MAX_SANDBOXES),
                        ingress,
                        Path.of(keys, name + ".key"),
                        aeronDir,
                        tls,
                        line -> log.accept(name + ": " + line))) {
            releaseZeroPages(aeronDir.resolve(CncFileDescriptor.CNC_FILE));
            final HaltReason reason = worker.run(() -> log.accept(LOGIN + name), starting::release);
            log.accept(name + " has halted: " + reason);
        } catch (final IOException | RuntimeException problem) {
            log.accept(name + " has failed: " + problem);
        } finally {
            ended.countDown();
            starting.release();
        }
    }

    /**
     * Makes the file of a driver that is not running sparse. Aeron fills 7 MB of it with zeros,
     * which would take 7 GB for the whole fleet.
     */
    private static void releaseZeroPages(final Path file) throws IOException {
        final byte[] zeros = new byte[PAGE_LENGTH];
        final byte[] page = new byte[PAGE_LENGTH];
        final Map<Long, byte[]> used = new TreeMap<>();
        try (RandomAccessFile pages = new RandomAccessFile(file.toFile(), "rw")) {
            final long length = pages.length();
            for (long at = 0; at < length; at += PAGE_LENGTH) {
                pages.readFully(page);
                if (!Arrays.equals(page, zeros)) {
                    used.put(at, page.clone());
                }
            }
            pages.setLength(0);
            pages.setLength(length);
            for (final Map.Entry<Long, byte[]> kept : used.entrySet()) {
                pages.seek(kept.getKey());
                pages.write(kept.getValue());
            }
        }
    }
}
