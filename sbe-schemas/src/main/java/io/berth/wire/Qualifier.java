package io.berth.wire;

import java.util.regex.Pattern;

/**
 * The part of a function's name after the colon: {@code $LATEST}, a version or an alias.
 *
 * @param provisioned its provisioned concurrency; for a version, excluding that of aliases.
 * @param changedAtNs when it was deployed or set, in Unix time; 0 if unknown.
 * @param madeAtRevision the function's revision just before the alias was created, which
 *     distinguishes it from earlier aliases of the same name; 0 for a version.
 * @param hasFormer whether it can be rolled back.
 */
public record Qualifier(
        String name,
        Route route,
        int provisioned,
        long changedAtNs,
        long madeAtRevision,
        boolean hasFormer) {
    /** The qualifier of the function's latest deployment. */
    public static final String LATEST = "$LATEST";

    /** The maximum number of published versions of one function. */
    public static final int MAX_VERSIONS = 256;

    /** The maximum number of aliases of one function. */
    public static final int MAX_ALIASES = 64;

    /** The feature level from which each cluster epoch has its own version numbers. */
    public static final int EPOCH_LEVEL = 6;

    private static final int VERSIONS_PER_EPOCH = 1_000_000;

    private static final Pattern ALIAS = Pattern.compile("(?![0-9]+$)[A-Za-z0-9_-]{1,128}");
    private static final Pattern SUFFIX = Pattern.compile(":[$A-Za-z0-9_-]{1,128}\\z");

    /** Whether the name is 1 to 128 letters, digits, '-' and '_', and not a number. */
    public static boolean isAlias(final String name) {
        return name != null && ALIAS.matcher(name).matches();
    }

    public boolean isAlias() {
        return isAlias(name);
    }

    /**
     * Returns the number above which versions of functions and layers count in a cluster epoch. A
     * restore forgets the last numbers, and none may name other code than before.
     */
    public static int versionFloor(final int cellEpoch) {
        return Math.max(0, cellEpoch - 1) * VERSIONS_PER_EPOCH;
    }

    /** Returns the version number as text, or {@code $LATEST} for 0. */
    public static String nameOf(final int version) {
        return version == 0 ? LATEST : Integer.toString(version);
    }

    /** Whether this could be a function's name, with or without a qualifier. */
    public static boolean isPossibleFunction(final String name) {
        return NameText.isPossible(name)
                || name != null && NameText.isPossible(SUFFIX.matcher(name).replaceFirst(""));
    }

    /** Returns the version number in a name of the form {@code NAME:VERSION}, or 0 if none. */
    public static int versionIn(final String name) {
        final int colon = name.lastIndexOf(':');
        final String number = name.substring(colon + 1);
        return colon > 0 && number.matches("[1-9]\\d{0,8}") ? Integer.parseInt(number) : 0;
    }

    /** Removes the version from a name of the form {@code NAME:VERSION}. */
    public static String withoutVersion(final String name) {
        return versionIn(name) == 0 ? name : name.substring(0, name.lastIndexOf(':'));
    }
}
