package io.berth.front.events;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.aws.FunctionName;
import io.berth.concurrent.TenantPool;
import io.berth.events.Broker;
import io.berth.events.Mapping;
import io.berth.events.MappingInfo;
import io.berth.events.Outcome;
import io.berth.events.SourceClient;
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
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * The Lambda API routes for event source mappings. Without an event store, reads find nothing and
 * changes are refused.
 */
final class MappingRoutes {
    private static final String ALL = "/2015-03-31/event-source-mappings";
    private static final String ONE = ALL + "/{id}";
    private static final int THREADS = 4;

    private final SourceClient store;
    private final TenantPool threads = new TenantPool("berth-front-mappings", THREADS);

    MappingRoutes(final SourceClient store) {
        this.store = store;
    }

    void addTo(final Routes routes) {
        add(routes, "POST", ALL, this::create);
        add(routes, "GET", ALL, this::list);
        add(
                routes,
                "GET",
                ONE,
                request -> Response.json(200, MappingJson.show(request.caller(), named(request))));
        add(routes, "PUT", ONE, this::update);
        add(routes, "DELETE", ONE, this::delete);
    }

    private void add(
            final Routes routes,
            final String method,
            final String path,
            final Routes.BlockingHandler handler) {
        routes.addBlocking(method, path, threads::of, StoreErrors.reported(handler));
    }

    private Response create(final Request request) {
        // An SDK's retry has the same request ID, and so creates no second mapping.
        final Mapping mapping =
                MappingJson.create(
                        request.caller(),
                        UUID.nameUUIDFromBytes(request.id().getBytes(UTF_8)),
                        Input.of(request));
        check(store.createMapping(mapping), mapping);
        return changed(request, mapping, mapping.enabled() ? "Creating" : "Disabled");
    }

    private Response update(final Request request) {
        final Mapping old = named(request).mapping();
        final Mapping mapping =
                update(MappingJson.update(request.caller(), old, Input.of(request)));
        final String toggled = mapping.enabled() ? "Enabling" : "Disabling";
        return changed(request, mapping, old.enabled() == mapping.enabled() ? "Updating" : toggled);
    }

    Mapping update(final Mapping mapping) {
        check(store.updateMapping(mapping), mapping);
        return mapping;
    }

    private Response delete(final Request request) {
        final Mapping mapping = named(request).mapping();
        final Outcome outcome = store.deleteMapping(request.tenant(), mapping.id());
        StoreErrors.check(outcome == Outcome.NOT_FOUND ? Outcome.OK : outcome);
        return changed(request, mapping, "Deleting");
    }

    /** The change is complete, but tools expect Lambda's transitional state in this response. */
    private static Response changed(
            final Request request, final Mapping mapping, final String state) {
        return Response.json(
                202,
                MappingJson.show(request.caller(), new MappingInfo(mapping, false, "", 0, 0))
                        .put("State", state));
    }

    private Response list(final Request request) {
        final String source = request.query("EventSourceArn");
        final FunctionName function =
                request.query("FunctionName") == null
                        ? null
                        : NameParser.parse(request.caller(), request.query("FunctionName"), null);
        return Pages.of(
                request,
                "EventSourceMappings",
                StoreErrors.ifStoreExists(() -> store.mappings(request.tenant()))
                        .orElse(List.of())
                        .stream()
                        .filter(
                                info ->
                                        source == null
                                                || source.equals(info.mapping().source().address()))
                        .filter(
                                info ->
                                        function == null
                                                || function.inCluster()
                                                        .equals(
                                                                info.mapping()
                                                                        .target()
                                                                        .qualifiedName())),
                info -> info.mapping().id().toString(),
                info -> MappingJson.show(request.caller(), info));
    }

    private MappingInfo named(final Request request) {
        return find(request.tenant(), request.parameter("id"))
                .orElseThrow(
                        () -> LambdaError.notFound("The resource you requested does not exist."));
    }

    Mapping withArn(final Caller caller, final String arn) {
        return find(caller.tenant(), arn.substring(arn.lastIndexOf(':') + 1))
                .orElseThrow(() -> LambdaError.notFound("Event source mapping not found: " + arn))
                .mapping();
    }

    private Optional<MappingInfo> find(final String tenant, final String id) {
        return ApiValues.uuid(id)
                .flatMap(uuid -> StoreErrors.ifStoreExists(() -> store.mapping(tenant, uuid)))
                .flatMap(info -> info);
    }

    private void check(final Outcome outcome, final Mapping mapping) {
        switch (outcome) {
            case NOT_FOUND -> throw LambdaError.invalidParameter("Function does not exist");
            case CONFLICT -> throw LambdaError.conflict(conflictOf(mapping));
            default -> StoreErrors.check(outcome);
        }
    }

    /** The first two messages are Lambda's. */
    private String conflictOf(final Mapping mapping) {
        final Target target = mapping.target();
        final Mapping.Source source = mapping.source();
        final Mapping other =
                store.mappings(target.tenant()).stream()
                        .map(MappingInfo::mapping)
                        .filter(mapping::conflictsWith)
                        .findFirst()
                        .orElse(null);
        final String what;
        if (source.kind() == Broker.Kind.SQS) {
            what =
                    "SQS arn (\" %s \") and function (\" %s \")"
                            .formatted(source.address(), target.function());
        } else if (other != null && other.target().qualifiedName().equals(target.qualifiedName())) {
            what =
                    "event source (\"%s\"), function (\"%s\"), topics (\"%s\")"
                            .formatted(
                                    source.address(),
                                    new FunctionName(
                                                    target.tenant(),
                                                    target.region(),
                                                    target.qualifiedName(),
                                                    null)
                                            .arn(),
                                    source.topic());
        } else {
            what =
                    "consumer group (\"%s\") and topics (\"%s\")"
                            .formatted(source.group(), source.topic());
        }
        return "An event source mapping with "
                + what
                + " already exists. Please update or delete the existing mapping with UUID "
                + other.id();
    }
}
