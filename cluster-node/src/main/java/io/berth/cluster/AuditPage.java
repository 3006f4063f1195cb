package io.berth.cluster;

import java.util.List;

/**
 * The newest entries of the audit log that match a query.
 *
 * @param entries in descending order of their numbers.
 * @param hasMore whether older entries match as well.
 * @param hasDropped whether entries that might have matched were dropped to make room.
 */
public record AuditPage(List<AuditEntry> entries, boolean hasMore, boolean hasDropped) {
    /** The path at which the leader's control service serves audit pages. */
    public static final String PATH = "/audit";

    public static final int MAX_ENTRIES = 1_000;
}
