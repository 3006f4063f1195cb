package io.berth.front.control;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.aws.FunctionName;
import io.berth.catalog.Catalog;
import io.berth.catalog.StoredFunction;
import io.berth.client.FunctionSettings;
import io.berth.client.FunctionVersions;
import io.berth.client.TenantInfo;
import io.berth.front.directory.FunctionPages;
import io.berth.front.directory.FunctionPages.Item;
import io.berth.front.directory.FunctionPages.Page;
import io.berth.front.http.NameParser;
import io.berth.front.http.Request;
import io.berth.front.http.Response;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.wire.Qualifier;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Lists and counts a tenant's functions for Lambda's API. Blocking and thread-safe. */
final class FunctionLists {
    private static final String FIELD = "Functions";

    /** A tenant's limits and usage. {@code concurrencyLimit} is -1 for an unknown tenant. */
    record Usage(
            long concurrencyLimit,
            long reserved,
            long codeQuotaMb,
            long functions,
            long codeBytes) {}

    private final Catalog catalog;
    private final FunctionPages pages;

    FunctionLists(final Catalog catalog, final FunctionPages pages) {
        this.catalog = catalog;
        this.pages = pages;
    }

    /** Handles ListFunctions. */
    Response list(final Request request) {
        final boolean withVersions =
                Input.oneOf(request.query("FunctionVersion"), "FunctionVersion", "ALL") != null;
        // One item beyond the page shows whether there is a next page.
        final int limit = Pages.limit(request) + 1;
        final Page page =
                pages.page(
                        request.tenant(),
                        pages.entries(),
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
                page.listing().items().stream(),
                FunctionLists::keyOf,
                item -> show(request, item, withVersions, queues));
    }

    private static String keyOf(final Item item) {
        return Pages.keyOf(item.name() + ':' + item.version());
    }

    private ObjectNode show(
            final Request request,
            final Item item,
            final boolean withVersions,
            final Map<String, String> queues) {
        final FunctionVersions versions = item.versions(request.tenant());
        final FunctionName name =
                NameParser.parse(request.caller(), item.name(), null)
                        .withQualifier(withVersions ? Qualifier.nameOf(item.version()) : null);
        return Configuration.readForList(catalog, item.settings(request.tenant()))
                .listed(new StoredFunction(name, versions, catalog.files::notesUnlessLost), queues);
    }

    /** Counts the tenant's functions and sums their code sizes, including all versions. */
    Usage usage(final String tenant) {
        final long entries = pages.entries();
        long functions = 0;
        long codeBytes = 0;
        String marker = "";
        while (true) {
            final Page page =
                    pages.page(tenant, entries, marker, true, FunctionPages.LARGEST_PAGE, true);
            if (page == null) {
                return usageThroughLog(tenant);
            }
            for (final Item item : page.listing().items()) {
                final Long bytes =
                        item.kind() == SandboxKind.PROCESS
                                ? page.archiveBytes().get(item.code())
                                : null;
                codeBytes += bytes == null ? codeSize(item.settings(tenant)) : bytes;
                functions += item.version() == 0 ? 1 : 0;
                marker = keyOf(item);
            }
            if (page.listing().items().isEmpty()) {
                return new Usage(
                        page.listing().concurrencyLimit(),
                        page.listing().reserved(),
                        page.listing().codeQuotaMb(),
                        functions,
                        codeBytes);
            }
        }
    }

    private Response listThroughLog(final Request request, final boolean withVersions) {
        final Map<String, StoredFunction> read = new HashMap<>();
        return Pages.of(
                request,
                FIELD,
                pages.readThroughLog(request.tenant()).stream()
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
        final List<FunctionSettings> functions = pages.readThroughLog(name);
        return new Usage(
                tenant == null ? -1 : tenant.concurrencyLimit(),
                tenant == null ? 0 : tenant.reserved(),
                tenant == null ? 0 : tenant.quotas().codeMb(),
                functions.stream().filter(one -> !one.name().contains(":")).count(),
                functions.stream().mapToLong(this::codeSize).sum());
    }

    private long codeSize(final FunctionSettings function) {
        return Configuration.readForList(catalog, function).codeSize();
    }
}
