package io.berth.front.events;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.aws.FunctionName;
import io.berth.concurrent.TenantPool;
import io.berth.events.EventClient;
import io.berth.events.InvokeConfig;
import io.berth.events.Outcome;
import io.berth.events.QueueArn;
import io.berth.events.RetryPolicy;
import io.berth.events.Target;
import io.berth.front.control.Input;
import io.berth.front.control.Pages;
import io.berth.front.control.StoreErrors;
import io.berth.front.http.Caller;
import io.berth.front.http.LambdaError;
import io.berth.front.http.NameParser;
import io.berth.front.http.Request;
import io.berth.front.http.Response;
import io.berth.front.http.Routes;
import io.berth.json.Json;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The Lambda API routes for event invoke configurations. Without an event store, reads find nothing
 * and changes are refused.
 */
final class InvokeConfigRoutes {
    private static final String PATH = "/2019-09-25/functions/{name}/event-invoke-config";
    private static final String RETRIES = "MaximumRetryAttempts";
    private static final String AGE = "MaximumEventAgeInSeconds";
    private static final String DESTINATIONS = "DestinationConfig";
    private static final String DESTINATION = "Destination";
    private static final String ON_SUCCESS = "OnSuccess";
    private static final String ON_FAILURE = "OnFailure";

    /** The pattern exactly as Lambda's API defines it, because error messages quote it. */
    private static final String DESTINATION_FORM =
            "$|kafka://([^.]([a-zA-Z0-9\\-_.]{0,248}))|arn:(aws[a-zA-Z0-9-]*):([a-zA-Z0-9\\-])+:"
                    + "((eusc-)?[a-z]{2}((-gov)|(-iso([a-z]?)))?-[a-z]+-\\d{1})?:(\\d{12})?:(.*)";

    private static final int MAX_DESTINATION = 350;
    private static final int THREADS = 4;

    private final EventClient store;
    private final Predicate<FunctionName> exists;
    private final TenantPool threads = new TenantPool("berth-front-invoke-configs", THREADS);

    /** {@code exists} asks the cluster for a function, version or alias; it may block. */
    InvokeConfigRoutes(final EventClient store, final Predicate<FunctionName> exists) {
        this.store = store;
        this.exists = exists;
    }

    void addTo(final Routes routes) {
        add(routes, "PUT", PATH, request -> write(request, false));
        add(routes, "POST", PATH, request -> write(request, true));
        add(routes, "GET", PATH, this::get);
        add(routes, "DELETE", PATH, this::delete);
        add(routes, "GET", PATH + "/list", this::list);
    }

    private void add(
            final Routes routes,
            final String method,
            final String path,
            final Routes.BlockingHandler handler) {
        routes.addBlocking(method, path, threads::of, StoreErrors.reported(handler));
    }

    private Response write(final Request request, final boolean merges) {
        final FunctionName name = NameParser.of(request);
        final Input input = Input.of(request);
        if (!input.has(RETRIES) && !input.has(AGE) && !input.has(DESTINATIONS)) {
            throw LambdaError.invalidParameter(
                    "You must specify at least one of error handling or destination setting.");
        }
        final List<InvokeConfig> stored = store.configs(name.tenant(), name.name());
        if (!exists.test(name)) {
            throw noFunction();
        }
        final Target target = ApiValues.targetOf(name);
        final InvokeConfig base =
                merges
                        ? find(stored, name)
                        : new InvokeConfig(target, RetryPolicy.DEFAULT, "", "", 0);
        final Input destinations = input.object(DESTINATIONS);
        final InvokeConfig config =
                new InvokeConfig(
                        target,
                        retries(input, base.retries()),
                        destination(request.caller(), destinations, ON_SUCCESS, base.onSuccess()),
                        destination(request.caller(), destinations, ON_FAILURE, base.onFailure()),
                        System.currentTimeMillis());
        final Outcome outcome = store.putConfig(config);
        if (outcome == Outcome.NOT_FOUND) {
            throw whatIsMissing(request.caller(), config);
        }
        StoreErrors.check(outcome);
        return Response.json(200, show(request.caller(), config));
    }

    private static RetryPolicy retries(final Input input, final RetryPolicy base) {
        return new RetryPolicy(
                Objects.requireNonNullElse(
                        input.number(RETRIES, 0, RetryPolicy.MAX_RETRIES), base.maxRetries()),
                Objects.requireNonNullElse(
                        input.number(AGE, RetryPolicy.MIN_AGE_S, RetryPolicy.MAX_AGE_S),
                        base.maxAgeS()));
    }

    /**
     * Returns {@code NAME[:QUALIFIER]}, the ARN of a queue, or an empty string for no destination.
     */
    private static String destination(
            final Caller caller, final Input destinations, final String side, final String base) {
        if (!destinations.has(side)) {
            return base;
        }
        final String arn = destinations.object(side).text(DESTINATION, MAX_DESTINATION);
        if (arn == null || arn.isEmpty()) {
            return "";
        }
        if (QueueArn.parse(arn).isPresent()) {
            return arn;
        }
        if (!ApiValues.isFunctionArn(arn)) {
            Input.matching(
                    arn,
                    "destinationConfig." + side.replace("On", "on") + ".destination",
                    DESTINATION_FORM);
            throw LambdaError.invalidParameter(
                    ("The provided destination config DestinationConfig(onSuccess=%s, onFailure=%s)"
                                    + " is invalid. Berth supports only functions and SQS queues as destinations.")
                            .formatted(
                                    quote(destinations, ON_SUCCESS),
                                    quote(destinations, ON_FAILURE)));
        }
        final FunctionName name = NameParser.parse(caller, arn, null);
        // An explicit $LATEST is kept, because deployment tools compare the ARN that they read
        // back.
        return name.qualifier() == null ? name.name() : name.name() + ':' + name.qualifier();
    }

    private static String quote(final Input destinations, final String side) {
        final String arn = destinations.object(side).text(DESTINATION, MAX_DESTINATION);
        return destinations.has(side) ? side + "(destination=" + arn + ")" : "null";
    }

    private LambdaError whatIsMissing(final Caller caller, final InvokeConfig config) {
        for (final String name : List.of(config.onSuccess(), config.onFailure())) {
            if (!name.isEmpty()
                    && QueueArn.parse(name).isEmpty()
                    && !exists.test(NameParser.parse(caller, name, null))) {
                return LambdaError.invalidParameter(
                        "The destination ARN " + ApiValues.arnOf(caller, name) + " is invalid.");
            }
        }
        return noFunction();
    }

    private Response get(final Request request) {
        final FunctionName name = NameParser.of(request);
        return Response.json(200, show(request.caller(), find(read(name).orElse(List.of()), name)));
    }

    private Response list(final Request request) {
        final FunctionName name = NameParser.of(request);
        final Optional<List<InvokeConfig>> configs = read(name);
        if (configs.isPresent() && !exists.test(name.withQualifier(null))) {
            throw noFunction();
        }
        return Pages.of(
                request,
                "FunctionEventInvokeConfigs",
                configs.orElse(List.of()).stream(),
                config -> config.target().qualifiedName(),
                config -> show(request.caller(), config));
    }

    private Response delete(final Request request) {
        final FunctionName name = NameParser.of(request);
        final Outcome outcome = store.deleteConfig(ApiValues.targetOf(name));
        if (outcome == Outcome.NOT_FOUND) {
            throw noConfig(name);
        }
        StoreErrors.check(outcome);
        return Response.empty(204);
    }

    private Optional<List<InvokeConfig>> read(final FunctionName name) {
        return StoreErrors.ifStoreExists(() -> store.configs(name.tenant(), name.name()));
    }

    private static boolean belongsTo(final InvokeConfig config, final FunctionName name) {
        return config.target().qualifiedName().equals(name.inCluster());
    }

    private static InvokeConfig find(final List<InvokeConfig> configs, final FunctionName name) {
        return configs.stream()
                .filter(config -> belongsTo(config, name))
                .findFirst()
                .orElseThrow(() -> noConfig(name));
    }

    private static ObjectNode show(final Caller asking, final InvokeConfig config) {
        final Target target = config.target();
        final Caller caller = ApiValues.inRegionOf(target, asking);
        final Target inRegion =
                new Target(target.tenant(), target.function(), target.qualifier(), caller.region());
        final ObjectNode json =
                Json.object()
                        .put("FunctionArn", inRegion.arn())
                        .put("LastModified", ApiValues.seconds(config.modifiedAtMs()));
        if (config.retries().maxRetries() != RetryPolicy.UNSET) {
            json.put(RETRIES, config.retries().maxRetries());
        }
        if (config.retries().maxAgeS() != RetryPolicy.UNSET) {
            json.put(AGE, config.retries().maxAgeS());
        }
        final ObjectNode destinations = json.putObject(DESTINATIONS);
        destinations.set(ON_SUCCESS, showDestination(caller, config.onSuccess()));
        destinations.set(ON_FAILURE, showDestination(caller, config.onFailure()));
        return json;
    }

    private static ObjectNode showDestination(final Caller caller, final String name) {
        return name.isEmpty()
                ? Json.object()
                : Json.object()
                        .put(
                                DESTINATION,
                                QueueArn.parse(name).isPresent()
                                        ? name
                                        : ApiValues.arnOf(caller, name));
    }

    private static LambdaError noFunction() {
        return LambdaError.notFound("The function doesn't exist.");
    }

    private static LambdaError noConfig(final FunctionName name) {
        return LambdaError.notFound(
                "The function "
                        + ApiValues.targetOf(name).arn()
                        + " doesn't have an EventInvokeConfig");
    }
}
