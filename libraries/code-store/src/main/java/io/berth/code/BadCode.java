package io.berth.code;

/** A function's code, handler or environment is invalid. The one-line message gives the remedy. */
public class BadCode extends IllegalArgumentException {

    /** The code exceeds a limit of its size. */
    public static final class TooLarge extends BadCode {

        public TooLarge(final String limit) {
            super(
                    "the code of a function has at most "
                            + limit
                            + ": remove files that it does not need");
        }
    }

    /** Replaces control characters, because the message quotes user input and reaches terminals. */
    public BadCode(final String line) {
        super(line.replaceAll("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]", "?"));
    }
}
