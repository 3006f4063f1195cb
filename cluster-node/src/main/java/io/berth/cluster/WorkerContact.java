package io.berth.cluster;

import io.berth.placement.view.ClusterDirectory;
import io.berth.wire.KeyFile;
import io.berth.wire.NodeProof;

/** A worker and the key that signs its placements, which is null if this node has none. */
public record WorkerContact(ClusterDirectory.Worker worker, KeyFile.Entry key) {
    /** Returns the {@code host:port} of the worker's control service. */
    public String address() {
        final String endpoint = worker.endpoint();
        final int start = endpoint.lastIndexOf(':') + 1;
        final String port = endpoint.substring(start);
        return port.matches("\\d{1,5}")
                ? endpoint.substring(0, start) + (Integer.parseInt(port) + NodeProof.PORT_OFFSET)
                : endpoint;
    }
}
