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

    /** Lambda's name for x86-64. */
    public static final String X86 = "x86_64";

    /** Lambda's name for 64-bit Arm. */
    public static final String ARM = "arm64";

    private static final Pattern LABEL = Pattern.compile("[a-z0-9._=/-]{1,32}");

    private LabelText() {}

    /** Returns whether this is the preferred label of an architecture. */
    public static boolean isArchitecture(final String label) {
        return label.equals(PREFERRED + X86) || label.equals(PREFERRED + ARM);
    }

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
