package io.berth.registry.node;

import io.berth.client.ClusterHandle;
import java.io.IOException;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.function.Consumer;

/**
 * The registry's tasks that need the event store's client, which the Lambda platform has. Backups
 * need none, since members serve them as nodes do. Methods block.
 */
public interface EventStoreTasks {
    /** Returns nothing if only the balancer is installed. */
    static Optional<EventStoreTasks> find() {
        return ServiceLoader.load(EventStoreTasks.class, EventStoreTasks.class.getClassLoader())
                .findFirst();
    }

    /** Runs a function for a host that has joined, and returns a sentence for its operator. */
    String runTrial(OwnNode node) throws IOException;

    /**
     * Encrypts the stored values with the current master key, and returns why that failed, if it
     * did.
     *
     * @param unreadable gets the name of each value that no key decrypts.
     */
    Optional<String> reseal(ClusterHandle cluster, Consumer<String> unreadable);
}
