package io.berth.catalog;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.code.StoredDocument;
import io.berth.json.Json;
import io.berth.routes.Site;
import io.berth.routes.SiteJson;
import io.berth.routes.migration.StoredSites;
import io.berth.storage.Sha256;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * The sites of a cluster's tenants. Each site is a file in the code store, and a section of the
 * {@link TenantDocuments tenant's document} maps names to those files, so one change can replace
 * several sites atomically. Invalid input throws {@link IllegalArgumentException}. Blocking and
 * thread-safe.
 */
public final class SiteCatalog {
    /** The time after which every front end has applied a change. */
    public static final Duration PROPAGATION = Duration.ofSeconds(1);

    public static final int MAX_SITES = 500;

    /** Bounds the memory that one tenant's routes take in a front end. */
    public static final int MAX_ROUTES = 10_000;

    private static final String SECTION = "sites";
    private static final String FILE = "archive";

    private final TenantStorage storage;
    private final TenantDocuments documents;

    /** Parsed sites by digest and tenant. The files are immutable. */
    private final Map<String, Parsed> cached;

    /** The site is null if the file is invalid. */
    private record Parsed(Site site, int bytes) {}

    public SiteCatalog(final TenantStorage storage, final boolean isServer) {
        cached = Caches.create(isServer, Parsed::bytes);
        this.storage = storage;
        documents = new TenantDocuments(storage);
    }

    /** Returns the tenant's sites by name. */
    public SortedMap<String, Site> list(final String tenant) throws IOException {
        return listAt(tenant, storage.digest(tenant));
    }

    /** Like {@link #list}, for the tenant's document with this digest. */
    public SortedMap<String, Site> listAt(final String tenant, final String digest)
            throws IOException {
        return sitesIn(tenant, documents.readAt(tenant, digest, SECTION));
    }

    /**
     * Changes any of the tenant's sites atomically. Sites left without routes are deleted.
     *
     * @param note describes the change in the audit log.
     * @param edit changes the map of sites by name, or throws. It may run several times.
     * @return whether anything changed.
     */
    public boolean change(
            final String tenant, final String note, final Consumer<SortedMap<String, Site>> edit)
            throws IOException {

        final AtomicBoolean hasChanged = new AtomicBoolean();
        documents.change(
                tenant,
                SECTION,
                section -> {
                    final SortedMap<String, Site> before = sitesIn(tenant, section);
                    final SortedMap<String, Site> after = new TreeMap<>(before);
                    edit.accept(after);
                    after.values().removeIf(site -> site.routes().isEmpty());
                    if (after.equals(before)) {
                        return null;
                    }
                    check(after.values());
                    section.remove(
                            before.keySet().stream()
                                    .filter(name -> !after.containsKey(name))
                                    .toList());
                    for (final Site site : after.values()) {
                        if (!site.equals(before.get(site.name()))) {
                            section.putObject(site.name())
                                    .put(FILE, storage.put(tenant, bytesOf(site)));
                        }
                    }
                    hasChanged.set(true);
                    return note;
                });
        return hasChanged.get();
    }

    /** Throws if a tenant cannot have all these sites, so that a caller can check them early. */
    public static void check(final Collection<Site> sites) {
        if (sites.size() > MAX_SITES
                || sites.stream().mapToInt(site -> site.routes().size()).sum() > MAX_ROUTES) {
            throw new IllegalArgumentException(
                    "a tenant has at most %s sites and %s routes".formatted(MAX_SITES, MAX_ROUTES));
        }
        final Map<String, String> claims = new HashMap<>();
        for (final Site site : sites) {
            bytesOf(site);
            for (final String host : site.hosts()) {
                final String other = claims.put(host, site.name());
                if (other != null) {
                    throw new IllegalArgumentException(
                            "the sites %s and %s cannot both have the host %s: remove it from one"
                                    .formatted(other, site.name(), host));
                }
            }
        }
    }

    private static byte[] bytesOf(final Site site) {
        final byte[] bytes = SiteJson.of(site).toString().getBytes(UTF_8);
        if (bytes.length > StoredDocument.MAX_BYTES) {
            throw new IllegalArgumentException(
                    "the routes of site %s exceed %s KiB: move some to another site"
                            .formatted(site.name(), StoredDocument.MAX_BYTES >> 10));
        }
        return bytes;
    }

    /** An owner can store any bytes, so this skips invalid sites and applies the limits again. */
    private SortedMap<String, Site> sitesIn(final String tenant, final ObjectNode section)
            throws IOException {
        final SortedMap<String, Site> sites = new TreeMap<>();
        int routes = 0;
        for (final Map.Entry<String, JsonNode> entry :
                section.propertyStream().limit(MAX_SITES).toList()) {
            final String digest = entry.getValue().path(FILE).asText();
            final Site site = Sha256.isDigest(digest) ? load(tenant, digest) : null;
            if (site != null && site.name().equals(entry.getKey())) {
                routes += site.routes().size();
                if (routes > MAX_ROUTES) {
                    break;
                }
                sites.put(site.name(), site);
            }
        }
        return sites;
    }

    private Site load(final String tenant, final String digest) throws IOException {
        Parsed file = cached.get(digest + tenant);
        if (file == null) {
            final byte[] bytes = storage.get(tenant, digest);
            try {
                file = new Parsed(StoredSites.read(Json.objectOf(bytes)), bytes.length);
            } catch (final IllegalArgumentException ex) {
                file = new Parsed(null, 0);
            }
            cached.put(digest + tenant, file);
        }
        return file.site;
    }
}
