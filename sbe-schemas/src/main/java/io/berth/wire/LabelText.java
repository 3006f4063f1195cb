package io.berth.wire;

import java.util.regex.Pattern;

/** Validates the comma-separated labels of a worker or function. An empty text means none. */
public final class LabelText {
    public static final int MAX_LABELS = 16;

    /** The maximum length of a label list, including its commas. */
    public static final int MAX_BYTES = 400;

    /** The description of a valid label list, for error messages. */
    public static final String RULE =
            "at most 16 labels of 1 to 32 characters a-z 0-9 . _ = / -, separated by commas,"
                    + " together at most 400";

    /**
     * The prefix of the labels for versions and architectures. From feature level 3, a function
     * requires them only while some worker has them.
     */
    public static final String PREFERRED = "runtime/";

    private static final Pattern LABEL = Pattern.compile("[a-z0-9._=/-]{1,32}");

    private LabelText() {}

    public static boolean isValid(final String text) {
        if (text.isEmpty()) {
            return true;
        }
        final String[] labels = text.split(",", -1);
        if (text.length() > MAX_BYTES || labels.length > MAX_LABELS) {
            return false;
        }
        for (final String label : labels) {
            if (!LABEL.matcher(label).matches()) {
                return false;
            }
        }
        return true;
    }
}
