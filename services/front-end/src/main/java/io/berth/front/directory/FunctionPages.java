package io.berth.front.directory;

import io.berth.catalog.Catalog;
import io.berth.client.AdminClient;
import io.berth.client.FunctionInfo;
import io.berth.client.FunctionSettings;
import io.berth.client.FunctionVersions;
import io.berth.control.ControlChannel;
import io.berth.control.ControlJson;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.wire.Qualifier;
import io.berth.wire.Route;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Reads a tenant's functions. A node serves each page from its local state, so the cost depends
 * only on the page size. If no node responds, all functions are queried through the Raft log.
 * Blocking and thread-safe.
 */
public final class FunctionPages {
    public static final int LARGEST_PAGE = 500;

    private static final int TIMEOUT_MS = 10_000;

    /** The response of a node to {@code /functions}. */
    public record Page(Listing listing, Map<String, Long> archiveBytes) {}

    /** Some functions, and the limits of their tenant. */
    public record Listing(
            long concurrencyLimit, long reserved, long codeQuotaMb, List<Item> items) {}

    /** A function, or one of its versions. */
    public record Item(
            String name,
            int version,
            long functionId,
            long changedAtNs,
            String document,
            SandboxKind kind,
            String code,
            long timeoutNs,
            int memoryMb) {

        /** Returns settings in which only the fields that a list shows are real, not defaults. */
        public FunctionSettings settings(final String tenant) {
            return FunctionSettings.defaults(tenant, name)
                    .with(
                            s -> {
                                s.kind = kind;
                                s.code = code;
                                s.timeoutNs = timeoutNs;
                                s.memoryMb = memoryMb;
                            });
        }

        /** Returns a view of only this version. It has no revision, so base no change on it. */
        public FunctionVersions versions(final String tenant) {
            final Qualifier own =
                    new Qualifier(
                            Qualifier.nameOf(version), Route.to(version), 0, changedAtNs, 0, false);
            return new FunctionVersions(tenant, name, functionId, 0, 0, List.of(own), "", document);
        }
    }

    private final Catalog catalog;

    FunctionPages(final Catalog catalog) {
        this.catalog = catalog;
    }

    /** Returns the names of all the tenant's functions. */
    public List<String> names(final String tenant) {
        final long entries = entries();
        final List<String> names = new ArrayList<>();
        String marker = "";
        while (true) {
            final Page page = page(tenant, entries, marker, false, LARGEST_PAGE, false);
            if (page == null) {
                return readThroughLog(tenant).stream()
                        .map(FunctionSettings::name)
                        .filter(name -> !name.contains(":"))
                        .toList();
            }
            if (page.listing.items.isEmpty()) {
                return names;
            }
            for (final Item item : page.listing.items) {
                names.add(item.name);
                marker = item.name + ":0";
            }
        }
    }

    /** Returns how many log entries a node must have applied to see all acknowledged changes. */
    public long entries() {
        return catalog.admin.ask(AdminClient::status).entries();
    }

    /**
     * Fetches the page after {@code NAME:VERSION} from any node. Returns null if no node responds.
     */
    public Page page(
            final String tenant,
            final long entries,
            final String marker,
            final boolean withVersions,
            final int limit,
            final boolean withSizes) {
        final String[] after = (marker + ':').split(":", -1);
        final String request =
                ControlChannel.request(
                        "/functions",
                        "tenant",
                        tenant,
                        "entries",
                        entries,
                        "afterName",
                        after[0],
                        "afterVersion",
                        after[1].matches("[0-9]{1,10}") ? after[1] : Integer.MAX_VALUE,
                        "versions",
                        withVersions,
                        "limit",
                        limit,
                        "sizes",
                        withSizes);
        try {
            return ControlJson.read(catalog.nodes.ask(request, null, TIMEOUT_MS), Page.class);
        } catch (final IOException ex) {
            return null;
        }
    }

    /** Returns the functions and versions of a tenant whose names Lambda's API can express. */
    public List<FunctionSettings> readThroughLog(final String tenant) {
        return catalog.admin.ask(AdminClient::listFunctions).stream()
                .map(FunctionInfo::settings)
                .filter(one -> one.tenant().equals(tenant))
                .filter(one -> one.name().matches("[\\w.-]+(:[0-9]+)?"))
                .toList();
    }
}
