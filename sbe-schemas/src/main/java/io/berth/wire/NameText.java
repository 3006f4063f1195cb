package io.berth.wire;

import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/**
 * Validates the names of tenants and functions. Existing names stay valid, but a new name must be
 * usable in every API and must not look identical to another name.
 */
public final class NameText {
    /** The maximum length of a name in UTF-8. */
    public static final int MAX_BYTES = 64;

    /**
     * The tenant whose document holds the cluster's own settings. No user can create a name with
     * '/'.
     */
    public static final String CLUSTER_TENANT = "/cluster";

    /** Control and format characters, and white space other than the plain space. */
    private static final Pattern INVISIBLE = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Cs}\\p{Z}&&[^ ]]");

    private NameText() {}

    /** Whether the name could exist in a cluster: 1 to 64 bytes without control characters. */
    public static boolean isPossible(final String name) {
        final int length = name == null ? 0 : name.getBytes(StandardCharsets.UTF_8).length;
        return length >= 1
                && length <= MAX_BYTES
                && name.chars().noneMatch(c -> c < ' ' || c == 0x7f);
    }

    /** Returns why this is invalid as a new function's name, or null if it is valid. */
    public static String fault(final String name) {
        if (name == null || name.isEmpty()) {
            return "it is empty";
        }
        if (name.getBytes(StandardCharsets.UTF_8).length > MAX_BYTES) {
            return "it has more than " + MAX_BYTES + " bytes";
        }
        if (name.startsWith(" ") || name.endsWith(" ")) {
            return "it begins or ends with a space";
        }
        return INVISIBLE.matcher(name).find() ? "it has an invisible character" : null;
    }

    /** Returns why this is invalid as a new tenant's name, or null if it is valid. */
    public static String tenantFault(final String name) {
        return name != null && name.indexOf('/') >= 0
                ? "it has a '/', which ends the tenant in tenant/function"
                : fault(name);
    }
}
