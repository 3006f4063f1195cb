package io.berth.system;

import static io.berth.system.TestCluster.oneNode;

import io.berth.config.ProcessProperties;
import io.berth.front.FrontEndSettings;
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.LocalFrontEnds;
import io.berth.ops.local.PropertiesFile;
import io.berth.testing.KeptLogs;
import io.berth.transport.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Lends one cluster per JVM to the test classes that inject no fault and need no special settings.
 * It has one node, one worker, two front ends and an event store. A test or a {@code BeforeAll}
 * method gets it as a parameter of the type {@link TestCluster}.
 *
 * <p>After each class, {@link Leftovers} removes what the class has created, and fails the class if
 * it has changed anything else. Logs and metrics remain, so each class uses its own names. After a
 * failure, the cluster is closed, which keeps its logs, and the next class gets a new one.
 */
public final class SharedCluster implements ParameterResolver, AfterAllCallback {
    @Override
    public boolean supportsParameter(
            final ParameterContext parameter, final ExtensionContext context) {
        return parameter.getParameter().getType() == TestCluster.class;
    }

    @Override
    public TestCluster resolveParameter(
            final ParameterContext parameter, final ExtensionContext context) {
        return lenderOf(context).lend();
    }

    @Override
    public void afterAll(final ExtensionContext context) throws IOException {
        lenderOf(context).takeBack(KeptLogs.hasFailed(context));
    }

    /** Returns the URL of the private metrics that the first front end serves. */
    public static String metricsUrl(final TestCluster cluster) {
        final Path settings = LocalFrontEnds.settingsIn(cluster.directory());
        return "http://%s/metrics"
                .formatted(ProcessProperties.load(settings).text(FrontEndSettings.METRICS_ADDRESS));
    }

    private static Lender lenderOf(final ExtensionContext context) {
        // With several JVMs, Surefire gives each class a new root context, but keeps the session.
        return context.getStore(
                        ExtensionContext.StoreScope.LAUNCHER_SESSION,
                        ExtensionContext.Namespace.create(SharedCluster.class))
                .computeIfAbsent(Lender.class, type -> new Lender(), Lender.class);
    }

    /** Owns the cluster, and starts it when it is first needed. */
    static final class Lender implements AutoCloseable {
        private TestCluster owned;
        private Leftovers leftovers;

        /** Owns only the clients and other resources of the running class. */
        private TestCluster lent;

        TestCluster lend() {
            if (owned == null) {
                owned =
                        TestCluster.of(
                                oneNode().frontEnds(2).eventMembers(1).failoverProfile("patient"),
                                Lender::addMetricsAddress);
                leftovers = new Leftovers(owned);
            }
            if (lent == null) {
                lent = new TestCluster(owned.local());
            }
            return lent;
        }

        private static void addMetricsAddress(final LocalCluster local) throws IOException {
            PropertiesFile.update(
                    LocalFrontEnds.settingsIn(local.directory()),
                    Map.of(
                            FrontEndSettings.METRICS_ADDRESS,
                            "127.0.0.1:" + new FreePorts().next()));
        }

        void takeBack(final boolean hasFailed) throws IOException {
            boolean isClean = false;
            try (TestCluster returned = lent) {
                lent = null;
                if (returned != null && !hasFailed) {
                    leftovers.removeOrFail();
                }
                isClean = !hasFailed;
            } finally {
                if (!isClean) {
                    close();
                }
            }
        }

        @Override
        public void close() {
            CloseHelper.closeAll(lent, owned);
            lent = null;
            owned = null;
        }
    }
}
