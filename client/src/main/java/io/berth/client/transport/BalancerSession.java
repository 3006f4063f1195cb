package io.berth.client.transport;

/** A session with the balancer. {@link ClusterLink} describes the methods. */
public interface BalancerSession extends MessageOffer, AutoCloseable {
    /** Opens a link, which reports to the handler. */
    @FunctionalInterface
    interface Factory {
        BalancerSession open(ClusterLinkContext context, ClusterLinkHandler handler);
    }

    int poll(long timeNs);

    boolean isConnected();

    boolean isSettled();

    void reconnect(long timeNs);

    void seek(long timeNs);

    void heard();

    long malformed();

    long sessions();

    /** Returns the number of session requests that were sent to a node. */
    default long logins() {
        return sessions();
    }

    long failedAttempts();

    String lastFailure();

    boolean sessionsTaken();

    @Override
    void close();
}
