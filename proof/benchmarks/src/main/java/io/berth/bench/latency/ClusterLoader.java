package io.berth.bench.latency;

import java.util.ArrayList;
import java.util.List;
import org.agrona.CloseHelper;

/**
 * The load generator for services on Aeron Cluster. Arguments: {@code echo} or {@code decision},
 * the ingress endpoints, this machine's address, and the number of workers.
 */
public final class ClusterLoader {
    /** The mode for a cluster that only echoes messages. */
    public static final String ECHO = "echo";

    /** The mode for a cluster that makes placement decisions. */
    public static final String DECISION = "decision";

    private ClusterLoader() {}

    public static void main(final String[] args) {
        Loader.serve(() -> connect(args[0], args[1], args[2], Integer.parseInt(args[3])));
    }

    /** Connects one client and some workers. The arguments are those of the process. */
    public static OperationDriver connect(
            final String kind, final String ingress, final String host, final int workerCount) {
        final LoaderAeron transport = LoaderAeron.launch(ingress);
        final List<BalancerLink> sessions = new ArrayList<>();
        try {
            for (int i = 0; i <= workerCount; i++) {
                final ClusterSession session = new ClusterSession(transport.aeron(), ingress, host);
                sessions.add(session);
                if (!kind.equals(ECHO)) {
                    session.announceVersion();
                }
            }
        } catch (final RuntimeException ex) {
            CloseHelper.quietCloseAll(sessions);
            transport.close();
            throw new IllegalStateException("no cluster session: " + ex.getMessage(), ex);
        }
        final BalancerLink client = sessions.get(0);
        final List<BalancerLink> workers = sessions.subList(1, sessions.size());
        return kind.equals(ECHO)
                ? new EchoDriver(client, workers, transport)
                : DecisionDriver.connect(client, workers, transport);
    }
}
