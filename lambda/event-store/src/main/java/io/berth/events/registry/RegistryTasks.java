package io.berth.events.registry;

import io.berth.client.ClusterHandle;
import io.berth.events.EventClient;
import io.berth.events.EventStoreException;
import io.berth.events.Outcome;
import io.berth.registry.node.EventStoreTasks;
import io.berth.registry.node.OwnNode;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;

/** Does the registry's tasks with the event store's client. */
public final class RegistryTasks implements EventStoreTasks {
    @Override
    public String runTrial(final OwnNode node) throws IOException {
        return new TrialCall(node).run();
    }

    @Override
    public Optional<String> reseal(final ClusterHandle cluster, final Consumer<String> unreadable) {
        try {
            new EventClient(cluster)
                    .sources()
                    .resealBrokers()
                    .forEach(name -> unreadable.accept("the login of broker " + name));
            return Optional.empty();
        } catch (final EventStoreException ex) {
            return Optional.of(ex.getMessage()).filter(any -> ex.outcome() != Outcome.NO_STORE);
        } catch (final IllegalArgumentException refused) {
            return Optional.of(refused.getMessage());
        }
    }
}
