package io.berth.front.logs;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.front.control.Input;
import io.berth.front.http.Caller;
import io.berth.json.Json;
import io.berth.logs.search.LogScan;
import io.berth.logs.search.LogSlice;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;

/** DescribeLogGroups and DescribeLogStreams. Blocking and thread-safe. */
final class ListOperations {
    private static final int MAX_ITEMS = 50;
    private static final int MAX_TOKEN = 1_024;
    private static final String BY_TIME = "LastEventTime";

    private final Function<LogScan, LogSlice> logs;
    private final Function<String, List<String>> functions;

    /** {@code functions} returns the names of a tenant's functions. */
    ListOperations(
            final Function<LogScan, LogSlice> logs,
            final Function<String, List<String>> functions) {
        this.logs = logs;
        this.functions = functions;
    }

    ObjectNode groups(final Caller caller, final Input input) {
        final String prefix =
                Objects.toString(input.text("logGroupNamePrefix", LogGroup.MAX_NAME), "");
        final String part =
                Objects.toString(input.text("logGroupNamePattern", LogGroup.MAX_NAME), "");
        final List<String> names =
                input.list("logGroupIdentifiers", MAX_ITEMS).stream()
                        .map(LogGroup::nameIn)
                        .toList();
        if (!prefix.startsWith(LogGroup.PREFIX) && !LogGroup.PREFIX.startsWith(prefix)) {
            throw LogsErrors.foreignGroup();
        }
        final Stream<LogGroup> groups =
                functions.apply(caller.tenant()).stream()
                        .map(function -> new LogGroup(caller, function))
                        .filter(
                                group ->
                                        group.name().startsWith(prefix)
                                                && group.name().contains(part))
                        .filter(group -> names.isEmpty() || names.contains(group.name()));
        return page(
                input,
                "logGroups",
                groups,
                LogGroup::name,
                Comparator.naturalOrder(),
                group ->
                        Json.object()
                                .put("logGroupName", group.name())
                                .put("metricFilterCount", 0)
                                .put("arn", group.arn() + ":*")
                                .put("logGroupArn", group.arn())
                                .put("logGroupClass", "STANDARD"));
    }

    ObjectNode streams(final Caller caller, final Input input) {
        final LogGroup group = LogGroup.of(caller, input);
        final String prefix =
                Objects.toString(input.text("logStreamNamePrefix", LogGroup.MAX_NAME), "");
        final boolean isByTime = BY_TIME.equals(input.choice("orderBy", "LogStreamName", BY_TIME));
        return page(
                input,
                "logStreams",
                logs.apply(group.scan(List.of(), prefix, LogScan.Lines.NONE)).streams().stream(),
                stream ->
                        (isByTime ? String.format(Locale.ROOT, "%019d", stream.lastMs()) : "")
                                + stream.name(),
                input.isTrue("descending") ? Comparator.reverseOrder() : Comparator.naturalOrder(),
                stream ->
                        Json.object()
                                .put("logStreamName", stream.name())
                                .put("creationTime", stream.firstMs())
                                .put("firstEventTimestamp", stream.firstMs())
                                .put("lastEventTimestamp", stream.lastMs())
                                .put("lastIngestionTime", stream.lastMs())
                                .put("arn", group.arn() + ":log-stream:" + stream.name())
                                .put("storedBytes", 0));
    }

    /** A token is the sort key of the last item, so it stays valid when the list changes. */
    private static <T> ObjectNode page(
            final Input input,
            final String field,
            final Stream<T> all,
            final Function<T, String> key,
            final Comparator<String> order,
            final Function<T, ObjectNode> show) {
        final int limit =
                Objects.requireNonNullElse(input.number("limit", 1, MAX_ITEMS), MAX_ITEMS);
        final String token = input.text("nextToken", MAX_TOKEN);
        final List<T> rest =
                all.filter(item -> token == null || order.compare(key.apply(item), token) > 0)
                        .sorted(Comparator.comparing(key, order))
                        .toList();
        final ObjectNode page = Json.object();
        rest.stream().limit(limit).map(show).forEach(page.putArray(field)::add);
        return rest.size() > limit ? page.put("nextToken", key.apply(rest.get(limit - 1))) : page;
    }
}
