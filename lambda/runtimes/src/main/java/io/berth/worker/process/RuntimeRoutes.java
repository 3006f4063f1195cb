package io.berth.worker.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.aws.Arn;
import io.berth.json.JsonText;
import io.berth.worker.extension.ApiError;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.Map;

/** The routes of the Runtime, Extensions, Telemetry and Logs APIs whose paths name no call. */
final class RuntimeRoutes {
    private static final String EXTENSION = "/2020-01-01/extension/";

    private static final Map<String, Route> TABLE =
            Map.of(
                    "GET " + RuntimeConnection.NEXT,
                    RuntimeRoutes::nextCall,
                    "POST /2018-06-01/runtime/init/error",
                    RuntimeRoutes::initError,
                    "POST /berth/dropped",
                    RuntimeRoutes::dropped,
                    "GET /2018-06-01/ping",
                    request -> RuntimeAnswers.OK,
                    "POST " + EXTENSION + "register",
                    RuntimeRoutes::register,
                    "GET " + EXTENSION + "event/next",
                    RuntimeRoutes::nextEvent,
                    "POST " + EXTENSION + "init/error",
                    request -> extensionError(request, true),
                    "POST " + EXTENSION + "exit/error",
                    request -> extensionError(request, false),
                    "PUT /2022-07-01/telemetry",
                    request -> subscribe(request, false),
                    "PUT /2020-08-15/logs",
                    request -> subscribe(request, true));

    private interface Route {
        /** Returns the response, or null if it is sent when there is an event. */
        RuntimeAnswer serve(Request request) throws ApiError;
    }

    /** A request that has been read completely. */
    record Request(
            RuntimeSession session, RuntimeConnection connection, HttpRequest head, byte[] body) {
        String header(final CharSequence name) {
            return head.headers().get(name);
        }

        String extensionId() {
            return header("Lambda-Extension-Identifier");
        }
    }

    private RuntimeRoutes() {}

    /** Returns the response, or null if it is sent when there is an event. */
    static RuntimeAnswer serve(final Request request) {
        final String path = request.head.uri();
        final String name =
                request.head.method()
                        + " "
                        + (path.endsWith("/") ? path.substring(0, path.length() - 1) : path);
        final Route route = TABLE.get(name);
        if (route == null) {
            return RuntimeAnswers.refusal(
                    HttpResponseStatus.NOT_FOUND, "NotFound", "no route " + name);
        }
        try {
            return route.serve(request);
        } catch (final ApiError refusal) {
            return RuntimeAnswers.refusal(
                    HttpResponseStatus.valueOf(refusal.status()),
                    refusal.type(),
                    refusal.getMessage());
        }
    }

    private static RuntimeAnswer nextCall(final Request request) {
        final String clock = request.header("Berth-Clock");
        if (clock != null) {
            request.session.offersToRunAhead(request.connection, numberIn(clock));
        }
        request.connection.next();
        return null;
    }

    /**
     * Takes a bootstrap's notice that it has dropped a call that was sent ahead. It has no
     * response.
     */
    private static RuntimeAnswer dropped(final Request request) {
        request.session.runs().dropped(numberIn(new String(request.body, UTF_8)));
        return null;
    }

    private static long numberIn(final String text) {
        return text.matches("\\d{1,18}") ? Long.parseLong(text) : -1;
    }

    private static RuntimeAnswer initError(final Request request) {
        return request.session.initFailed(
                        FunctionError.posted(
                                request.header(RuntimeConnection.ERROR_TYPE), request.body))
                ? RuntimeAnswers.ACCEPTED
                : RuntimeAnswers.outOfOrder("the runtime has started already");
    }

    private static RuntimeAnswer register(final Request request) throws ApiError {
        final RuntimeSession session = request.session;
        final String id =
                session.extensions()
                        .register(
                                request.header("Lambda-Extension-Name"),
                                new String(request.body, UTF_8));
        final String features = request.header("Lambda-Extension-Accept-Feature");
        final JsonText function =
                new JsonText()
                        .put("functionName", session.spec().bareName())
                        .put("functionVersion", session.spec().qualifier())
                        .put("handler", session.function().handler());
        if (features != null && features.contains("accountId")) {
            function.put("accountId", Arn.ACCOUNT);
        }
        return RuntimeAnswers.toExtension("Lambda-Extension-Identifier", id, function.toString());
    }

    private static RuntimeAnswer nextEvent(final Request request) throws ApiError {
        request.connection.nextEvent(request.extensionId());
        return null;
    }

    private static RuntimeAnswer extensionError(final Request request, final boolean isAtInit)
            throws ApiError {
        final String type = request.header("Lambda-Extension-Function-Error-Type");
        final FunctionError error = FunctionError.posted(type, request.body);
        request.session
                .extensions()
                .failed(
                        request.extensionId(),
                        isAtInit,
                        type,
                        error.message().isBlank() ? error.type() : error.toString());
        return RuntimeAnswers.ACCEPTED;
    }

    private static RuntimeAnswer subscribe(final Request request, final boolean isLogsApi)
            throws ApiError {
        request.session
                .extensions()
                .subscribe(request.extensionId(), isLogsApi, new String(request.body, UTF_8));
        return RuntimeAnswers.SUBSCRIBED;
    }
}
