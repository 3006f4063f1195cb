package io.berth.ops.output;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Formats items as a text table, with columns sized to fit and numbers right-aligned. */
public final class TextTable<T> {
    private static final String GAP = "  ";

    private final List<T> items;
    private final List<List<String>> columns = new ArrayList<>();

    private TextTable(final List<T> items) {
        this.items = items;
    }

    /** Creates a table with one row per item. Add its columns with {@link #column}. */
    public static <T> TextTable<T> of(final List<T> items) {
        return new TextTable<>(items);
    }

    public TextTable<T> column(final String heading, final Function<T, ?> cell) {
        final Stream<String> cells = items.stream().map(item -> String.valueOf(cell.apply(item)));
        columns.add(aligned(Stream.concat(Stream.of(heading), cells).toList()));
        return this;
    }

    private static List<String> aligned(final List<String> column) {
        final int width = column.stream().mapToInt(String::length).max().orElse(0);
        final boolean isNumeric =
                column.size() > 1
                        && column.stream().skip(1).allMatch(c -> c.matches("[-0-9][0-9.,]*|-"));
        return column.stream()
                .map(
                        cell -> {
                            final String padding = " ".repeat(width - cell.length());
                            return isNumeric ? padding + cell : cell + padding;
                        })
                .toList();
    }

    public void print(final PrintStream out) {
        lines().forEach(out::println);
    }

    public List<String> lines() {
        return IntStream.rangeClosed(0, items.size())
                .mapToObj(row -> columns.stream().map(column -> column.get(row)).toList())
                .map(cells -> String.join(GAP, cells).stripTrailing())
                .toList();
    }
}
