package io.berth.functions;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.catalog.Catalog;
import io.berth.catalog.FunctionFiles;
import io.berth.catalog.StoredSecret;
import io.berth.catalog.TenantDocuments;
import io.berth.client.AdminClient;
import io.berth.client.FunctionInfo;
import io.berth.client.FunctionSettings;
import io.berth.errors.Failure;
import io.berth.json.Json;
import io.berth.manifest.SecretReference;
import io.berth.requests.SecretClient;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The secrets of one tenant. It cannot read their values. Methods block and throw as those of
 * {@link Catalog}.
 */
public final class SecretCatalog {
    /** Leaves room for layers and applications in the tenant's document. */
    private static final int MAX_SECRETS = 500;

    private static final int MAX_NOTE = 200;

    private final Catalog catalog;
    private final String tenant;
    private final TenantDocuments documents;

    /**
     * One reference in the variables of a function, or of a version with the name {@code NAME:N}.
     */
    public record Use(String function, SecretReference reference) {}

    public SecretCatalog(final Catalog catalog, final String tenant) {
        this.catalog = catalog;
        this.tenant = tenant;
        documents = new TenantDocuments(catalog.storage);
    }

    public SortedMap<String, StoredSecret> list() {
        return StoredSecret.allIn(
                FunctionFiles.<JsonNode>access(() -> documents.read(tenant, StoredSecret.SECTION)));
    }

    /** Returns those of the names that no secret has. Without names, it sends no request. */
    public List<String> missing(final Set<String> names) {
        final Set<String> known = names.isEmpty() ? Set.of() : list().keySet();
        return names.stream().filter(name -> !known.contains(name)).toList();
    }

    /** Returns the uses in all functions and published versions, by the name of the secret. */
    public Map<String, List<Use>> uses() {
        return catalog.admin.ask(AdminClient::listFunctions).stream()
                .map(FunctionInfo::settings)
                .filter(function -> function.tenant().equals(tenant))
                .flatMap(this::usesOf)
                .collect(Collectors.groupingBy(use -> use.reference.name()));
    }

    private Stream<Use> usesOf(final FunctionSettings function) {
        return Stream.ofNullable(Manifests.unlessLost(catalog, function))
                .flatMap(manifest -> manifest.secretVariables().values().stream())
                .flatMap(value -> SecretReference.allIn(value).stream())
                .map(reference -> new Use(function.name(), reference));
    }

    /**
     * Stores a value, which every sandbox gets that starts from now on. Returns whether it replaced
     * one.
     */
    public boolean set(final String name, final String value) {

        final JsonNode secret =
                Json.object()
                        .put(
                                "archive",
                                FunctionFiles.access(
                                        () ->
                                                catalog.storage.put(
                                                        tenant,
                                                        new SecretClient(catalog.nodes)
                                                                .seal(tenant, name, value))))
                        .put("changed", Instant.now().truncatedTo(ChronoUnit.SECONDS).toString());

        return change(
                name,
                section -> {
                    if (!section.has(name) && section.size() >= MAX_SECRETS) {
                        throw new Failure(
                                "a tenant has at most "
                                        + MAX_SECRETS
                                        + " secrets: delete some, or combine them in a JSON object");
                    }
                    section.set(name, secret);
                    return note("set", name);
                });
    }

    /** Returns whether the secret existed. */
    public boolean delete(final String name) {
        return change(name, section -> section.remove(name) == null ? null : note("delete", name));
    }

    private boolean change(final String name, final TenantDocuments.Edit edit) {
        final AtomicBoolean existed = new AtomicBoolean();
        try {
            documents.change(
                    tenant,
                    StoredSecret.SECTION,
                    section -> {
                        existed.compareAndSet(false, section.has(name));
                        return edit.apply(section);
                    });
        } catch (final IOException ex) {
            throw FunctionFiles.failure(ex);
        }
        return existed.get();
    }

    private static String note(final String action, final String name) {
        final String note = action + "-secret:" + name;
        return note.substring(0, Math.min(note.length(), MAX_NOTE));
    }

    /**
     * Has the workers retire their outdated sandboxes now, instead of at their next check.
     *
     * @return the reason for each worker that has not confirmed it.
     */
    public Map<String, String> announce() {
        final long entries = catalog.admin.ask(AdminClient::status).entries();
        return FunctionFiles.access(
                () -> new SecretClient(catalog.nodes).announce(tenant, entries));
    }
}
