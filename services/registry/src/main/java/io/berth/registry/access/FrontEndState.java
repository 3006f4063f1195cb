package io.berth.registry.access;

import io.berth.control.front.FrontEndPoll;
import io.berth.wire.Grant;
import java.util.List;

/**
 * What the leader knows about a front end. If it has never heard from it, that is only the key.
 *
 * @param name the name of its cluster key.
 * @param tenants those that its key owns, which may be {@link Grant#ALL_TENANTS}.
 * @param revision the newest revision of the access keys and hosts that it has confirmed, or -1.
 * @param problem what keeps it from having them all, or empty.
 * @param last its latest poll.
 */
public record FrontEndState(
        String name,
        List<String> tenants,
        String url,
        boolean connected,
        long revision,
        String problem,
        FrontEndPoll last) {
    /** Stands for the name of a front end that has no key. */
    public static final String WITHOUT_KEY = "a front end without a key";

    public boolean owns(final String tenant) {
        return tenants.contains(tenant) || tenants.contains(Grant.ALL_TENANTS);
    }

    /** Returns why this revision may not be in force there, or an empty string if it is. */
    public String whyNotAt(final long wanted) {
        if (revision >= wanted) {
            return problem;
        }
        if (!connected) {
            return "it is down or cut off; if it is gone for good, revoke its key with 'berth keys withdraw'";
        }
        if (!last.usesAccess()) {
            return "it uses only its own files; set berth.front.access=cluster there and restart it";
        }
        return last.problem().isEmpty() ? "it has not responded in time" : last.problem();
    }

    @Override
    public String toString() {
        return url.isEmpty() ? name : name + " at " + url;
    }
}
