package io.berth.front.figures;

import io.berth.concurrent.TenantShares;
import io.berth.control.activity.Activity;
import io.berth.control.requests.HttpActivity;
import io.berth.control.requests.HttpQuery;
import io.berth.control.requests.HttpStats;
import io.berth.control.requests.RouteActivity;
import io.berth.control.requests.RouteName;
import io.berth.front.http.Request;
import io.berth.front.http.ResponseCounter;
import io.berth.metrics.Samples;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * The last hour of this front end's responses, by route and version. Counting in a series that
 * exists takes no lock and allocates nothing. Thread-safe.
 */
public final class HttpFigures implements ResponseCounter {
    /** The number of series for routes, and again for functions whose routes found no room. */
    private static final int MAX_SERIES = 1_024;

    private static final int MAX_LISTED = 100;
    private static final long HOUR_NS = TimeUnit.MINUTES.toNanos(Activity.MINUTES);
    private static final RouteSeries[] NO_SERIES = {};

    private final String id = UUID.randomUUID().toString();
    private final LongSupplier clockMs;
    private final LongSupplier clockNs;
    private final TenantShares forRoutes;
    private final TenantShares forFunctions;

    /** The versions of each route. An array is replaced, never changed. */
    private final Map<RouteName, RouteSeries[]> series = new ConcurrentHashMap<>();

    public HttpFigures() {
        this(MAX_SERIES, System::currentTimeMillis, System::nanoTime);
    }

    public HttpFigures(
            final int maxSeries, final LongSupplier clockMs, final LongSupplier clockNs) {
        this.clockMs = clockMs;
        this.clockNs = clockNs;
        forRoutes = new TenantShares(maxSeries);
        forFunctions = new TenantShares(maxSeries);
    }

    /** Returns this process's entry in {@link HttpActivity#frontEnds}. */
    public String id() {
        return id;
    }

    @Override
    public void count(final Request request, final int status, final long tookNs) {
        seriesOf(request.routeName(), request.version())
                .count(request, status, tookNs, clockNs.getAsLong());
    }

    /** Without room, it gives up the route before the version, which rollouts need. */
    private RouteSeries seriesOf(final RouteName name, final int version) {
        final RouteSeries ofRoute = findOrAdd(name, version, forRoutes);
        if (ofRoute != null) {
            return ofRoute;
        }
        final RouteSeries ofFunction =
                name.function().isEmpty()
                        ? null
                        : findOrAdd(otherOf(name, name.function()), version, forFunctions);
        return ofFunction != null
                ? ofFunction
                : findOrAdd(otherOf(name, ""), RouteActivity.NO_VERSION, null);
    }

    private static RouteName otherOf(final RouteName name, final String function) {
        return new RouteName(name.tenant(), "", RouteName.OTHER, function);
    }

    /** Returns null if the series is new and {@code limit}, which may be null, has no room. */
    private RouteSeries findOrAdd(
            final RouteName name, final int version, final TenantShares limit) {
        final RouteSeries known = find(series.getOrDefault(name, NO_SERIES), version);
        if (known != null) {
            return known;
        }
        final TenantShares.Share room = limit == null ? null : limit.of(name.tenant());
        if (room != null && !room.tryTake(1)) {
            return null;
        }
        final RouteSeries[] fresh = {new RouteSeries(name, version, room, clockNs.getAsLong())};
        final RouteSeries added = find(series.merge(name, fresh, HttpFigures::joined), version);
        if (added != fresh[0] && room != null) {
            room.release(1);
        }
        return added;
    }

    private static RouteSeries[] joined(final RouteSeries[] versions, final RouteSeries[] fresh) {
        return find(versions, fresh[0].version) != null
                ? versions
                : Stream.concat(Stream.of(versions), Stream.of(fresh)).toArray(RouteSeries[]::new);
    }

    private static RouteSeries find(final RouteSeries[] versions, final int version) {
        for (final RouteSeries one : versions) {
            if (one.version == version) {
                return one;
            }
        }
        return null;
    }

    private Stream<RouteSeries> all() {
        return series.values().stream().flatMap(Arrays::stream);
    }

    /** Books the latest requests and drops idle series. Call it about once a second. */
    public synchronized void advance() {
        final long nowMs = clockMs.getAsLong();
        for (final RouteSeries one : all().toList()) {
            one.advance(nowMs);
            if (one.isIdle()) {
                remove(one);
            }
        }
    }

    private void remove(final RouteSeries idle) {
        series.computeIfPresent(
                idle.name,
                (name, versions) ->
                        versions.length == 1
                                ? null
                                : Stream.of(versions)
                                        .filter(one -> one != idle)
                                        .toArray(RouteSeries[]::new));
        if (idle.room != null) {
            idle.room.release(1);
        }
    }

    /** Returns this front end's part of the response. */
    public synchronized HttpActivity query(final HttpQuery query) {
        final long nowMs = clockMs.getAsLong();
        final List<RouteActivity> routes = new ArrayList<>();
        final Map<String, List<HttpStats>> minutes = new HashMap<>();
        final Map<String, HttpActivity.Total> totals = new HashMap<>();
        for (final RouteSeries one : all().filter(any -> query.covers(any.name)).toList()) {
            one.advance(nowMs);
            routes.add(one.activity());
            one.addMinutesTo(
                    minutes.computeIfAbsent(
                            one.name.site(), site -> new ArrayList<>(HttpActivity.IDLE_HOUR)),
                    nowMs);
            if (!query.function().isEmpty()) {
                totals.put(one.source, one.totalAt(clockNs.getAsLong()));
            }
        }
        return new HttpActivity(routes, minutes, totals, Set.of(id), Map.of(), Map.of());
    }

    /** Returns the latest requests of the last hour, newest first. */
    public List<ServedRequest> requests(final HttpQuery query) {
        final long nowNs = clockNs.getAsLong();
        return all().filter(one -> one.name.tenant().equals(query.tenant()))
                .flatMap(one -> one.requests(nowNs).stream())
                .filter(request -> query.covers(request.name()) && request.ageNs() < HOUR_NS)
                .sorted(Comparator.comparingLong(ServedRequest::ageNs))
                .limit(MAX_LISTED)
                .toList();
    }

    /** Adds metrics that name tenants, which only operators may see. */
    public synchronized void collect(final Samples samples) {
        advance();
        all().forEach(one -> one.collect(samples));
    }
}
