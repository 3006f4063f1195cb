package io.berth.front.control;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.front.http.Request;
import io.berth.front.http.Response;
import io.berth.json.Json;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Paginates lists by {@code Marker} and {@code MaxItems}. A marker is an item's sort key, so it
 * stays valid when the list changes.
 */
public final class Pages {
    private static final int MOST = 50;

    private Pages() {}

    /** Returns the requested page. {@code show} returns null for an item deleted meanwhile. */
    public static <T> Response of(
            final Request request,
            final String field,
            final Stream<T> all,
            final Function<T, String> key,
            final Function<T, ObjectNode> show) {
        final String marker = marker(request);
        final int most = limit(request);
        final List<T> rest =
                all.filter(one -> key.apply(one).compareTo(marker) > 0)
                        .sorted(Comparator.comparing(key))
                        .toList();
        final ObjectNode page = Json.object();
        rest.stream()
                .limit(most)
                .map(show)
                .filter(Objects::nonNull)
                .forEach(page.putArray(field)::add);
        return Response.json(
                200,
                rest.size() > most ? page.put("NextMarker", key.apply(rest.get(most - 1))) : page);
    }

    /** Returns the key after which the page begins; it is empty for the first page. */
    static String marker(final Request request) {
        return Objects.toString(request.query("Marker"), "");
    }

    /** Returns the maximum number of items on the page. */
    static int limit(final Request request) {
        final String asked = Input.matching(request.query("MaxItems"), "MaxItems", "[0-9]{1,9}");
        return asked == null
                ? MOST
                : Math.min(MOST, Input.within(Integer.parseInt(asked), "MaxItems", 1, 10_000));
    }

    /** Returns a sort key that orders {@code NAME:2} before {@code NAME:10}. */
    static String keyOf(final String name) {
        final String[] parts = (name + ":").split(":", -1);
        return parts[0] + ':' + "0".repeat(Math.max(0, 10 - parts[1].length())) + parts[1];
    }
}
