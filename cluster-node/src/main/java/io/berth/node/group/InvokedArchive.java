package io.berth.node.group;

import io.aeron.Aeron;
import io.aeron.AeronCounters;
import io.aeron.archive.Archive;
import io.aeron.archive.ArchiveCounters;
import io.berth.node.aeron.EntryArrival;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentInvoker;

/**
 * Runs the media driver and the archive on one thread. Aeron's archive would run the driver three
 * times per duty cycle, at two system calls each. This class runs it once.
 */
final class InvokedArchive implements Agent, AutoCloseable {
    /** The driver sends one datagram of a stream in each turn. */
    private static final int MAX_DRIVER_TURNS = 64;

    private final EntryArrival arrival;
    private final AgentInvoker driver;
    private final Archive archive;
    private final AgentInvoker invoker;

    private InvokedArchive(
            final GroupContext ctx, final AgentInvoker driver, final Archive archive) {
        arrival = ctx.waits().arrival();
        this.driver = driver;
        this.archive = archive;
        invoker = new AgentInvoker(ctx.errorHandler(), null, this);
    }

    /** Launches the archive. Its Aeron client also runs the driver while awaiting a response. */
    static InvokedArchive launch(final GroupContext ctx, final AgentInvoker driver) {
        final Aeron aeron = Aeron.connect(ctx.invokedAeronContext(driver).clientName("archive"));
        final Archive archive =
                Archive.launch(
                        ctx.archiveContext(null)
                                .aeron(aeron)
                                .ownsAeronClient(true)
                                .errorCounter(
                                        ArchiveCounters.allocate(
                                                aeron,
                                                new ExpandableArrayBuffer(),
                                                AeronCounters.ARCHIVE_ERROR_COUNT_TYPE_ID,
                                                "Archive Errors",
                                                aeron.clientId())));
        final InvokedArchive launched = new InvokedArchive(ctx, driver, archive);
        launched.invoker.start();
        return launched;
    }

    /** Returns an invoker that runs the driver and the archive, for code that waits on them. */
    AgentInvoker invoker() {
        return invoker;
    }

    Aeron aeron() {
        return archive.context().aeron();
    }

    @Override
    public int doWork() {
        return arrival == null ? driver.invoke() + archive.invoker().invoke() : doSyncedWork();
    }

    /**
     * A sync blocks this thread, so the leader first sends what it has, and a follower first
     * receives it.
     */
    private int doSyncedWork() {
        int work = 0;
        for (int turn = 0, more = 1; turn < MAX_DRIVER_TURNS && more > 0; turn++) {
            more = driver.invoke();
            work += more;
        }
        return arrival.shouldRecord(System.nanoTime()) ? work + archive.invoker().invoke() : work;
    }

    @Override
    public String roleName() {
        return "driver-and-archive";
    }

    /** Returns whether the driver or the archive has stopped. */
    boolean isClosed() {
        return driver.isClosed() || archive.invoker().isClosed();
    }

    @Override
    public void close() {
        archive.close();
    }
}
