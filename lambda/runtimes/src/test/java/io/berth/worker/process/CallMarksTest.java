package io.berth.worker.process;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class CallMarksTest {
    private static final String START = "\0\036";

    private final StringBuilder seen = new StringBuilder();
    private final CallMarks marks =
            new CallMarks(text -> seen.append(new String(text, ISO_8859_1)));

    private static String mark(final long key, final String result) {
        return START + key + " " + result.length() + "\n" + result;
    }

    private void add(final String text, final boolean isCut) {
        marks.add(text.getBytes(ISO_8859_1), isCut);
    }

    @Test
    void shouldHoldTheOutputBehindAMarkUntilItsCallIsTheCurrentOne() {
        add("first" + mark(marks.keyOf(1), "") + "second", false);
        assertEquals("first", seen.toString());
        assertTrue(marks.isAtMark());
        assertNull(marks.takeResult());
        marks.pass(1);
        assertEquals("firstsecond", seen.toString());
        assertFalse(marks.isAtMark());
    }

    @Test
    void shouldKeepTheResultInTheMarkOfACallThatWasLeftOut() {
        final long key = marks.keyOf(1);
        marks.pass(1);
        add(mark(key, "42") + "later", false);
        assertEquals("42", new String(marks.takeResult(), ISO_8859_1));
        marks.pass(0);
        assertEquals("later", seen.toString());
    }

    @Test
    void shouldTreatForgedAndUnfinishedMarksAsText() {
        final long key = marks.keyOf(1);
        final String text =
                mark(1, "x") + mark(key + 1, "") + mark(key - 1, "") + START + key + " 12345\n\0";
        add(text, false);
        assertEquals(text, seen.toString());
        assertFalse(marks.isAtMark());
    }

    static LongStream seeds() {
        return LongStream.range(0, 50);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldFindEachMarkAndLoseNoOutputWhereverTheReadsAreCut(final long seed) {
        final Random random = new Random(seed);
        final StringBuilder printed = new StringBuilder();
        final StringBuilder expected = new StringBuilder();
        for (long ticket = 1; ticket <= 30; ticket++) {
            final String output = noise(random);
            final String result = noise(random);
            printed.append(output).append(mark(marks.keyOf(ticket), result));
            expected.append(output).append('<').append(result).append('>');
        }
        long ticket = 0;
        int at = 0;
        while (at < printed.length()) {
            final int end = Math.min(printed.length(), at + 1 + random.nextInt(1 << seed % 10));
            add(printed.substring(at, end), end < printed.length());
            at = end;
            while (marks.isAtMark()) {
                final byte[] result = marks.takeResult();
                seen.append('<').append(result == null ? "" : new String(result, ISO_8859_1));
                seen.append('>');
                marks.pass(++ticket);
            }
        }
        assertEquals(expected.toString(), seen.toString());
    }

    private static String noise(final Random random) {
        final String[] parts = {"\0", START, "7", " ", "\n", "é", mark(random.nextInt(30), "x")};
        final StringBuilder text = new StringBuilder();
        random.ints(random.nextInt(8), 0, parts.length).forEach(i -> text.append(parts[i]));
        return text.toString();
    }
}
