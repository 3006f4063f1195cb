package io.berth.ops.top;

import io.berth.concurrent.BackgroundThread;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Shows a full-screen view and restores the terminal on close. Without {@code stty}, it assumes 24
 * rows of 80 columns, and key presses need Enter.
 */
public final class Terminal implements AutoCloseable {
    /** Switches to the alternate screen, hides the cursor and disables line wrapping. */
    private static final String ENTER = "\033[?1049h\033[?25l\033[?7l";

    private static final String LEAVE = "\033[?7h\033[?25h\033[?1049l";
    private static final String HOME = "\033[H";
    private static final String CLEAR_LINE = "\033[2K";
    private static final String BOLD = "\033[1m";
    private static final String RED = "\033[1;31m";
    private static final String PLAIN = "\033[m";
    private static final Pattern SIZE = Pattern.compile("([1-9]\\d{0,3}) ([1-9]\\d{0,3})");

    private final PrintStream out;
    private final String settings = stty("-g");
    private final String alarm =
            System.getenv().getOrDefault("NO_COLOR", "").isEmpty() ? RED : BOLD;
    private volatile boolean isQuit;
    private boolean isClosed;

    public Terminal(final PrintStream out) {
        this.out = out;
        // Disable Ctrl-Z, because a suspended JVM cannot restore the screen.
        stty("-icanon", "-echo", "min", "1", "susp", "undef");
        out.print(ENTER);
        new BackgroundThread("berth-keys", 0, this::readKeys).start();
    }

    private void readKeys() {
        try {
            int key = System.in.read();
            while (key >= 0 && Character.toLowerCase(key) != 'q') {
                key = System.in.read();
            }
        } catch (final IOException ignored) {
            // The terminal was closed, so quit.
        }
        isQuit = true;
    }

    /** Returns whether the user pressed q or the input was closed. */
    public boolean isQuit() {
        return isQuit;
    }

    /** Draws the screen at the terminal's current size. */
    public synchronized void show(final TopScreen screen) {
        if (isClosed) {
            return;
        }
        final Matcher size = SIZE.matcher(stty("size"));
        final int rows = size.matches() ? Integer.parseInt(size.group(1)) : 24;
        final int columns = size.matches() ? Integer.parseInt(size.group(2)) : 80;
        final List<String> lines = screen.lines(rows - 1, columns);
        final StringBuilder frame = new StringBuilder(HOME);
        for (int row = 0; row < rows - 1; row++) {
            frame.append(CLEAR_LINE);
            if (row < lines.size()) {
                final boolean isHeading = row == 0 || lines.get(row - 1).isEmpty();
                frame.append(
                        lines.get(row).startsWith(TopScreen.WRONG) ? alarm : isHeading ? BOLD : "");
                lines.get(row).codePoints().limit(columns).forEach(frame::appendCodePoint);
            }
            frame.append(PLAIN).append('\n');
        }
        out.print(frame.append(CLEAR_LINE).append("q quits"));
        out.flush();
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        out.print(LEAVE);
        out.flush();
        stty(settings);
    }

    private static String stty(final String... arguments) {
        final ProcessBuilder stty =
                new ProcessBuilder("stty")
                        .redirectInput(ProcessBuilder.Redirect.INHERIT)
                        .redirectError(ProcessBuilder.Redirect.DISCARD);
        stty.command().addAll(List.of(arguments));
        try (InputStream said = stty.start().getInputStream()) {
            return new String(said.readAllBytes(), StandardCharsets.US_ASCII).strip();
        } catch (final IOException missing) {
            return "";
        }
    }
}
