package io.berth.placement.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.schemas.snapshot.LabelEncoder;
import io.berth.schemas.snapshot.LevelEncoder;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

class RowLayoutTest {
    private static final RowLayout ROW = new RowLayout(null);
    private static final IntColumn[] COLUMNS = {
        ROW.bits(3),
        ROW.index(),
        ROW.int32(),
        ROW.bits(1),
        ROW.index(),
        ROW.index(),
        ROW.int32(),
        ROW.bits(31),
        ROW.index()
    };
    private static final LongColumn WORD = ROW.word();
    private static final LongColumn WIDE = ROW.longBits(47);
    private static final IntColumn DERIVED = derived();

    private static IntColumn derived() {
        ROW.derived();
        return ROW.index();
    }

    private static final IntColumn LATER = later();

    private static IntColumn later() {
        ROW.sinceLevel(2, null);
        return ROW.index();
    }

    private static RecordTable table() {
        final RecordTable table = new RecordTable(ROW);
        table.bound(5_000);
        return table;
    }

    private static int width(final IntColumn column) {
        return Long.bitCount(column.mask());
    }

    private static int most(final IntColumn column) {
        switch (width(column)) {
            case 1:
                return 1;
            case 3:
                return 7;
            case RowLayout.INDEX_BITS:
                return ClusterIds.MAX_INDICES - 1;
            default:
                return Integer.MAX_VALUE;
        }
    }

    private static int least(final IntColumn column) {
        final int width = width(column);
        return width == Integer.SIZE
                ? Integer.MIN_VALUE
                : width == RowLayout.INDEX_BITS ? RecordTable.NONE : 0;
    }

    @Test
    void shouldKeepEachColumnApartFromTheOthers() {
        final long seed = Long.getLong("berth.seed", new Random().nextLong());
        final Random random = new Random(seed);
        final RecordTable table = table();
        while (!table.isFull()) {
            table.allocate();
        }
        final int[][] expected = new int[5_000][COLUMNS.length];
        for (final int[] row : expected) {
            for (int c = 0; c < COLUMNS.length; c++) {
                row[c] = least(COLUMNS[c]) == RecordTable.NONE ? RecordTable.NONE : 0;
            }
        }
        for (int step = 0; step < 100_000; step++) {
            final int index = random.nextInt(5_000);
            final int c = random.nextInt(COLUMNS.length);
            final int dice = random.nextInt(4);
            final int value =
                    dice == 0
                            ? least(COLUMNS[c])
                            : dice == 1 ? most(COLUMNS[c]) : random.nextInt(2);
            table.set(index, COLUMNS[c], value);
            table.set(index, WORD, ~value);
            table.set(index, WIDE, step + 0x7F00_0000_0000L);
            expected[index][c] = value;
            for (int other = 0; other < COLUMNS.length; other++) {
                assertEquals(
                        expected[index][other],
                        table.get(index, COLUMNS[other]),
                        "-Dberth.seed=" + seed + ", column " + other);
            }
            assertEquals(~value, table.get(index, WORD));
            assertEquals(step + 0x7F00_0000_0000L, table.get(index, WIDE));
            assertTrue(table.isLive(index));
            assertEquals(1, table.generation(index));
        }
    }

    @Test
    void shouldHaveLaterColumnsInTheDigestFromTheirLevelOn() {
        final RecordTable table = table();
        final int record = table.allocate();
        final long before = digest(table);
        table.set(record, LATER, 7);
        assertEquals(before, digest(table));
        table.digestUpTo(2);
        assertNotEquals(before, digest(table));
    }

    /** So a snapshot opens that was written before the column was there. */
    @Test
    void shouldLeaveLaterColumnsOutOfTheDigestWhereNothingIsSet() {
        final RowLayout former = new RowLayout(null);
        final IntColumn[] filling = new IntColumn[12];
        Arrays.setAll(filling, i -> former.index());
        final RecordTable before = new RecordTable(former);
        final RowLayout layout = new RowLayout(null);
        Arrays.setAll(filling, i -> layout.index());
        layout.sinceLevel(2, null);
        final IntColumn inSpareBits = layout.bits(1);
        final LongColumn inAWordOfItsOwn = layout.word();
        final RecordTable after = new RecordTable(layout);
        for (final RecordTable table : new RecordTable[] {before, after}) {
            table.bound(1);
            table.digestUpTo(2);
            table.set(table.allocate(), filling[11], 5);
        }
        final long unset = digest(before);
        assertEquals(unset, digest(after));
        after.set(0, inAWordOfItsOwn, 1);
        final long set = digest(after);
        assertNotEquals(unset, set);
        after.set(0, inSpareBits, 1);
        assertNotEquals(set, digest(after));
    }

    @Test
    void shouldLeaveDerivedColumnsOutOfTheDigest() {
        final RecordTable table = table();
        final int record = table.allocate();
        final long before = digest(table);
        table.set(record, DERIVED, 7);
        assertEquals(before, digest(table));
        table.set(record, COLUMNS[1], 7);
        assertNotEquals(before, digest(table));
    }

    private static long digest(final RecordTable table) {
        final StateDigest digest = new StateDigest();
        table.digest(digest, () -> {});
        return digest.value();
    }

    @Test
    void shouldClearARecordThatIsUsedAgainAndCountItsGeneration() {
        final RecordTable table = table();
        final int first = table.allocate();
        table.set(first, COLUMNS[1], 9);
        table.set(first, WORD, 9);
        table.free(first);
        assertEquals(first, table.allocate());
        assertEquals(RecordTable.NONE, table.get(first, COLUMNS[1]));
        assertEquals(0, table.get(first, WORD));
        assertEquals(2, table.generation(first));
    }

    @Test
    void shouldRefuseAColumnWhoseFieldIsNotThereOrTakenOrTooNarrow() {
        final RowLayout row = new RowLayout(new LevelEncoder());
        assertMistake("no field, or a second column, for level", () -> row.int32("level"));
        assertMistake("too narrow a field for featureLevel", () -> row.word("featureLevel"));
        final RowLayout other = new RowLayout(new LevelEncoder());
        other.int32("featureLevel");
        assertMistake("a second column, for featureLevel", () -> other.int32("featureLevel"));
    }

    @Test
    void shouldRefuseAFieldWithoutAColumn() {
        final RowLayout row = new RowLayout(new LevelEncoder());
        assertMistake("no column for [featureLevel]", () -> new RecordTable(row));
        final RowLayout texts = new RowLayout(new LabelEncoder());
        texts.int32("bit");
        assertMistake("another text than code", () -> texts.text("code"));
    }

    private static void assertMistake(final String what, final Executable declared) {
        final String message = assertThrows(IllegalStateException.class, declared).getMessage();
        assertTrue(message.contains(what), message);
    }

    /** For 100 bytes a sandbox and 512 a histogram with deadlines, counts and slack of chunks. */
    @Test
    void shouldKeepRowsSmall() {
        assertTrue(new SandboxTable().rowBytes() <= 80);
        assertTrue(new HistogramTable().rowBytes() <= 496);
        assertTrue(new FunctionTable().rowBytes() <= 360);
    }
}
