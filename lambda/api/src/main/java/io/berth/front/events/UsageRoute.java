package io.berth.front.events;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.concurrent.TenantPool;
import io.berth.events.UsageClient;
import io.berth.events.usage.Usage;
import io.berth.events.usage.UsageGap;
import io.berth.front.control.StoreErrors;
import io.berth.front.http.LambdaError;
import io.berth.front.http.Request;
import io.berth.front.http.Response;
import io.berth.front.http.Routes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Sums a tenant's usage in a period for the web console, by function and by hour. A POST covers
 * only the functions in its body, since an application can have too many for a query.
 */
final class UsageRoute {
    private static final int THREADS = 2;
    private static final long LONGEST_MS = TimeUnit.DAYS.toMillis(32);

    /** A browser gives up a little later, and would then ask again while this still reads. */
    private static final long LIMIT_NS = TimeUnit.SECONDS.toNanos(20);

    private final UsageClient store;

    /** The sum for a function, or for an hour whose start in milliseconds is the name. */
    record Sum(
            String name,
            long requests,
            long durationUs,
            double gbSeconds,
            double cpuSeconds,
            double provisionedGbSeconds) {}

    /** The lists are empty if the cluster has no event store. */
    record Report(boolean hasStore, List<Sum> functions, List<Sum> hours, List<UsageGap> gaps) {}

    UsageRoute(final UsageClient store) {
        this.store = store;
    }

    void addTo(final Routes routes) {
        final TenantPool threads = new TenantPool("berth-front-usage", THREADS);
        routes.addBlocking(
                        "GET",
                        "/page/usage",
                        threads::of,
                        StoreErrors.reported(request -> get(request, function -> true)))
                .forPage();
        routes.addBlocking(
                        "POST",
                        "/page/usage",
                        threads::of,
                        StoreErrors.reported(
                                request -> get(request, functionsIn(request)::contains)))
                .forPage();
    }

    private static Set<String> functionsIn(final Request request) {
        return request.json()
                .path("functions")
                .valueStream()
                .map(JsonNode::asText)
                .collect(Collectors.toSet());
    }

    private Response get(final Request request, final Predicate<String> isWanted) {
        final long fromMs = time(request, "from");
        final long toMs = time(request, "to");
        if (toMs <= fromMs || toMs - fromMs > LONGEST_MS) {
            throw LambdaError.invalidParameter(
                    "The period must end after its start and last at most 32 days; 'berth usage' covers longer ones.");
        }
        final Report report =
                StoreErrors.ifStoreExists(() -> read(request.tenant(), fromMs, toMs, isWanted))
                        .orElse(new Report(false, List.of(), List.of(), List.of()));
        return Response.json(200, report).header("Cache-Control", "no-store");
    }

    private static long time(final Request request, final String name) {
        final String text = Objects.toString(request.query(name), "");
        if (!text.matches("\\d{1,15}")) {
            throw LambdaError.invalidParameter(
                    "'" + name + "' must be a time in milliseconds since 1970.");
        }
        return Long.parseLong(text);
    }

    private Report read(
            final String tenant,
            final long fromMs,
            final long toMs,
            final Predicate<String> isWanted) {
        final Map<String, Usage> functions = new TreeMap<>();
        final Map<Long, Usage> hours = new TreeMap<>();
        final long startNs = System.nanoTime();
        store.read(
                tenant,
                fromMs,
                toMs,
                row -> {
                    if (System.nanoTime() - startNs > LIMIT_NS) {
                        throw LambdaError.invalidParameter(
                                "This period has too much usage to sum here: choose a shorter one, or run 'berth usage'.");
                    }
                    if (isWanted.test(row.function())) {
                        functions.merge(row.function(), row.usage(), Usage::plus);
                        hours.merge(row.hourMs(), row.usage(), Usage::plus);
                    }
                });
        return new Report(true, sums(functions), sums(hours), store.gaps(tenant, fromMs, toMs));
    }

    private static List<Sum> sums(final Map<?, Usage> amounts) {
        final List<Sum> sums = new ArrayList<>();
        amounts.forEach(
                (name, usage) ->
                        sums.add(
                                new Sum(
                                        name.toString(),
                                        usage.requests(),
                                        usage.durationUs(),
                                        usage.gbSeconds(),
                                        usage.cpuSeconds(),
                                        usage.provisionedGbSeconds())));
        return sums;
    }
}
