package io.berth.client.transport;

import io.aeron.Aeron;
import io.aeron.security.CredentialsSupplier;
import io.aeron.security.NullCredentialsSupplier;
import io.berth.config.IngressEndpoints;
import java.util.concurrent.TimeUnit;
import org.agrona.ErrorHandler;

/** Configuration of a {@link ClusterLink}. */
public final class ClusterLinkContext {
    private Aeron aeron;
    private String ingressEndpoints;
    private String egressAddress;
    private CredentialsSupplier credentialsSupplier = new NullCredentialsSupplier();
    private ErrorHandler errorHandler = error -> {};
    private long messageTimeoutNs = TimeUnit.SECONDS.toNanos(3);
    private long hastyAttemptNs = Long.MAX_VALUE;
    private long newLeaderTimeoutNs = TimeUnit.SECONDS.toNanos(10);
    private long keepAliveIntervalNs = TimeUnit.SECONDS.toNanos(1);
    private long pausesNs;
    private int termLength = 128 * 1024;

    /** Validates the settings and fills in defaults. */
    public ClusterLinkContext conclude() {
        if (aeron == null) {
            throw new IllegalArgumentException("aeron must be set");
        }
        ingressEndpoints = IngressEndpoints.parse(ingressEndpoints);
        if (egressAddress == null) {
            egressAddress = IngressEndpoints.localAddressTowards(ingressEndpoints);
        }
        return this;
    }

    /** Sets the connected Aeron client. If its conductor uses an invoker, the link runs it. */
    public ClusterLinkContext aeron(final Aeron client) {
        this.aeron = client;
        return this;
    }

    public Aeron aeron() {
        return aeron;
    }

    /** Sets the nodes' ingress endpoints: {@code 0=host:port,1=host:port,…}. */
    public ClusterLinkContext ingressEndpoints(final String endpoints) {
        this.ingressEndpoints = endpoints;
        return this;
    }

    public String ingressEndpoints() {
        return ingressEndpoints;
    }

    /**
     * Sets the IP literal at which the nodes can reach this host. The default is the local address
     * of the route to the first node.
     */
    public ClusterLinkContext egressAddress(final String address) {
        this.egressAddress = address;
        return this;
    }

    public String egressAddress() {
        return egressAddress;
    }

    public ClusterLinkContext credentialsSupplier(final CredentialsSupplier supplier) {
        this.credentialsSupplier = supplier;
        return this;
    }

    public CredentialsSupplier credentialsSupplier() {
        return credentialsSupplier;
    }

    /** Sets the handler for failed connection attempts and for exceptions from listeners. */
    public ClusterLinkContext errorHandler(final ErrorHandler handler) {
        this.errorHandler = handler;
        return this;
    }

    public ErrorHandler errorHandler() {
        return errorHandler;
    }

    /** Sets the timeout of one connection attempt. */
    public ClusterLinkContext messageTimeoutNs(final long timeoutNs) {
        this.messageTimeoutNs = timeoutNs;
        return this;
    }

    public long messageTimeoutNs() {
        return messageTimeoutNs;
    }

    /**
     * Sets a shorter timeout for the first few consecutive attempts, for a peer that must reconnect
     * within a grace period. The default is {@link #messageTimeoutNs()}.
     */
    public ClusterLinkContext hastyAttemptNs(final long timeoutNs) {
        this.hastyAttemptNs = timeoutNs;
        return this;
    }

    public long hastyAttemptNs() {
        return hastyAttemptNs;
    }

    /** Sets how long to wait for a new leader before the session is abandoned. */
    public ClusterLinkContext newLeaderTimeoutNs(final long timeoutNs) {
        this.newLeaderTimeoutNs = timeoutNs;
        return this;
    }

    public long newLeaderTimeoutNs() {
        return newLeaderTimeoutNs;
    }

    /**
     * For benchmarks: sets how long this process and the nodes may be paused together without the
     * session being treated as stalled.
     */
    public ClusterLinkContext pausesNs(final long pauseNs) {
        this.pausesNs = pauseNs;
        return this;
    }

    public long pausesNs() {
        return pausesNs;
    }

    /** Sets the idle time before a keep-alive; well below a third of the session timeout. */
    public ClusterLinkContext keepAliveIntervalNs(final long intervalNs) {
        this.keepAliveIntervalNs = intervalNs;
        return this;
    }

    public long keepAliveIntervalNs() {
        return keepAliveIntervalNs;
    }

    /** Sets the ingress and egress term length in bytes: a power of two, at least 64 KiB. */
    public ClusterLinkContext termLength(final int length) {
        this.termLength = length;
        return this;
    }

    public int termLength() {
        return termLength;
    }
}
