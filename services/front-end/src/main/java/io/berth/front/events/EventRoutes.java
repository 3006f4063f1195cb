package io.berth.front.events;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.aws.FunctionName;
import io.berth.events.EventClient;
import io.berth.events.QueueArn;
import io.berth.front.control.EventSettings;
import io.berth.front.http.Caller;
import io.berth.front.http.LambdaError;
import io.berth.front.http.Routes;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** All routes that need the event store, except Invoke. */
public final class EventRoutes implements EventSettings {
    private final EventClient store;
    private final InvokeConfigRoutes configs;
    private final MappingRoutes mappings;

    /** {@code exists} asks the cluster for a function, version or alias; it may block. */
    public EventRoutes(
            final EventClient store,
            final Predicate<FunctionName> exists,
            final Consumer<String> log) {
        this.store = store;
        configs = new InvokeConfigRoutes(store, exists, log);
        mappings = new MappingRoutes(store.sources());
    }

    /** Call this before the console's files are added, whose route would also match. */
    public void addTo(final Routes routes) {
        configs.addTo(routes);
        mappings.addTo(routes);
        new ScheduleRoutes(store).addTo(routes);
        new StatusRoutes(store).addTo(routes);
        new UsageRoute(store.usage()).addTo(routes);
    }

    @Override
    public void onDeleted(final FunctionName name) {
        configs.onDeleted(name);
    }

    @Override
    public void checkDeadLetter(final FunctionName name, final String arn) {
        if (QueueArn.parse(arn).isEmpty()) {
            throw LambdaError.invalidParameter(
                    "Berth supports only SQS queues in DeadLetterConfig: use an ARN such as arn:aws:sqs:us-east-1:000000000000:NAME.");
        }
        StoreErrors.call(
                () -> {
                    store.checkQueue(name.tenant(), arn);
                    return arn;
                });
    }

    @Override
    public void setDeadLetter(final FunctionName name, final String arn) {
        StoreErrors.call(
                        () ->
                                StoreErrors.ifStoreExists(
                                        () -> store.setDeadLetter(name.tenant(), name.name(), arn)))
                .ifPresent(StoreErrors::check);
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
