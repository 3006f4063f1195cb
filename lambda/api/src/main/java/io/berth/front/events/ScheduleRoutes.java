package io.berth.front.events;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.concurrent.TenantPool;
import io.berth.events.EventClient;
import io.berth.events.Outcome;
import io.berth.events.Page;
import io.berth.events.Schedule;
import io.berth.events.ScheduleInfo;
import io.berth.front.control.Input;
import io.berth.front.control.StoreErrors;
import io.berth.front.http.LambdaError;
import io.berth.front.http.Request;
import io.berth.front.http.Response;
import io.berth.front.http.Routes;
import io.berth.json.Json;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/** The routes of EventBridge Scheduler's API. */
final class ScheduleRoutes {
    private static final String ALL = "/schedules";
    private static final String ONE = ALL + "/{name}";
    private static final int THREADS = 4;
    private static final int MAX_RESULTS = 100;

    /** How many of the store's pages one request searches for schedules that pass its filters. */
    private static final int MAX_PAGES = 20;

    private final EventClient store;
    private final TenantPool threads = new TenantPool("berth-front-schedules", THREADS);

    ScheduleRoutes(final EventClient store) {
        this.store = store;
    }

    void addTo(final Routes routes) {
        add(routes, "POST", ONE, request -> write(request, store::createSchedule));
        add(routes, "PUT", ONE, request -> write(request, store::updateSchedule));
        add(routes, "GET", ONE, this::get);
        add(routes, "DELETE", ONE, this::delete);
        add(routes, "GET", ALL, this::list);
        add(routes, "*", "/schedule-groups/*", ScheduleRoutes::refuseGroups);
        add(routes, "*", "/tags/{group}", ScheduleRoutes::refuseGroups);
    }

    private void add(
            final Routes routes,
            final String method,
            final String path,
            final Routes.BlockingHandler handler) {
        routes.addBlocking(method, path, threads::of, request -> handle(request, handler))
                .signedFor("scheduler");
    }

    /** Scheduler's SDKs know other error types than Lambda's. */
    private static Response handle(final Request request, final Routes.BlockingHandler handler) {
        try {
            return StoreErrors.reported(handler).handle(request);
        } catch (final LambdaError error) {
            return switch (error.status()) {
                case 400 -> refusal(400, "ValidationException", error.getMessage());
                case 409 -> refusal(409, "ConflictException", error.getMessage());
                case 429 -> refusal(402, "ServiceQuotaExceededException", error.detail());
                case 500 -> refusal(500, "InternalServerException", error.getMessage());
                default -> refusal(error.status(), error.type(), error.getMessage());
            };
        }
    }

    private static Response refusal(final int status, final String type, final String message) {
        return Response.json(status, Map.of("Message", message)).header("x-amzn-ErrorType", type);
    }

    private static Response refuseGroups(final Request request) {
        throw LambdaError.invalidParameter(
                "Berth has no operations on schedule groups or their tags. Use any GroupName"
                        + " without creating it.");
    }

    private static Response write(final Request request, final Function<Schedule, Outcome> change) {
        final Schedule schedule =
                ScheduleJson.read(
                        request.caller(), nameOf(request), Input.of(request), request.id());
        check(change.apply(schedule), schedule.name());
        return Response.json(200, Map.of("ScheduleArn", schedule.arn()));
    }

    private Response get(final Request request) {
        final String name = nameOf(request);
        final ScheduleInfo info =
                store.schedule(request.tenant(), groupOf(request), name)
                        .orElseThrow(() -> notFound(name));
        return Response.json(200, ScheduleJson.show(request.caller(), info));
    }

    private Response delete(final Request request) {
        final String name = nameOf(request);
        check(store.deleteSchedule(request.tenant(), groupOf(request), name), name);
        return Response.json(200, Map.of());
    }

    private Response list(final Request request) {
        final String group = validName(request.query("ScheduleGroup"), "GroupName");
        final String start =
                Objects.toString(validName(request.query("NamePrefix"), "NamePrefix"), "");
        final String state =
                Input.oneOf(
                        request.query("State"),
                        "State",
                        ScheduleJson.ENABLED,
                        ScheduleJson.DISABLED);
        final String prefix = group == null ? "" : group + '/' + start;
        final int limit = limitOf(request);
        final ObjectNode json = Json.object();
        final ArrayNode found = json.putArray("Schedules");
        String cursor =
                Objects.toString(
                        Input.matching(request.query("NextToken"), "NextToken", "(?s).{0,512}"),
                        "");
        for (int i = 0; i < MAX_PAGES && found.size() < limit; i++) {
            final Page<ScheduleInfo> page =
                    store.schedules(request.tenant(), prefix, cursor, limit - found.size());
            for (final ScheduleInfo info : page.items()) {
                if (info.schedule().name().startsWith(start)
                        && (state == null || state.equals(ScheduleJson.stateOf(info.schedule())))) {
                    found.add(ScheduleJson.summary(request.caller(), info));
                }
            }
            cursor = page.next();
            if (cursor.isEmpty()) {
                return Response.json(200, json);
            }
        }
        return Response.json(200, json.put("NextToken", cursor));
    }

    private static int limitOf(final Request request) {
        final String asked =
                Input.matching(request.query("MaxResults"), "MaxResults", "[0-9]{1,9}");
        return asked == null
                ? MAX_RESULTS
                : Input.within(Integer.parseInt(asked), "MaxResults", 1, MAX_RESULTS);
    }

    private static String nameOf(final Request request) {
        return validName(request.parameter("name"), "Name");
    }

    private static String groupOf(final Request request) {
        return Objects.toString(
                validName(request.query("groupName"), "GroupName"), Schedule.DEFAULT_GROUP);
    }

    private static String validName(final String name, final String field) {
        return Input.matching(name, field, "[0-9a-zA-Z-_.]{1,64}");
    }

    private static void check(final Outcome outcome, final String name) {
        switch (outcome) {
            case NOT_FOUND -> throw notFound(name);
            case CONFLICT -> throw LambdaError.conflict("Schedule " + name + " already exists.");
            default -> StoreErrors.check(outcome);
        }
    }

    private static LambdaError notFound(final String name) {
        return LambdaError.notFound("Schedule " + name + " does not exist.");
    }
}
