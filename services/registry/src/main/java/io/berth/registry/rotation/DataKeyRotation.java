package io.berth.registry.rotation;

import io.berth.authority.RotationPhase;
import io.berth.control.AnyNode;
import io.berth.control.ControlChannel;
import io.berth.control.ControlJson;
import io.berth.control.EventStoreAddress;
import io.berth.errors.Errors;
import io.berth.errors.Failure;
import io.berth.registry.node.EventStoreTasks;
import io.berth.registry.rotation.RotationMessages.Resealed;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Replaces the key that encrypts stored values. No node encrypts with the new key until all can
 * decrypt with it.
 */
public final class DataKeyRotation {
    private final RotationContext context;
    private final RotatingNodes nodes;
    private final Set<String> unreadable = new TreeSet<>();
    private final Optional<EventStoreTasks> eventStore = EventStoreTasks.find();
    private int count;

    public DataKeyRotation(final RotationContext context) {
        this.context = context;
        nodes = new RotatingNodes(context);
    }

    /** Runs or continues the rotation, and returns the report. */
    public Map<String, Object> run() {
        final Set<String> skipped = new TreeSet<>();
        if (eventStore.isEmpty()) {
            context.require(this::requireNoEventStore);
        }
        nodes.begin(RotationPhase.KEY_ADDED);
        if (nodes.newest().phase() == RotationPhase.KEY_ADDED) {
            context.lines().accept("All nodes have the new key.");
            nodes.advance(RotationPhase.KEY_IN_USE);
        }
        if (nodes.newest().phase() == RotationPhase.KEY_IN_USE) {
            context.lines().accept("All nodes encrypt with the new key.");
            skipped.addAll(context.await(this::resealDocuments));
            skipped.addAll(context.await(this::resealBrokers));
            if (!skipped.isEmpty()) {
                context.warnings()
                        .accept(
                                "their values stay under the former key, and the next rotation that skips them makes them unreadable");
            }
            unreadable.forEach(
                    value ->
                            context.warnings()
                                    .accept(
                                            value
                                                    + " was encrypted under a key that the cluster does not have: set it again"));
            context.lines().accept("Stored values are encrypted again: " + count + '.');
            nodes.advance(RotationPhase.STEADY);
        }
        context.lines()
                .accept("The master key is replaced, and has the ID " + nodes.newest().id() + '.');
        return Map.of(
                "id",
                nodes.newest().id(),
                "encryptedAgain",
                count,
                "unreadable",
                unreadable,
                "behind",
                skipped);
    }

    private Map<String, String> resealDocuments() throws IOException {
        final AnyNode leader = context.anyNode();
        final Map<String, String> behind = new TreeMap<>();
        String after = "";
        do {
            final Resealed batch =
                    ControlJson.read(
                            leader.ask(
                                    ControlChannel.request(RotationMessages.RESEAL, "after", after),
                                    null,
                                    RotationContext.RESPONSE_MS),
                            Resealed.class);
            count += batch.count();
            unreadable.addAll(batch.unreadable());
            batch.failures()
                    .forEach((tenant, reason) -> behind.put("the tenant " + tenant, reason));
            after = batch.next();
        } while (!after.isEmpty());
        return behind;
    }

    private Map<String, String> resealBrokers() {
        return eventStore
                .flatMap(tasks -> tasks.reseal(context.cluster(), unreadable::add))
                .map(reason -> Map.of("the event store", reason))
                .orElse(Map.of());
    }

    /** Values that two rotations skip are lost, so {@code --skip-late} does not get past this. */
    private Map<String, String> requireNoEventStore() throws IOException {
        if (EventStoreAddress.ask(context.anyNode()).isPresent()) {
            throw new Failure(
                    Errors.needsPlatform(
                            "the cluster has an event store, and encrypting its values again"));
        }
        return Map.of();
    }
}
