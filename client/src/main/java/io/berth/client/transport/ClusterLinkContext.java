package io.berth.client.transport;

import io.aeron.Aeron;
import io.aeron.security.CredentialsSupplier;
import io.aeron.security.NullCredentialsSupplier;
import io.berth.config.IngressEndpoints;
import io.berth.config.KnownNodes;
import org.agrona.ErrorHandler;

/** Configuration of a {@link ClusterLink}. */
public final class ClusterLinkContext {
    private Aeron aeron;
    private PeerLinks links;
    private String ingressEndpoints;
    private String egressAddress;
    private CredentialsSupplier credentialsSupplier = new NullCredentialsSupplier();
    private ErrorHandler errorHandler = error -> {};
    private long hastyAttemptNs = Long.MAX_VALUE;
    private long pausesNs;

    /** Validates the settings and fills in defaults. */
    public ClusterLinkContext conclude() {
        if (aeron == null) {
            throw new IllegalArgumentException("aeron must be set");
        }
        ingressEndpoints = IngressEndpoints.parse(ingressEndpoints);
        if (egressAddress == null) {
            egressAddress =
                    IngressEndpoints.localAddressTowards(
                            ingressEndpoints + ',' + KnownNodes.of(ingressEndpoints).current());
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

    /** Sets the links of the Aeron client's driver, or null if it has none. */
    public ClusterLinkContext links(final PeerLinks ofDriver) {
        this.links = ofDriver;
        return this;
    }

    public PeerLinks links() {
        return links;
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

    /**
     * Sets a shorter timeout for the first few consecutive attempts, for a peer that must reconnect
     * within a grace period.
     */
    public ClusterLinkContext hastyAttemptNs(final long timeoutNs) {
        this.hastyAttemptNs = timeoutNs;
        return this;
    }

    public long hastyAttemptNs() {
        return hastyAttemptNs;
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
}
