package io.berth.proof.trace;

import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.dataformat.csv.CsvMapper;
import com.fasterxml.jackson.dataformat.csv.CsvParser;
import com.fasterxml.jackson.dataformat.csv.CsvSchema;
import io.berth.config.TextFile;
import io.berth.errors.Errors;
import java.io.BufferedInputStream;
import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.MalformedInputException;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.zip.GZIPInputStream;

/**
 * Reads a trace's CSV file row by row, and finds columns by case-insensitive name. Accepts commas,
 * semicolons or tabs, quoted cells, and UTF-8 or UTF-16. Errors name the file, row (from 1) and
 * column.
 */
final class CsvTable implements Closeable {
    private static final int GZIP_MAGIC = 0x1f8b;

    private static final char[] SEPARATORS = {',', ';', '\t'};

    /** A line before the header row that tells spreadsheets the separator. */
    private static final Pattern SEPARATOR_LINE =
            Pattern.compile("(?i)\"?sep=([^\"])\"?(?:\\1| )*+");

    /** How many of the existing columns the error for a missing column lists. */
    private static final int LISTED_COLUMNS = 8;

    /** The most characters in a row. A row with a whole day's minutes has about 10,000. */
    private static final int MAX_ROW_LENGTH = 1 << 18;

    /** The most rows in a file. A day of the public trace has about 50,000. */
    private static final int MAX_ROWS = 1 << 18;

    private final String file;
    private final BufferedReader reader;
    private final Map<String, Integer> columns = new LinkedHashMap<>();
    private final char separator;
    private final ObjectReader parser;

    /** The header row's cells, without trailing empty cells. */
    private final String[] heading;

    private final StringBuilder line = new StringBuilder();
    private String[] cells = {};
    private int row;

    /** Takes ownership of the stream, which may be gzipped. {@code file} names it in errors. */
    CsvTable(final String file, final InputStream stream) {
        this.file = file;
        try {
            reader = new BufferedReader(TextFile.reader(unzipped(stream)));
            final String top = nextLine();
            final Matcher declared = SEPARATOR_LINE.matcher(top == null ? "" : top);
            final String first = declared.matches() ? nextLine() : top;
            if (first == null || first.isBlank()) {
                throw new TraceException(file + ": row 1: column 1: no heading, the file is empty");
            }
            separator = declared.matches() ? declared.group(1).charAt(0) : separatorOf(first);
            parser =
                    new CsvMapper()
                            .readerFor(String[].class)
                            .with(CsvSchema.emptySchema().withColumnSeparator(separator))
                            .with(CsvParser.Feature.TRIM_SPACES);
            cells = parser.readValue(first);
            int last = cells.length;
            while (last > 0 && isEmpty(last - 1)) {
                last--;
            }
            heading = Arrays.copyOf(cells, last);
            for (int i = 0; i < heading.length; i++) {
                final String name = heading[i].trim();
                if (!name.isEmpty() && columns.put(fold(name), i) != null) {
                    throw new TraceException(file + ": row 1: column " + name + " appears twice");
                }
            }
        } catch (final IOException ex) {
            throw unreadable(ex);
        }
    }

    /** Returns the separator that occurs most often in the header row. */
    private static char separatorOf(final String heading) {
        char most = SEPARATORS[0];
        long count = 0;
        for (final char candidate : SEPARATORS) {
            final long found = heading.chars().filter(c -> c == candidate).count();
            if (found > count) {
                most = candidate;
                count = found;
            }
        }
        return most;
    }

    private static String fold(final String column) {
        return column.toLowerCase(Locale.ROOT);
    }

    /** The next line that is not blank, null at the end of the file. */
    private String nextLine() throws IOException {
        for (String text = readLine(); text != null; text = readLine()) {
            if (!text.isBlank()) {
                return text;
            }
        }
        return null;
    }

    /** Returns the next line, or null at the end of the file. Limits its length to bound memory. */
    private String readLine() throws IOException {
        row++;
        line.setLength(0);
        int c = reader.read();
        if (c < 0) {
            return null;
        }
        if (row > MAX_ROWS) {
            throw new TraceException(file + ": more than " + MAX_ROWS + " rows");
        }
        while (c >= 0 && c != '\n' && c != '\r') {
            if (line.length() == MAX_ROW_LENGTH) {
                throw new IOException("a row of more than " + MAX_ROW_LENGTH + " characters");
            }
            if (c == 0) {
                throw new MalformedInputException(1);
            }
            line.append((char) c);
            c = reader.read();
        }

        reader.mark(1);
        if (c == '\r' && reader.read() != '\n') {
            reader.reset();
        }
        return line.toString();
    }

    private static InputStream unzipped(final InputStream stream) throws IOException {
        final BufferedInputStream buffered = new BufferedInputStream(stream);
        buffered.mark(2);
        final int magic = buffered.read() << 8 | buffered.read();
        buffered.reset();
        return magic == GZIP_MAGIC ? new GZIPInputStream(buffered) : buffered;
    }

    boolean hasColumn(final String name) {
        return columns.containsKey(fold(name));
    }

    /** Moves to the next non-empty row, or returns false at the end of the file. */
    boolean nextRow() {
        try {
            for (String text = nextLine(); text != null; text = nextLine()) {
                cells = parser.readValue(text);
                if (!isEmpty(0)) {
                    checkLength();
                    return true;
                }
            }
            return false;
        } catch (final IOException ex) {
            throw unreadable(ex);
        }
    }

    /** Returns whether all cells from this index on are blank, as spreadsheets often add them. */
    private boolean isEmpty(final int from) {
        for (int i = from; i < cells.length; i++) {
            if (!cells[i].isBlank()) {
                return false;
            }
        }
        return true;
    }

    private void checkLength() {
        final int wanted = heading.length;
        if (cells.length < wanted || !isEmpty(wanted)) {
            // The first column that has no cell, or the first cell that has no column.
            final String column =
                    cells.length < wanted ? name(cells.length) : String.valueOf(wanted + 1);
            throw error(
                    column,
                    cells.length
                            + " cells under "
                            + wanted
                            + " columns; make the first row the only heading");
        }
    }

    private String name(final int index) {
        final String name = heading[index].trim();
        return name.isEmpty() ? String.valueOf(index + 1) : name;
    }

    private TraceException unreadable(final IOException cause) {
        if (cause instanceof CharacterCodingException) {
            // The reader decodes ahead, so the row is unknown.
            return new TraceException(file + " is not text in UTF-8: save it as UTF-8", cause);
        }
        return new TraceException(
                String.format(
                        "%s: row %s: column 1: cannot be read: %s",
                        file, Math.max(1, row), Errors.reason(cause)),
                cause);
    }

    /** Returns the index of a required column. */
    int column(final String column) {
        final Integer index = columns.get(fold(column));
        if (index == null) {
            throw new TraceException(
                    file
                            + ": row 1: column "
                            + column
                            + " is missing; the heading has "
                            + columns.values().stream()
                                    .limit(LISTED_COLUMNS)
                                    .map(this::name)
                                    .collect(Collectors.joining(", "))
                            + (columns.size() > LISTED_COLUMNS ? ", …" : ""));
        }
        return index;
    }

    /** Returns all column names in lower case. */
    Set<String> columns() {
        return columns.keySet();
    }

    /** Returns the current row's text in a column, which must not be empty. */
    String text(final String column) {
        final String text = cells[column(column)].trim();
        if (text.isEmpty()) {
            throw error(column, "is empty; fill it or remove the row");
        }
        return text;
    }

    /** Returns the current row's non-negative number in a column. */
    double number(final String column) {
        final String text = text(column);
        final double value;
        try {
            // If the separator is not a comma, a comma is a decimal point.
            value = Double.parseDouble(separator == ',' ? text : text.replace(',', '.'));
        } catch (final NumberFormatException ex) {
            throw error(
                    column, "'" + text + "' is not a number; omit units and thousands separators");
        }
        if (!(value >= 0 && value < 1e15)) {
            throw error(column, "'" + text + "' is below 0 or too large");
        }
        return value;
    }

    /** Returns the current row's non-negative integer in the column with this index. */
    int count(final int column) {
        final String text = cells[column].trim();
        // Some programs write every number as a decimal, such as 3.0 for 3.
        final boolean isDecimal = text.endsWith(".0") || text.endsWith(",0");
        try {
            final int value =
                    Integer.parseInt(isDecimal ? text.substring(0, text.length() - 2) : text);
            if (value < 0) {
                throw error(name(column), "'" + text + "' is below 0");
            }
            return value;
        } catch (final NumberFormatException ex) {
            throw error(
                    name(column),
                    text.isEmpty()
                            ? "is empty; fill it or remove the row"
                            : "'" + text + "' is not a whole number");
        }
    }

    TraceException error(final String column, final String what) {
        return new TraceException(file + ": row " + row + ": column " + column + ": " + what);
    }

    @Override
    public void close() {
        try {
            reader.close();
        } catch (final IOException ex) {
            throw new TraceException(file + ": " + ex.getMessage(), ex);
        }
    }
}
