package io.berth.front.logs;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.front.control.Input;
import io.berth.front.http.Caller;
import io.berth.front.http.LambdaError;
import io.berth.json.Json;
import io.berth.logs.search.LogEvent;
import io.berth.logs.search.LogPosition;
import io.berth.logs.search.LogRange;
import io.berth.logs.search.LogScan;
import io.berth.logs.search.LogSlice;
import io.berth.logs.search.LogStream;
import io.berth.logs.search.NewestLines;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;

/** FilterLogEvents and GetLogEvents. Blocking and thread-safe. */
final class EventOperations {
    private static final int MAX_STREAMS = 100;
    private static final int MAX_TOKEN = 1_024;

    /** Far in the future, and short enough for a token. */
    private static final long MAX_TIME_MS = 1L << 56;

    /** After this time, a search returns what it has found, with a token for the rest. */
    private static final long SEARCH_NS = TimeUnit.SECONDS.toNanos(5);

    private final Function<LogScan, LogSlice> logs;
    private final LongSupplier clockNs;

    EventOperations(final Function<LogScan, LogSlice> logs, final LongSupplier clockNs) {
        this.logs = logs;
        this.clockNs = clockNs;
    }

    ObjectNode filter(final Caller caller, final Input input) {
        final LogGroup group = LogGroup.of(caller, input);
        final List<String> streams = input.list("logStreamNames", MAX_STREAMS);
        final String prefix =
                Objects.toString(input.text("logStreamNamePrefix", LogGroup.MAX_NAME), "");
        if (!streams.isEmpty() && !prefix.isEmpty()) {
            throw LambdaError.invalidParameter(
                    "Specify either logStreamNames or logStreamNamePrefix.");
        }
        final FilterPattern pattern =
                FilterPattern.parse(
                        Objects.toString(
                                input.text("filterPattern", FilterPattern.MAX_LENGTH), ""));
        final String token = input.text("nextToken", MAX_TOKEN);
        // A token replaces startTime, which 'serverless logs --tail' moves past lines it has not
        // seen.
        final LogRange range =
                new LogRange(
                        token == null ? timeOf(input, "startTime", 0, 0) : Tokens.parse(token),
                        timeOf(input, "endTime", MAX_TIME_MS, 1));

        final List<LogEvent> found = new ArrayList<>();
        final Optional<LogPosition> rest =
                search(
                        lines -> logs.apply(group.scan(streams, prefix, lines)),
                        range,
                        pattern,
                        limitOf(input),
                        found);

        final ObjectNode json = Json.object();
        final ArrayNode events = json.putArray("events");
        for (final LogEvent event : found) {
            final LogPosition position = event.position();
            events.add(
                    show(event)
                            .put(
                                    "logStreamName",
                                    LogStream.nameOf(position.version(), position.worker()))
                            .put("eventId", Tokens.idOf(position)));
        }
        json.putArray("searchedLogStreams");
        rest.ifPresent(position -> json.put("nextToken", Tokens.FORWARD + Tokens.idOf(position)));
        return json;
    }

    /**
     * Adds one page of matching events to {@code found}, and returns where the next page starts.
     */
    private Optional<LogPosition> search(
            final Function<LogScan.Lines, LogSlice> source,
            final LogRange range,
            final FilterPattern pattern,
            final int limit,
            final List<LogEvent> found) {
        final long deadlineNs = clockNs.getAsLong() + SEARCH_NS;
        final int batch = pattern == FilterPattern.ALL ? limit : NewestLines.MOST_LINES;
        long chars = 0;
        LogRange rest = range;
        while (true) {
            final LogSlice slice =
                    source.apply(new LogScan.Lines(rest, pattern.terms(), batch, false));
            for (final LogEvent event : slice.events()) {
                if (event.marksGap() || pattern.test().test(event.text())) {
                    chars += event.text().length();
                    if (found.size() == limit || chars > NewestLines.MOST_CHARS) {
                        return Optional.of(event.position());
                    }
                    found.add(event);
                }
                if (pattern != FilterPattern.ALL && clockNs.getAsLong() - deadlineNs > 0) {
                    return Optional.of(event.position().next());
                }
            }
            if (!slice.cut()) {
                return Optional.empty();
            }
            rest = rest.from(slice.covered().until());
            if (pattern == FilterPattern.ALL
                    || found.size() == limit
                    || clockNs.getAsLong() - deadlineNs > 0) {
                return Optional.of(rest.from());
            }
        }
    }

    ObjectNode get(final Caller caller, final Input input) {
        final LogGroup group = LogGroup.of(caller, input);
        final String stream =
                input.require("logStreamName").text("logStreamName", LogGroup.MAX_NAME);
        final String token = input.text("nextToken", MAX_TOKEN);
        final boolean isBackward =
                token == null ? !input.isTrue("startFromHead") : token.startsWith(Tokens.BACKWARD);
        LogRange range =
                new LogRange(
                        timeOf(input, "startTime", 0, 0), timeOf(input, "endTime", MAX_TIME_MS, 0));
        if (token != null) {
            range = isBackward ? range.until(Tokens.parse(token)) : range.from(Tokens.parse(token));
        }

        final LogSlice slice =
                logs.apply(
                        group.scan(
                                List.of(stream),
                                "",
                                new LogScan.Lines(range, List.of(), limitOf(input), isBackward)));
        if (slice.streams().isEmpty()) {
            throw LambdaError.notFound(
                    "The specified log stream does not exist. DescribeLogStreams lists the streams.");
        }

        final List<LogEvent> events = slice.events();
        final ObjectNode json = Json.object();
        events.stream().map(EventOperations::show).forEach(json.putArray("events")::add);
        // At either end of the stream, clients expect the token that they have sent.
        final LogPosition start = isBackward && token != null ? range.until() : range.from();
        final LogPosition first = events.isEmpty() ? start : events.get(0).position();
        final LogPosition end =
                events.isEmpty() ? start : events.get(events.size() - 1).position().next();
        return json.put("nextForwardToken", Tokens.FORWARD + Tokens.idOf(end))
                .put("nextBackwardToken", Tokens.BACKWARD + Tokens.idOf(first));
    }

    private static ObjectNode show(final LogEvent event) {
        return Json.object()
                .put("timestamp", event.position().timeMs())
                .put("message", event.text() + '\n')
                .put("ingestionTime", event.position().timeMs());
    }

    private static int limitOf(final Input input) {
        return Objects.requireNonNullElse(
                input.number("limit", 1, NewestLines.MOST_LINES), NewestLines.MOST_LINES);
    }

    /** Returns the start of the field's millisecond, moved by {@code offsetMs}. */
    private static LogPosition timeOf(
            final Input input, final String field, final long absentMs, final int offsetMs) {
        final JsonNode value = input.json().path(field);
        if (input.has(field) && !(value.isNumber() && value.asDouble() >= 0)) {
            throw LambdaError.invalidParameter(
                    field + " must be a number of milliseconds since 1970.");
        }
        return LogPosition.startOf(
                (input.has(field) ? (long) Math.min(value.asDouble(), MAX_TIME_MS) : absentMs)
                        + offsetMs);
    }
}
