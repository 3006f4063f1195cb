package io.berth.front.logs;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.concurrent.TenantPool;
import io.berth.front.control.Input;
import io.berth.front.http.Caller;
import io.berth.front.http.Response;
import io.berth.front.http.Routes;
import io.berth.json.Json;
import io.berth.logs.search.LogScan;
import io.berth.logs.search.LogSlice;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;

/** The routes of CloudWatch Logs. The tenant always comes from the caller's access key. */
public final class LogsRoutes {
    static final String CONTENT_TYPE = "application/x-amz-json-1.1";

    private static final int THREADS = 4;

    private final EventOperations events;
    private final ListOperations lists;

    /** A pool of its own, so that an unresponsive worker delays no deployment. */
    private final TenantPool threads = new TenantPool("berth-front-cloudwatch", THREADS);

    /**
     * Both arguments may block, and throw a {@link LambdaError}.
     *
     * @param functions returns the names of a tenant's functions.
     */
    public LogsRoutes(
            final Function<LogScan, LogSlice> logs,
            final Function<String, List<String>> functions) {
        events = new EventOperations(logs, System::nanoTime);
        lists = new ListOperations(logs, functions);
    }

    public void addTo(final Routes routes) {
        add(routes, "FilterLogEvents", events::filter);
        add(routes, "GetLogEvents", events::get);
        add(routes, "DescribeLogGroups", lists::groups);
        add(routes, "DescribeLogStreams", lists::streams);
    }

    private void add(
            final Routes routes,
            final String name,
            final BiFunction<Caller, Input, ObjectNode> operation) {
        routes.addBlocking(
                        "POST",
                        "/",
                        threads::of,
                        request ->
                                Response.of(
                                        200,
                                        CONTENT_TYPE,
                                        Json.bytes(
                                                operation.apply(
                                                        request.caller(), Input.of(request)))))
                .forTarget("Logs_20140328." + name)
                .signedFor("logs")
                .errorsAs(LogsErrors::response);
    }
}
