package io.berth.node.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.aeron.Aeron;
import io.aeron.archive.client.AeronArchive;
import io.aeron.driver.MediaDriver;
import io.berth.node.PlacementContext;
import io.berth.node.TestCluster;
import java.nio.file.Path;
import org.agrona.concurrent.AgentInvoker;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class InvokedArchiveTest {
    private static final int TURNS = 10;

    @TempDir Path dir;
    private GroupContext context;
    private MediaDriver driver;
    private CountingInvoker driverInvoker;
    private InvokedArchive archive;

    @BeforeEach
    void launch() throws Exception {
        context = new PlacementContext(new TestCluster(dir, 1).configuration(0));
        context.conclude();
        driver = MediaDriver.launch(context.driverContext().dirDeleteOnShutdown(true));
        context.makeDirectories();
        driverInvoker = new CountingInvoker(driver.sharedAgentInvoker());
        archive = InvokedArchive.launch(context, driverInvoker);
    }

    @AfterEach
    void close() {
        archive.close();
        driver.close();
        context.waits().close();
    }

    @Test
    void shouldRunTheDriverOnceInEachTurn() {
        final int before = driverInvoker.runs;
        for (int i = 0; i < TURNS; i++) {
            archive.invoker().invoke();
        }

        assertEquals(TURNS, driverInvoker.runs - before);
        assertFalse(archive.isClosed());
    }

    @Test
    void shouldAnswerAClientThatRunsBothWhileItWaits() {
        try (Aeron aeron = Aeron.connect(context.invokedAeronContext(driverInvoker));
                AeronArchive client =
                        AeronArchive.connect(
                                context.archiveClientContext()
                                        .aeron(aeron)
                                        .agentInvoker(archive.invoker()))) {
            assertNotEquals(Aeron.NULL_VALUE, client.archiveId());
        }
    }

    private static final class CountingInvoker extends AgentInvoker {
        private final AgentInvoker driver;
        private int runs;

        CountingInvoker(final AgentInvoker driver) {
            super(error -> {}, null, driver.agent());
            this.driver = driver;
        }

        @Override
        public int invoke() {
            runs++;
            return driver.invoke();
        }
    }
}
