package io.berth.placement.state;

import java.util.TreeSet;

/**
 * The functions of each tenant in the order in which ListFunctions returns them. The index is
 * derived from {@link FunctionTable}, and no decision depends on it. It leaves out published
 * versions, and names that Lambda's API cannot express.
 */
public final class FunctionOrder {
    /** The row of one function. */
    public record Entry(int tenant, String name, int row) {}

    private final TreeSet<Entry> entries = new TreeSet<>(FunctionOrder::compare);

    /** Adds a function that has been created or loaded. */
    public void add(final int tenant, final String name, final int row) {
        if (isListed(name)) {
            entries.add(new Entry(tenant, name, row));
        }
    }

    /** Removes a function that is being deleted. */
    public void remove(final int tenant, final String name) {
        if (isListed(name)) {
            entries.remove(new Entry(tenant, name, 0));
        }
    }

    /**
     * Returns the tenant's first function at or after this name, or null if there is none. The
     * empty name comes before all others.
     */
    public Entry from(final int tenant, final String name) {
        final Entry found = entries.ceiling(new Entry(tenant, name, 0));
        return found == null || found.tenant != tenant ? null : found;
    }

    /** Returns the next function of the same tenant, or null if there is none. */
    public Entry after(final Entry entry) {
        final Entry found = entries.higher(entry);
        return found == null || found.tenant != entry.tenant ? null : found;
    }

    private static boolean isListed(final String name) {
        for (int i = 0; i < name.length(); i++) {
            final char c = name.charAt(i);
            if (c > 'z' || !Character.isLetterOrDigit(c) && "_.-".indexOf(c) < 0) {
                return false;
            }
        }
        return true;
    }

    /** Compares names as if followed by a colon, to match the format of pagination markers. */
    private static int compare(final Entry left, final Entry right) {
        if (left.tenant != right.tenant) {
            return Integer.compare(left.tenant, right.tenant);
        }
        final int common = Math.min(left.name.length(), right.name.length());
        int at = 0;
        while (at < common && left.name.charAt(at) == right.name.charAt(at)) {
            at++;
        }
        return charAt(left.name, at) - charAt(right.name, at);
    }

    private static char charAt(final String name, final int at) {
        if (name.isEmpty()) {
            return 0;
        }
        return at < name.length() ? name.charAt(at) : ':';
    }
}
