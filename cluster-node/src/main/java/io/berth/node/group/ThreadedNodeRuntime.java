package io.berth.node.group;

import io.aeron.Aeron;
import io.aeron.archive.Archive;
import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.service.ClusteredServiceContainer;
import io.aeron.driver.MediaDriver;
import io.berth.node.aeron.SessionWarmUp;
import io.berth.transport.PrivateDriver;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.agrona.CloseHelper;
import org.agrona.LangUtil;

/** Runs each component on dedicated threads. */
final class ThreadedNodeRuntime implements AeronRuntime {
    private final GroupContext ctx;
    private MediaDriver driver;
    private Archive archive;
    private ConsensusModule consensusModule;
    private ClusteredServiceContainer container;

    ThreadedNodeRuntime(final GroupContext ctx) {
        this.ctx = ctx;
    }

    @Override
    public void start() {
        try {
            driver = PrivateDriver.launch(ctx.driverContext());
            ctx.makeDirectories();
            archive = Archive.launch(ctx.archiveContext(null));
            warmUp();
            consensusModule = ConsensusModule.launch(ctx.consensusContext());
            // This is early enough, because no election starts before the service has started.
            ctx.installHooks(consensusModule);
            container = ClusteredServiceContainer.launch(ctx.containerContext());
        } catch (final Exception e) {
            close();
            LangUtil.rethrowUnchecked(e);
        }
    }

    private void warmUp() {
        if (SessionWarmUp.isFor(ctx.configuration().maxSessions())) {
            try (Aeron aeron = Aeron.connect(ctx.serviceAeronContext())) {
                SessionWarmUp.run(aeron);
            }
        }
    }

    @Override
    public void close() {
        if (consensusModule != null) {
            CloseHelper.quietClose(consensusModule);
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(END_OF_STREAM_MS));
        }
        CloseHelper.quietCloseAll(container, archive, driver);
        consensusModule = null;
        container = null;
        archive = null;
        driver = null;
    }
}
