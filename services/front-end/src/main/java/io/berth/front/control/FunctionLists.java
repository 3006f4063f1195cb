package io.berth.front.control;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.aws.FunctionName;
import io.berth.catalog.Catalog;
import io.berth.catalog.StoredFunction;
import io.berth.client.AdminClient;
import io.berth.client.FunctionInfo;
import io.berth.client.FunctionSettings;
import io.berth.client.FunctionVersions;
import io.berth.client.TenantInfo;
import io.berth.control.ControlChannel;
import io.berth.control.ControlJson;
import io.berth.front.http.NameParser;
import io.berth.front.http.Request;
import io.berth.front.http.Response;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.wire.Qualifier;
import io.berth.wire.Route;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Lists and counts a tenant's functions. A node serves each page from its local state, so the cost
 * depends only on the page size. If no node can (as in release 0.2), all functions are queried
 * through the Raft log. Blocking and thread-safe.
 */
final class FunctionLists {
    private static final String FIELD = "Functions";
    private static final int LARGEST_PAGE = 500;
    private static final int TIMEOUT_MS = 10_000;

    /** A tenant's limits and usage. {@code concurrencyLimit} is -1 for an unknown tenant. */
    record Usage(
            long concurrencyLimit,
            long reserved,
            long codeQuotaMb,
            long functions,
            long codeBytes) {}

    /** The response of a node to {@code /functions}. */
    record Page(Listing listing, Map<String, Long> archiveBytes) {}

    record Listing(long concurrencyLimit, long reserved, long codeQuotaMb, List<Item> items) {}

    record Item(
            String name,
            int version,
            long functionId,
            long changedAtNs,
            String document,
            SandboxKind kind,
            String code,
            long timeoutNs,
            int memoryMb) {
        String key() {
            return Pages.keyOf(version == 0 ? name : name + ':' + version);
        }

        /** Returns settings in which only the fields that a list shows are real, not defaults. */
        FunctionSettings settings(final String tenant) {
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
        FunctionVersions versions(final String tenant) {
            final Qualifier own =
                    new Qualifier(
                            Qualifier.nameOf(version), Route.to(version), 0, changedAtNs, 0, false);
            return new FunctionVersions(tenant, name, functionId, 0, 0, List.of(own), "", document);
        }
    }

    private final Catalog catalog;

    FunctionLists(final Catalog catalog) {
        this.catalog = catalog;
    }

    /** Handles ListFunctions. */
    Response list(final Request request) {
        final boolean withVersions =
                Input.oneOf(request.query("FunctionVersion"), "FunctionVersion", "ALL") != null;
        // One item beyond the page shows whether there is a next page.
        final int limit = Pages.limit(request) + 1;
        final Page page =
                page(
                        request.tenant(),
                        entries(),
                        Pages.marker(request),
                        withVersions,
                        limit,
                        false);
        if (page == null) {
            return listThroughLog(request, withVersions);
        }
        final Map<String, String> queues = new HashMap<>();
        return Pages.of(
                request,
                FIELD,
                page.listing.items.stream(),
                Item::key,
                item -> show(request, item, withVersions, queues));
    }

    private ObjectNode show(
            final Request request,
            final Item item,
            final boolean withVersions,
            final Map<String, String> queues) {
        final FunctionVersions versions = item.versions(request.tenant());
        final FunctionName name =
                NameParser.parse(request.caller(), item.name, null)
                        .withQualifier(withVersions ? Qualifier.nameOf(item.version) : null);
        return Configuration.readForList(catalog, item.settings(request.tenant()))
                .listed(new StoredFunction(name, versions, catalog.files::notesUnlessLost), queues);
    }

    /** Returns the names of all the tenant's functions. */
    List<String> names(final String tenant) {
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
                marker = item.key();
            }
        }
    }

    /** Counts the tenant's functions and sums their code sizes, including all versions. */
    Usage usage(final String tenant) {
        final long entries = entries();
        long functions = 0;
        long codeBytes = 0;
        String marker = "";
        while (true) {
            final Page page = page(tenant, entries, marker, true, LARGEST_PAGE, true);
            if (page == null) {
                return usageThroughLog(tenant);
            }
            for (final Item item : page.listing.items) {
                final Long bytes =
                        item.kind == SandboxKind.PROCESS ? page.archiveBytes.get(item.code) : null;
                codeBytes += bytes == null ? codeSize(item.settings(tenant)) : bytes;
                functions += item.version == 0 ? 1 : 0;
                marker = item.key();
            }
            if (page.listing.items.isEmpty()) {
                return new Usage(
                        page.listing.concurrencyLimit,
                        page.listing.reserved,
                        page.listing.codeQuotaMb,
                        functions,
                        codeBytes);
            }
        }
    }

    /** Returns how many log entries a node must have applied to see all acknowledged changes. */
    private long entries() {
        return catalog.admin.ask(AdminClient::status).entries();
    }

    /** Fetches a page from any node. Returns null if no node responds. */
    private Page page(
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

    private Response listThroughLog(final Request request, final boolean withVersions) {
        final Map<String, StoredFunction> read = new HashMap<>();
        return Pages.of(
                request,
                FIELD,
                readThroughLog(request.tenant()).stream()
                        .filter(one -> withVersions || !one.name().contains(":")),
                one -> Pages.keyOf(one.name()),
                one -> {
                    final String[] parts = (one.name() + ':' + Qualifier.LATEST).split(":");
                    final FunctionName name = NameParser.parse(request.caller(), parts[0], null);
                    final StoredFunction function =
                            read.computeIfAbsent(parts[0], any -> catalog.readForList(name))
                                    .as(withVersions ? parts[1] : null);
                    return function.exists()
                            ? Configuration.readForList(catalog, one).listed(function)
                            : null;
                });
    }

    private Usage usageThroughLog(final String name) {
        final TenantInfo tenant = catalog.admin.ask(admin -> admin.describeTenant(name));
        final List<FunctionSettings> functions = readThroughLog(name);
        return new Usage(
                tenant == null ? -1 : tenant.concurrencyLimit(),
                tenant == null ? 0 : tenant.reserved(),
                tenant == null ? 0 : tenant.quotas().codeMb(),
                functions.stream().filter(one -> !one.name().contains(":")).count(),
                functions.stream().mapToLong(this::codeSize).sum());
    }

    /** Returns the functions and versions of a tenant whose names Lambda's API can express. */
    private List<FunctionSettings> readThroughLog(final String tenant) {
        return catalog.admin.ask(AdminClient::listFunctions).stream()
                .map(FunctionInfo::settings)
                .filter(one -> one.tenant().equals(tenant))
                .filter(one -> one.name().matches("[\\w.-]+(:[0-9]+)?"))
                .toList();
    }

    private long codeSize(final FunctionSettings function) {
        return Configuration.readForList(catalog, function).codeSize();
    }
}
