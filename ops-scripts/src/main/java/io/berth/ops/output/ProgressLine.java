package io.berth.ops.output;

import java.io.PrintStream;

/**
 * Shows progress: as one line rewritten in place on a terminal, otherwise as a new line every few
 * seconds. Thread safe.
 */
public final class ProgressLine {
    private static final String CLEAR_LINE = "\r\033[K";
    private static final long TERMINAL_INTERVAL_NS = 200_000_000L;
    private static final long PLAIN_INTERVAL_NS = 5_000_000_000L;

    private final PrintStream out;
    private final boolean inPlace;
    private final long intervalNs;
    private boolean started;
    private boolean open;
    private long lastNs;

    /** Set {@code inPlace} if {@code out} is a terminal on which a line can be rewritten. */
    public ProgressLine(final PrintStream out, final boolean inPlace) {
        this.out = out;
        this.inPlace = inPlace;
        intervalNs = inPlace ? TERMINAL_INTERVAL_NS : PLAIN_INTERVAL_NS;
    }

    /** Returns whether standard output is a terminal that supports control sequences. */
    public static boolean isTerminal() {
        final String term = System.getenv("TERM");
        return System.console() != null
                && term != null
                && !"dumb".equals(term)
                && isConsoleTerminal();
    }

    /** Calls Console.isTerminal if it exists: from JDK 22, a Console may not be a terminal. */
    private static boolean isConsoleTerminal() {
        try {
            return (boolean) java.io.Console.class.getMethod("isTerminal").invoke(System.console());
        } catch (final NoSuchMethodException ex) {
            return true;
        } catch (final ReflectiveOperationException ex) {
            return false;
        }
    }

    /** Returns whether an update would be shown now. Check it before building expensive text. */
    public synchronized boolean isDue(final long nowNs) {
        return !started || nowNs - lastNs >= intervalNs;
    }

    /** Shows the text, unless the previous update was too recent. */
    public void update(final String text) {
        update(System.nanoTime(), text);
    }

    public synchronized void update(final long nowNs, final String text) {
        if (isDue(nowNs)) {
            started = true;
            lastNs = nowNs;
            if (inPlace) {
                out.print(CLEAR_LINE + text);
                open = true;
            } else {
                out.println(text);
            }
            out.flush();
        }
    }

    /** Prints a permanent line above the progress line. */
    public synchronized void event(final String text) {
        clear();
        out.println(text);
        out.flush();
    }

    /** Erases the progress line. */
    public synchronized void clear() {
        if (open) {
            out.print(CLEAR_LINE);
            out.flush();
            open = false;
        }
    }
}
