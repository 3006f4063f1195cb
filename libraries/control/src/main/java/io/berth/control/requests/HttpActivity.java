package io.berth.control.requests;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import io.berth.control.activity.Activity;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The response to an {@link HttpQuery}. Front ends keep these figures in memory, so one that ends
 * takes its share with it.
 *
 * @param routes the routes and versions that had a request in the last hour.
 * @param minutes for each site, the sum of each of the last 60 minutes, the current one last.
 *     Function URLs are under the empty name.
 * @param totals running totals by an ID of their source. It is empty unless the query named the
 *     function.
 * @param frontEnds an ID for each process that has contributed.
 * @param unanswered the reason for each front end that is running but has not contributed.
 * @param absent the reason for each expected front end that could not be asked.
 * @param served the requests that front ends have sent to attached servers themselves, in parts
 *     that add up. Older front ends and nodes omit it.
 */
public record HttpActivity(
        List<RouteActivity> routes,
        Map<String, List<HttpStats>> minutes,
        Map<String, Total> totals,
        Set<String> frontEnds,
        Map<String, String> unanswered,
        Map<String, String> absent,
        @JsonSetter(nulls = Nulls.AS_EMPTY) List<Activity> served) {
    public static final List<HttpStats> IDLE_HOUR =
            Collections.nCopies(Activity.MINUTES, HttpStats.ZERO);

    /** What one source has counted for a version since it began, {@code ageNs} ago. */
    public record Total(int version, long ageNs, HttpStats stats) {}

    /** Creates a response without requests to attached servers. */
    public HttpActivity(
            final List<RouteActivity> routes,
            final Map<String, List<HttpStats>> minutes,
            final Map<String, Total> totals,
            final Set<String> frontEnds,
            final Map<String, String> unanswered,
            final Map<String, String> absent) {
        this(routes, minutes, totals, frontEnds, unanswered, absent, List.of());
    }

    /** Adds two lists of minutes. */
    public static List<HttpStats> plus(final List<HttpStats> some, final List<HttpStats> more) {
        final List<HttpStats> sum = new ArrayList<>(some);
        for (int i = 0; i < Math.min(sum.size(), more.size()); i++) {
            sum.set(i, sum.get(i).plus(more.get(i)));
        }
        return sum;
    }

    /** Adds up the responses of several front ends. */
    public static HttpActivity sum(
            final List<HttpActivity> parts,
            final Map<String, String> unanswered,
            final Map<String, String> absent) {
        final Map<List<Object>, RouteActivity> routes = new LinkedHashMap<>();
        final Map<String, List<HttpStats>> minutes = new HashMap<>();
        final Map<String, Total> totals = new HashMap<>();
        final Set<String> frontEnds = new HashSet<>();
        final Activity.Sum served = new Activity.Sum();
        for (final HttpActivity part : parts) {
            part.served.forEach(served::add);
            for (final RouteActivity one : part.routes) {
                routes.merge(List.of(one.name(), one.version()), one, RouteActivity::plus);
            }
            part.minutes.forEach((site, hour) -> minutes.merge(site, hour, HttpActivity::plus));
            totals.putAll(part.totals);
            frontEnds.addAll(part.frontEnds);
        }
        return new HttpActivity(
                        List.copyOf(routes.values()),
                        minutes,
                        totals,
                        frontEnds,
                        unanswered,
                        absent)
                .with(served.result(Map.of()));
    }

    /** Returns a copy with these requests to attached servers. An idle hour is left out. */
    public HttpActivity with(final Activity calls) {
        return new HttpActivity(
                routes,
                minutes,
                totals,
                frontEnds,
                unanswered,
                absent,
                calls.versions().isEmpty() ? List.of() : List.of(calls));
    }
}
