package io.berth.front.events;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.aws.FunctionName;
import io.berth.events.EventClient;
import io.berth.front.control.MappingTags;
import io.berth.front.control.StoreErrors;
import io.berth.front.http.Caller;
import io.berth.front.http.Routes;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** All routes that need the event store, except Invoke. */
public final class EventApi implements MappingTags {
    private final EventClient store;
    private final InvokeConfigRoutes configs;
    private final MappingRoutes mappings;

    /** {@code exists} asks the cluster for a function, version or alias; it may block. */
    public EventApi(final EventClient store, final Predicate<FunctionName> exists) {
        this.store = store;
        configs = new InvokeConfigRoutes(store, exists);
        mappings = new MappingRoutes(store.sources());
    }

    /** Call this before the console's files are added, whose route would also match. */
    public void addTo(final Routes routes) {
        configs.addTo(routes);
        mappings.addTo(routes);
        new ScheduleRoutes(store).addTo(routes);
        new StatusRoutes(store).addTo(routes);
        new FailureRoutes(store).addTo(routes);
        new TriggerRoute(store).addTo(routes);
        new UsageRoute(store.usage()).addTo(routes);
    }

    @Override
    public ObjectNode tagsOf(final Caller caller, final String arn) {
        return StoreErrors.call(() -> MappingJson.tagsOf(mappings.withArn(caller, arn)));
    }

    @Override
    public void changeTags(
            final Caller caller, final String arn, final Consumer<ObjectNode> change) {
        StoreErrors.call(
                () -> mappings.update(MappingJson.withTags(mappings.withArn(caller, arn), change)));
    }
}
