package io.berth.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.Map;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TraceHeaderTest {
    private static final String NEW =
            "Root=1-[0-9a-f]{8}-[0-9a-f]{24};Parent=[0-9a-f]{16};Sampled=0";
    private static final String FIRST = ";Lineage=1:[0-9a-f]{8}:0";

    /** Returns how often the function had run whose call is stopped, or 0 if none is stopped. */
    private static int runsUntilStopped(final IntFunction<String> chain, final int length) {
        final Map<String, Integer> runs = new HashMap<>(Map.of(chain.apply(0), 1));
        String text = TraceHeader.start(chain.apply(0) + ":7");
        for (int i = 1; i < length; i++) {
            final TraceHeader next = TraceHeader.parse(text).enter(chain.apply(i));
            if (next.isLoop()) {
                return runs.get(chain.apply(i));
            }
            runs.merge(chain.apply(i), 1, Integer::sum);
            text = next.toString();
        }
        return 0;
    }

    @Test
    void shouldStartEachTraceWithTheTimeAndANewId() {
        final long beforeS = System.currentTimeMillis() / 1_000;
        final String text = TraceHeader.start("f");
        final long atS = Long.parseLong(text.split("-")[1], 16);

        assertTrue(text.matches(NEW + FIRST), text);
        assertTrue(beforeS <= atS && atS <= System.currentTimeMillis() / 1_000, text);
        assertNotEquals(text.split(";")[0], TraceHeader.start("f").split(";")[0]);
    }

    @Test
    void shouldKeepTheCallersFields() {
        final String text =
                TraceHeader.parse("Self=x; Sampled=1;Parent=p;Root=r;").enter("f").toString();
        assertTrue(text.matches("Root=r;Parent=p;Sampled=1;Self=x" + FIRST), text);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {";", "a=\u00fc;b=\r\nc", "Lineage=a87bd80c:1|68fd508a:5", "Lineage=1:0:99"})
    void shouldReplaceWhatItCannotUse(final String given) {
        final String text = TraceHeader.parse(given).enter("f").toString();
        assertTrue(text.matches(NEW + FIRST), text);
    }

    @Test
    void shouldStayWithinItsLengthAndTheRangesThatTracingLibrariesAccept() {
        final String given = "a=b;".repeat(200) + "Lineage=99999:00000000:999";
        final String text = TraceHeader.parse(given).enter("f").toString();
        assertTrue(text.length() <= TraceHeader.MAX_LENGTH, text);
        assertTrue(text.endsWith(";Lineage=32767:00000001:255"), text);
    }

    @ParameterizedTest(name = "{0} other functions, then a loop of {1}")
    @CsvSource({"0,1,16", "0,2,16", "0,3,17", "0,10,18", "0,200,19", "1,1,16", "5,1,18", "5,3,18"})
    void shouldStopEveryLoopAfterAboutSixteenRuns(
            final int before, final int loop, final int most) {
        final int runs =
                runsUntilStopped(i -> i < before ? "first" + i : "f" + (i - before) % loop, 5_000);
        assertTrue(runs >= TraceHeader.MAX_RUNS && runs <= most, runs + " runs");
    }

    @Test
    void shouldNotStopAChainInWhichNoFunctionRunsMoreThanSixteenTimes() {
        assertEquals(0, runsUntilStopped(i -> "f" + i, 2_000));
        assertEquals(0, runsUntilStopped(i -> "f" + i / 16, 2_000));
        assertEquals(0, runsUntilStopped(i -> "f" + i % 5, 5 * 16));
    }
}
