package io.berth.wire;

import java.util.regex.Pattern;

/**
 * What may follow the name of a function and a colon: {@code $LATEST}, a version or an alias.
 *
 * @param provisioned sandboxes kept started for it; of a version, without those of aliases.
 * @param changedAtNs when it was deployed or set, since 1970; 0: not known.
 * @param madeAtRevision of its function just before an alias was made, which tells it from earlier
 *     ones of its name; 0 for a version.
 * @param hasFormer whether it can be rolled back.
 */
public record Qualifier(
        String name,
        Route route,
        int provisioned,
        long changedAtNs,
        long madeAtRevision,
        boolean hasFormer) {
    /** The function itself, as it was last deployed. */
    public static final String LATEST = "$LATEST";

    /** Of one function. */
    public static final int MAX_VERSIONS = 256;

    /** Of one function. */
    public static final int MAX_ALIASES = 64;

    private static final Pattern ALIAS = Pattern.compile("(?![0-9]+$)[A-Za-z0-9_-]{1,128}");
    private static final Pattern SUFFIX = Pattern.compile(":[$A-Za-z0-9_-]{1,128}\\z");

    /** Whether it is 1 to 128 letters, digits, '-' and '_', and no number. */
    public static boolean isAlias(final String name) {
        return name != null && ALIAS.matcher(name).matches();
    }

    public boolean isAlias() {
        return isAlias(name);
    }

    /** What a version is called. */
    public static String nameOf(final int version) {
        return version == 0 ? LATEST : Integer.toString(version);
    }

    /** Whether a cell could have a function of this name, or it is one with a qualifier. */
    public static boolean isPossibleFunction(final String name) {
        return NameText.isPossible(name)
                || name != null && NameText.isPossible(SUFFIX.matcher(name).replaceFirst(""));
    }

    /** The published version that a function of this name is, as a worker hears it; 0: none. */
    public static int versionIn(final String name) {
        final int colon = name.lastIndexOf(':');
        final String number = name.substring(colon + 1);
        return colon > 0 && number.matches("[1-9]\\d{0,8}") ? Integer.parseInt(number) : 0;
    }
}
