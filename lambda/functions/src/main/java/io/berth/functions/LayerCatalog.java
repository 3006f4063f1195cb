package io.berth.functions;

import static io.berth.catalog.TenantDocuments.objectIn;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.catalog.TenantDocuments;
import io.berth.catalog.TenantStorage;
import io.berth.code.BadCode;
import io.berth.manifest.Layer;
import io.berth.packaging.Archive;
import io.berth.packaging.LayerName;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;

/**
 * The layers of a cluster's tenants, which are a section of each {@link TenantDocuments tenant's
 * document}. Methods throw {@link BadCode} for invalid input. Blocking and thread-safe.
 *
 * <p>The section has three fields: {@code versions} maps names to numbers to versions, {@code last}
 * maps names to the last number issued, and {@code floor} is the highest number of the deleted
 * layers that were dropped from {@code last}.
 */
public final class LayerCatalog {
    /** How many deleted layers keep their own counter, so that they cannot fill the document. */
    static final int MAX_DELETED_NAMES = 500;

    private static final String SECTION = "layers";
    private static final String VERSIONS = "versions";
    private static final String LAST = "last";
    private static final String FLOOR = "floor";

    private final TenantStorage storage;
    private final TenantDocuments documents;

    public LayerCatalog(final TenantStorage storage) {
        this.storage = storage;
        documents = new TenantDocuments(storage);
    }

    /** Returns all versions of the tenant's layers, sorted by name and then newest first. */
    public List<LayerVersion> list(final String tenant) throws IOException {
        return versionsIn(documents.read(tenant, SECTION));
    }

    /** Returns a version, or the newest version if the name has none. */
    public Optional<LayerVersion> find(final String tenant, final LayerName name)
            throws IOException {
        return find(list(tenant), name);
    }

    private static Optional<LayerVersion> find(final List<LayerVersion> all, final LayerName name) {
        return all.stream().filter(one -> name.matches(one.layer())).findFirst();
    }

    /**
     * Resolves the layers that a function asks for, with Lambda's checks and messages.
     *
     * @param names each {@code NAME:VERSION} or an ARN, whose region is ignored.
     * @param kept the function's current layers, which stay usable after their deletion.
     */
    public List<Layer> resolve(
            final String tenant, final List<String> names, final List<Layer> kept)
            throws IOException {
        if (names.size() > Layer.MAX_PER_FUNCTION) {
            throw new BadCode("Cannot reference more than " + Layer.MAX_PER_FUNCTION + " layers.");
        }
        if (names.isEmpty()) {
            return List.of();
        }
        final List<LayerName> wanted = names.stream().map(LayerName::parse).toList();
        checkDistinct(wanted);
        final List<LayerVersion> all = list(tenant);
        final List<Layer> layers = new ArrayList<>();
        for (final LayerName name : wanted) {
            final Optional<Layer> found = find(all, name).map(LayerVersion::layer);
            if (name.version() == null && found.isPresent()) {
                throw new BadCode(
                        "layer " + name + " needs a version: the newest is " + found.get().title());
            }
            final String title = name.name() + ':' + name.version();
            layers.add(
                    found.or(() -> kept.stream().filter(one -> one.title().equals(title)).findAny())
                            .orElseThrow(() -> new BadCode(doesNotExist(name))));
        }
        Archive.checkTotal(layers, 0);
        return List.copyOf(layers);
    }

    /** Returns Lambda's message for a missing version. */
    public static String doesNotExist(final LayerName name) {
        return "Layer version " + name + " does not exist.";
    }

    private static void checkDistinct(final List<LayerName> wanted) {
        final Map<String, LayerName> seen = new HashMap<>();
        for (final LayerName name : wanted) {
            final LayerName earlier = seen.put(name.name(), name);
            if (earlier != null) {
                throw new BadCode(
                        ("Two different versions of the same layer are not allowed to be referenced in the"
                                        + " same function. %s and %s are versions of the same layer.")
                                .formatted(earlier, name));
            }
        }
    }

    /** Stores the zip as the layer's next version, and creates the layer if necessary. */
    public LayerVersion publish(
            final String tenant,
            final String name,
            final Archive archive,
            final LayerVersion.Details details)
            throws IOException {
        Layer.checkName(name);
        storage.put(tenant, archive.digest(), archive.file());
        final String id = UUID.randomUUID().toString();
        final ObjectNode stored = LayerVersion.toJson(archive, details, id);
        final AtomicReference<LayerVersion> published = new AtomicReference<>();
        documents.change(
                tenant,
                SECTION,
                section -> {
                    final ObjectNode versions = objectIn(objectIn(section, VERSIONS), name);
                    // An attempt that was resent can have succeeded, although it reported a
                    // conflict.
                    if (versions.valueStream()
                            .anyMatch(one -> one.path("id").asText().equals(id))) {
                        return null;
                    }
                    final ObjectNode last = objectIn(section, LAST);
                    final long issued = last.path(name).asLong(section.path(FLOOR).asLong());
                    final long number = 1 + Math.max(issued, storage.versionFloor());
                    last.put(name, number);
                    versions.set(Long.toString(number), stored);
                    published.set(LayerVersion.of(name, number, stored));
                    return "publish-layer:" + published.get().layer().title();
                });
        return published.get();
    }

    /** Deletes a version, and returns whether it existed. Functions that use it keep its zip. */
    public boolean delete(final String tenant, final String name, final long version)
            throws IOException {
        final AtomicBoolean existed = new AtomicBoolean();
        documents.change(
                tenant,
                SECTION,
                section -> {
                    final ObjectNode versions = objectIn(objectIn(section, VERSIONS), name);
                    if (versions.remove(Long.toString(version)) == null) {
                        return null;
                    }
                    existed.set(true);
                    if (versions.isEmpty()) {
                        objectIn(section, VERSIONS).remove(name);
                        dropCounters(section);
                    }
                    return "delete-layer:" + name + ':' + version;
                });
        return existed.get();
    }

    /** Merges the lowest counters of deleted layers into the floor, from which new layers count. */
    private static void dropCounters(final ObjectNode section) {
        final ObjectNode last = objectIn(section, LAST);
        final List<String> deleted =
                last.propertyStream()
                        .map(Map.Entry::getKey)
                        .filter(name -> !section.path(VERSIONS).has(name))
                        .sorted(Comparator.comparingLong(name -> last.get(name).asLong()))
                        .toList();
        for (int i = 0; i < deleted.size() - MAX_DELETED_NAMES; i++) {
            section.put(
                    FLOOR,
                    Math.max(section.path(FLOOR).asLong(), last.remove(deleted.get(i)).asLong()));
        }
    }

    /**
     * Changes the policy of a version.
     *
     * @param edit returns the new statements or throws; it may run several times.
     * @return the changed version, or nothing if it does not exist.
     */
    public Optional<LayerVersion> changePolicy(
            final String tenant,
            final String name,
            final long version,
            final Function<LayerVersion, Map<String, String>> edit)
            throws IOException {
        final String revisionId = UUID.randomUUID().toString();
        final AtomicReference<LayerVersion> changed = new AtomicReference<>();
        documents.change(
                tenant,
                SECTION,
                section -> {
                    final JsonNode json =
                            section.path(VERSIONS).path(name).path(Long.toString(version));
                    changed.set(json.isObject() ? LayerVersion.of(name, version, json) : null);
                    if (changed.get() == null || changed.get().revisionId().equals(revisionId)) {
                        return null;
                    }
                    LayerVersion.putPolicy(
                            (ObjectNode) json, edit.apply(changed.get()), revisionId);
                    changed.set(LayerVersion.of(name, version, json));
                    return "set-layer-policy:" + name + ':' + version;
                });
        return Optional.ofNullable(changed.get());
    }

    private static List<LayerVersion> versionsIn(final ObjectNode section) {
        final List<LayerVersion> all = new ArrayList<>();
        for (final Map.Entry<String, JsonNode> layer : section.path(VERSIONS).properties()) {
            for (final Map.Entry<String, JsonNode> version : layer.getValue().properties()) {
                try {
                    all.add(
                            LayerVersion.of(
                                    layer.getKey(),
                                    Long.parseLong(version.getKey()),
                                    version.getValue()));
                } catch (final IllegalArgumentException ignored) {
                    // An owner can store anything, and one bad entry must not hide the others.
                }
            }
        }
        all.sort(
                Comparator.comparing((LayerVersion one) -> one.layer().name())
                        .thenComparing(one -> one.layer().version(), Comparator.reverseOrder()));
        return all;
    }
}
