package io.berth.front.host;

import io.berth.control.front.SharedAccess;
import io.berth.front.http.Request;
import io.berth.routes.HostNames;
import io.berth.routes.Site;
import io.netty.handler.codec.http.HttpHeaderNames;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Decides which tenant owns a host. A tenant owns {@code NAME.TENANT.DOMAIN} in each wildcard
 * domain, and what an operator has assigned to it. Nothing that a tenant stores affects this, so it
 * cannot claim another's host. Thread-safe.
 */
public final class Hosts {
    /** Knows only {@code NAME.TENANT.localhost}. */
    public static final Hosts LOCAL = new Hosts(List.of(), List.of(), null);

    /** Addresses and local names, which health checks and functions use. */
    private static final Pattern DIRECT =
            Pattern.compile("[\\d.]+|\\[.*]|localhost|host\\.berth\\.internal");

    private static final int MAX_CACHED = 4_096;
    private static final int LONGEST_HEADER = 260;

    /** The wildcard domains, the preferred one first. */
    private final List<String> domains;

    /** The API's names. If there are none, it has every name that no tenant has. */
    private final List<String> apiHosts;

    private final HostAssignments assignments;
    private final DefaultSite fallback;
    private volatile Parsed parsed = new Parsed(Map.of(), new ConcurrentHashMap<>());

    /** The hosts by their headers, which hold for as long as these assignments do. */
    private record Parsed(
            Map<String, String> assigned, Map<String, Optional<TenantHost>> byHeader) {}

    /**
     * The site that serves in the API's place.
     *
     * @param takesNames false if only addresses and {@code localhost} lead to it. A website could
     *     otherwise point its own name at loopback, and read the responses.
     */
    public record DefaultSite(String tenant, String site, boolean takesNames) {
        /** It has one name for all hosts, so that callers cannot fill the caches. */
        private TenantHost host() {
            return new TenantHost(tenant, site, site);
        }
    }

    /** {@code assignments} is null if there are no custom hosts. */
    public Hosts(
            final List<String> domains,
            final List<String> apiHosts,
            final HostAssignments assignments) {
        this(domains, apiHosts, assignments, null);
    }

    /** {@code fallback} is null unless a site gets the hosts that nobody has. */
    public Hosts(
            final List<String> domains,
            final List<String> apiHosts,
            final HostAssignments assignments,
            final DefaultSite fallback) {
        this.fallback = fallback;
        this.apiHosts = List.copyOf(apiHosts);
        this.domains =
                Stream.concat(domains.stream(), Stream.of(HostNames.LOCAL_DOMAIN))
                        .distinct()
                        .toList();
        this.assignments = assignments;
    }

    /** Returns the API's name if a default site has the front end's address. */
    public Optional<String> apiInsteadOfAddress() {
        return fallback == null ? Optional.empty() : apiHosts.stream().findFirst();
    }

    /** Returns the custom hosts, or null if there can be none. */
    public HostAssignments assignments() {
        return assignments;
    }

    private Map<String, String> assigned() {
        return assignments == null ? Map.of() : assignments.tenants();
    }

    /** Returns the host that a request is for, or null if it is for the API. */
    public TenantHost of(final Request request) {
        final String header = request.header(HttpHeaderNames.HOST);
        if (header == null) {
            return fallback == null ? null : fallback.host();
        }
        Parsed known = parsed;
        if (known.assigned != assigned() || known.byHeader.size() >= MAX_CACHED) {
            known = new Parsed(assigned(), new ConcurrentHashMap<>());
            parsed = known;
        }
        Optional<TenantHost> host = known.byHeader.get(header);
        if (host == null) {
            host =
                    Optional.ofNullable(
                            namedOrDefault(
                                    header.toLowerCase(Locale.ROOT)
                                            .replaceFirst("\\.?(:\\d*)?$", "")));
            if (header.length() <= LONGEST_HEADER) {
                known.byHeader.put(header, host);
            }
        }
        return host.orElse(null);
    }

    /** Returns the names by which the API may be reached: its own, and the bare domains. */
    public List<String> apiNames() {
        return Stream.concat(apiHosts.stream(), domains.stream()).toList();
    }

    /**
     * Returns a tenant's host with the name or wildcard that its certificate needs, or null for any
     * other host. There is one such name for each tenant and domain, and one for each assignment.
     */
    public TenantHost certified(final String name) {
        final TenantHost host = named(name);
        if (host == null || host.tenant() == null) {
            return null;
        }
        if (host.label() == null && assigned().containsKey(name)) {
            return host;
        }
        final String wildcard = name.replaceFirst("^[^.]+", "*");
        return host.label() != null || assigned().containsKey(wildcard)
                ? new TenantHost(host.tenant(), host.label(), wildcard)
                : null;
    }

    /** Returns the tenant's host of this name, unless only this machine can use it. */
    public Optional<TenantHost> published(final String name) {
        return Optional.ofNullable(named(name))
                .filter(host -> host.tenant() != null && !host.isLocal());
    }

    private TenantHost namedOrDefault(final String name) {
        final TenantHost host = named(name);
        final boolean isFree =
                host == null
                        ? !apiHosts.contains(name)
                        : host.tenant() == null && host.label() == null;
        return fallback != null && isFree && (fallback.takesNames || DIRECT.matcher(name).matches())
                ? fallback.host()
                : host;
    }

    private TenantHost named(final String name) {
        if (apiHosts.contains(name)) {
            return null;
        }
        final String domain = domainOf(name);
        final String[] labels =
                domain == null
                        ? new String[0]
                        : name.substring(0, name.length() - domain.length() - 1).split("\\.", -1);
        if (labels.length >= 2) {
            return new TenantHost(
                    labels.length == 2 && HostNames.isLabel(labels[0])
                            ? HostNames.tenantOf(labels[1])
                            : null,
                    labels[0],
                    name);
        }
        final String tenant = name.length() > LONGEST_HEADER ? null : assigneeOf(name);
        final boolean isApi =
                tenant == null && (apiHosts.isEmpty() || DIRECT.matcher(name).matches());
        return isApi
                ? null
                : new TenantHost(
                        SharedAccess.OTHER_TENANT.equals(tenant) ? null : tenant, null, name);
    }

    /**
     * Returns {@code B} of {@code A.B.localhost} if the API has that host unless {@code B} is a
     * tenant's label. Returns null for any other host.
     */
    String localTenantLabel(final TenantHost host) {
        if (!apiHosts.isEmpty()
                || host.label() == null
                || !HostNames.LOCAL_DOMAIN.equals(domainOf(host.name()))) {
            return null;
        }
        final String[] labels = host.name().split("\\.");
        return labels[labels.length - 2];
    }

    /** Returns the longest wildcard domain above a name, or null if there is none. */
    private String domainOf(final String name) {
        return domains.stream()
                .filter(one -> name.endsWith('.' + one))
                .max(Comparator.comparingInt(String::length))
                .orElse(null);
    }

    /** Returns the tenant of the most specific assignment that covers a name, or null. */
    private String assigneeOf(final String name) {
        final Map<String, String> assigned = assigned();
        String tenant = assigned.get(name);
        for (int dot = name.indexOf('.');
                tenant == null && dot >= 0;
                dot = name.indexOf('.', dot + 1)) {
            tenant = assigned.get('*' + name.substring(dot));
        }
        return tenant;
    }

    /**
     * Returns whether a domain is the tenant's own: one of its hosts, or the parent of them all.
     */
    boolean isOwn(final String tenant, final String domain) {
        return ownersOf(domain).anyMatch(tenant::equals);
    }

    /** Returns the tenants that own a domain as a host, or the hosts directly below it. */
    private Stream<String> ownersOf(final String domain) {
        final TenantHost child = named("any." + domain);
        return Stream.of(
                        named(domain),
                        named(HostAssignments.WILDCARD + domain),
                        child == null || child.label() == null ? null : child)
                .filter(Objects::nonNull)
                .map(TenantHost::tenant)
                .filter(Objects::nonNull);
    }

    /** Returns whether a domain is or contains a host that another tenant has or can have. */
    boolean coversOthers(final String tenant, final String domain) {
        final Predicate<String> isCovered =
                name -> name.equals(domain) || name.endsWith('.' + domain);
        return domains.stream().anyMatch(isCovered)
                || apiHosts.stream().anyMatch(one -> one.endsWith('.' + domain))
                || ownersOf(domain).anyMatch(owner -> !owner.equals(tenant))
                || assigned().entrySet().stream()
                        .anyMatch(
                                one ->
                                        !one.getValue().equals(tenant)
                                                && isCovered.test(one.getKey()));
    }

    /** Returns the URL of a site or function URL, with the scheme and the port of a request. */
    public String urlOf(final Request request, final String tenant, final String label) {
        return urlOf(request, HostNames.of(label, tenant, domains.get(0)));
    }

    /** Like {@link #urlOf}, for each host at which this front end serves a site. */
    public List<String> urlsOf(final Request request, final String tenant, final Site site) {
        final List<String> urls = new ArrayList<>();
        for (final String name : site.hosts()) {
            if (new TenantHost(tenant, null, name).equals(named(name))) {
                urls.add(urlOf(request, name));
            }
        }
        urls.add(urlOf(request, tenant, site.name()));
        return urls;
    }

    private static String urlOf(final Request request, final String host) {
        final String port =
                request.headers()
                        .get(HttpHeaderNames.HOST, "")
                        .replaceFirst(".*?(:\\d{1,5})?$", "$1");
        return (request.isSecure() ? "https://" : "http://") + host + port + '/';
    }
}
