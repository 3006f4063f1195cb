package io.berth.control;

/**
 * What a node tells the owner of a tenant about itself.
 *
 * @param ingress the endpoints of all nodes, as configured on this node.
 * @param problem why the node is not ready, or empty if it is.
 * @param commitPosition the bytes of the Raft log that it knows to be committed.
 */
public record NodeHealth(
        int node,
        String ingress,
        boolean isLeader,
        String problem,
        long term,
        long commitPosition) {
    /** Takes the parameter {@code tenant}, and needs an owner's key. */
    public static final String PATH = "/node-health";
}
