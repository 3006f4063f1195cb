package io.berth.control.front;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The cluster's access keys and custom hosts, or one front end's part of them.
 *
 * @param revoked the tenant of each imported key that was revoked, by ID. No file can revive such a
 *     key.
 * @param hosts the tenant of each host or wildcard, or {@link #OTHER_TENANT}.
 */
public record SharedAccess(
        List<SharedKey> keys, Map<String, String> revoked, Map<String, String> hosts) {
    public static final SharedAccess NONE = new SharedAccess(List.of(), Map.of(), Map.of());

    /** Stands for a tenant that the front end may not know. */
    public static final String OTHER_TENANT = "";

    public SharedAccess withKeys(final List<SharedKey> others) {
        return new SharedAccess(others, revoked, hosts);
    }

    /** Returns the part of some tenants, with the hosts that others have inside their domains. */
    public SharedAccess of(final Predicate<String> owns) {
        final Set<String> domains = new HashSet<>();
        hosts.forEach(
                (host, tenant) -> {
                    if (owns.test(tenant)) {
                        domains.add(host.replace("*.", ""));
                    }
                });
        final Map<String, String> shown = new TreeMap<>();
        hosts.forEach(
                (host, tenant) -> {
                    if (isWithin(host, domains)) {
                        shown.put(host, owns.test(tenant) ? tenant : OTHER_TENANT);
                    }
                });
        final Map<String, String> denied = new TreeMap<>(revoked);
        denied.values().removeIf(owns.negate());
        return new SharedAccess(
                keys.stream().filter(key -> owns.test(key.tenant())).toList(), denied, shown);
    }

    private static boolean isWithin(final String host, final Set<String> domains) {
        final int dot = host.indexOf('.');
        return domains.contains(host) || dot >= 0 && isWithin(host.substring(dot + 1), domains);
    }
}
