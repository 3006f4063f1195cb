package io.berth.code;

import io.berth.wire.LabelText;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The labels by which workers say what they can run. */
public final class RuntimeLabels {
    /**
     * Every worker with sandboxes has it, because functions that were deployed up to release 0.5
     * may require it.
     */
    public static final String LEVEL = "runtime.level=3";

    /** Lambda's name for x86-64. */
    public static final String X86 = LabelText.X86;

    /** Lambda's name for 64-bit Arm. */
    public static final String ARM = LabelText.ARM;

    private static final String IMAGES = "runtime.image=";
    private static final Pattern RUNTIME =
            Pattern.compile("runtime=(python|node|java|provided|ruby|image)");

    /**
     * No worker has this label. It keeps calls from a function whose first image has not been
     * imported.
     */
    public static final String NO_IMAGE = IMAGES + "pending";

    private RuntimeLabels() {}

    /** Returns the label of {@link #X86} or {@link #ARM}. */
    public static String ofArchitecture(final String architecture) {
        return LabelText.PREFERRED + architecture;
    }

    /**
     * Returns the label of workers that run images of an architecture. Unlike {@link
     * #ofArchitecture}, placement never does without it.
     */
    public static String ofImages(final String architecture) {
        return IMAGES + architecture;
    }

    /** Returns whether Berth sets this label, as opposed to the operator. */
    public static boolean isAutomatic(final String label) {
        return label.equals(LEVEL)
                || label.startsWith(IMAGES)
                || label.startsWith(LabelText.PREFERRED)
                || RUNTIME.matcher(label).matches();
    }

    /** Returns the labels in a list with commas. */
    public static Stream<String> split(final String labels) {
        return Stream.of(labels.split(",")).filter(label -> !label.isEmpty());
    }
}
