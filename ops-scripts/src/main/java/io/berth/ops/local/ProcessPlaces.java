package io.berth.ops.local;

import java.util.List;

/**
 * Assigns an address and a launcher to each process of a local cluster. The default is loopback;
 * drills that cut links use network namespaces.
 */
public interface ProcessPlaces {
    /** Runs every process directly, on loopback. */
    ProcessPlaces LOOPBACK =
            new ProcessPlaces() {
                @Override
                public String host(final String process) {
                    return "127.0.0.1";
                }

                @Override
                public List<String> launcher(final String process) {
                    return List.of();
                }
            };

    /** Returns the IP literal on which the named process, such as node-0, listens. */
    String host(String process);

    /**
     * Returns a command prefix such as {@code ip netns exec NAME}. It must exec, to keep the pid.
     */
    List<String> launcher(String process);
}
