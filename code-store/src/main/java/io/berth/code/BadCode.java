package io.berth.code;

/** Code, handler or environment that no function can have. Its one line says what is right. */
public class BadCode extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    /** It is beyond a limit of {@link Archive}. */
    public static final class TooLarge extends BadCode {
        private static final long serialVersionUID = 1L;

        TooLarge(final String limit) {
            super(
                    "the code of a function has at most "
                            + limit
                            + ": leave out what it does not need");
        }
    }

    /** Names in the line are the user's, and reach terminals. */
    public BadCode(final String line) {
        super(line.replaceAll("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]", "?"));
    }
}
