package io.berth.wire;

import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/**
 * Names of tenants and functions. A cell keeps every name that it has; new ones must be such that
 * every way of calling can say them, and that no two look the same.
 */
public final class NameText {
    /** Most bytes of a name in UTF-8. */
    public static final int MAX_BYTES = 64;

    /** Control and format characters, and white space other than the plain blank. */
    private static final Pattern INVISIBLE = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Cs}\\p{Z}&&[^ ]]");

    private NameText() {}

    /**
     * @return whether a cell could have it: 1 to 64 bytes without control characters.
     */
    public static boolean isPossible(final String name) {
        final int length = name == null ? 0 : name.getBytes(StandardCharsets.UTF_8).length;
        return length >= 1
                && length <= MAX_BYTES
                && name.chars().noneMatch(c -> c < ' ' || c == 0x7f);
    }

    /**
     * @return what speaks against it as a new name of a function, null: nothing.
     */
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

    /**
     * @return what speaks against it as a new name of a tenant, null: nothing.
     */
    public static String tenantFault(final String name) {
        return name != null && name.indexOf('/') >= 0
                ? "it has a '/', which ends the tenant in tenant/function"
                : fault(name);
    }
}
