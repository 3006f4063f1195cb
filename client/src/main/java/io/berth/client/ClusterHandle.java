package io.berth.client;

import io.berth.client.transport.KeyFinder;
import io.berth.wire.Identity;
import java.nio.file.Path;

/**
 * The addresses of a cluster and the key with which to log in to it. A program that talks to
 * several clusters has one handle for each. Creating a handle opens no connection and no file.
 *
 * @param ingress the nodes' ingress endpoints: {@code host:port,host:port,…}.
 * @param keyFile the private key, or null to search for one as {@link KeyFinder#find} does.
 */
public record ClusterHandle(String ingress, Path keyFile) {
    /** Returns a handle that searches for its key. */
    public static ClusterHandle of(final String ingress) {
        return new ClusterHandle(ingress, null);
    }

    /**
     * Reads the key, or returns null if there is none.
     *
     * @throws IllegalArgumentException if the key file cannot be used.
     */
    public Identity identity() {
        return keyFile == null ? KeyFinder.find(ingress) : Identity.load(keyFile);
    }

    /**
     * Returns a new context with these addresses and this key, for a client that calls functions.
     */
    public InvokeClientContext invokeContext() {
        return new InvokeClientContext().ingressEndpoints(ingress).keyFile(keyFile);
    }
}
