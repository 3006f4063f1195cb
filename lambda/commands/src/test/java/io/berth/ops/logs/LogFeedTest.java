package io.berth.ops.logs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.control.ControlException;
import io.berth.control.ControlJson;
import io.berth.logs.LogLine;
import io.berth.logs.search.LogPage;
import io.berth.logs.search.LogQuery;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class LogFeedTest {
    private final List<LogLine> logged = new ArrayList<>();
    private String failing = "";

    private void log(final String function, final String text) {
        logged.add(new LogLine(logged.size() + 1, "w", function, "", "", text));
    }

    private LogPage ask(final LogQuery query) throws IOException {
        if (query.function().equals(failing)) {
            throw new IOException("the node has died");
        }
        if (query.function().equals("deleted")) {
            throw new ControlException(ControlException.NOT_FOUND, "no function");
        }
        return new LogPage(
                query.selection()
                        .filter(
                                logged.stream()
                                        .filter(line -> line.function().equals(query.function()))
                                        .filter(
                                                line ->
                                                        line.timeMs()
                                                                > query.cursor()
                                                                        .getOrDefault("w", 0L))
                                        .toList()),
                false,
                Map.of("w", (long) logged.size()),
                Map.of());
    }

    private LogFeed feed(final int lines, final String level) {
        return new LogFeed(this::ask, new LogQuery("shop", "", "", 0, Map.of(), lines, "", level));
    }

    private static List<String> texts(final LogPage page) {
        return page.lines().stream().map(LogLine::text).toList();
    }

    @Test
    void shouldMergeFunctionsAndNeitherLoseNorRepeatALineWhenANodeFailsMidway() throws IOException {
        final LogFeed feed = feed(2, "");
        log("a", "1");
        log("b", "2");
        log("a", "3");
        final LogPage first = feed.next(List.of("a", "deleted", "b"), true);
        assertEquals(List.of("2", "3"), texts(first));
        assertTrue(first.cut());

        log("a", "4");
        log("new", "5");
        log("b", "6");
        failing = "b";
        assertThrows(IOException.class, () -> feed.next(List.of("a", "b"), true));
        failing = "";

        assertEquals(List.of("4", "5", "6"), texts(feed.next(List.of("a", "b", "new"), true)));
        assertEquals(List.of(), texts(feed.next(List.of("a", "b", "new"), true)));
        assertThrows(ControlException.class, () -> feed.next(List.of("deleted"), false));
    }

    @Test
    void shouldAskTheNodeForTheSelectedMessages() throws IOException {
        log("a", "[ERROR] failed");
        log("a", "  at line 3");
        log("a", "fine");

        assertEquals(
                List.of("[ERROR] failed", "  at line 3"),
                texts(feed(9, "Warning").next(List.of("a"), false)));
    }

    @Test
    void shouldPassOnTheWorkersThatAreGone() throws IOException {
        final Map<String, Long> gone = Map.of("w", 7L);
        final LogFeed feed =
                new LogFeed(
                        query -> new LogPage(List.of(), false, Map.of(), Map.of(), true, gone),
                        new LogQuery("shop", "", "", 0, Map.of(), 10));

        assertEquals(gone, feed.next(List.of("a", "b"), false).gone());
    }

    @Test
    void shouldReadAPageOfANodeThatNamesNoWorkersThatAreGone() throws IOException {
        final String page = "{\"lines\":[],\"cut\":false,\"cursor\":{},\"unanswered\":{}}";

        assertEquals(Map.of(), ControlJson.read(page.getBytes(UTF_8), LogPage.class).gone());
    }
}
