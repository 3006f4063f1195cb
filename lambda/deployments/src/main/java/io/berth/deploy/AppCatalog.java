package io.berth.deploy;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.catalog.TenantDocuments;
import io.berth.catalog.TenantStorage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;

/** The records of one tenant's applications, which are a section of the tenant's document. */
public final class AppCatalog {
    private static final String SECTION = "applications";

    private final TenantStorage storage;
    private final TenantDocuments documents;
    private final String tenant;

    public AppCatalog(final TenantStorage storage, final String tenant) {
        this.storage = storage;
        this.tenant = tenant;
        documents = new TenantDocuments(storage);
    }

    public SortedMap<String, AppRecord> list() throws IOException {
        final SortedMap<String, AppRecord> records = new TreeMap<>();
        documents
                .read(tenant, SECTION)
                .properties()
                .forEach(entry -> records.put(entry.getKey(), parse(entry.getValue())));
        records.values().removeIf(AppRecord.NONE::equals);
        return records;
    }

    /** Returns {@link AppRecord#NONE} if there is no such application. */
    public AppRecord read(final String name) throws IOException {
        return parse(documents.read(tenant, SECTION).path(name));
    }

    /** Replaces a record, unless it is no longer the expected one. Returns whether it did. */
    boolean replace(
            final String name, final AppRecord expected, final AppRecord next, final String note)
            throws IOException {
        final AtomicBoolean isReplaced = new AtomicBoolean();
        documents.change(
                tenant,
                SECTION,
                section -> {
                    final AppRecord found = parse(section.path(name));
                    // An attempt that was resent can have succeeded, although it reported a
                    // conflict.
                    isReplaced.set(found.equals(expected) || found.equals(next));
                    if (!found.equals(expected)) {
                        return null;
                    }
                    if (next.equals(AppRecord.NONE)) {
                        section.remove(name);
                    } else {
                        section.set(name, ReleaseFile.JSON.valueToTree(next));
                    }
                    return note + ':' + name;
                });
        return isReplaced.get();
    }

    public AppRecord.Entry store(final Release release, final int number) throws IOException {
        return new AppRecord.Entry(
                number,
                0,
                storage.put(tenant, ReleaseFile.bytesOf(release)),
                release.archives().stream().map(AppRecord.Zip::new).toList(),
                null);
    }

    /** Records the origin of the current release, unless the record has changed meanwhile. */
    public void recordOrigin(final String name, final AppRecord record, final Origin origin)
            throws IOException {
        if (!origin.equals(record.origin())) {
            replace(
                    name,
                    record,
                    record.finishedWith(record.current().from(origin)),
                    "record-origin");
        }
    }

    /** Returns nothing for null, and for a file that is not a release. */
    public Optional<Release> load(final AppRecord.Entry entry) throws IOException {
        return entry == null
                ? Optional.empty()
                : ReleaseFile.parse(storage.get(tenant, entry.archive()));
    }

    /** Returns the releases whose resources the application may have. */
    public List<Release> known(final AppRecord record) throws IOException {
        final List<Release> releases = new ArrayList<>();
        for (final AppRecord.Entry entry : record.known()) {
            load(entry).ifPresent(releases::add);
        }
        return releases;
    }

    /** An owner can store anything, and one bad record must not hide the others. */
    private static AppRecord parse(final JsonNode json) {
        try {
            return json.isObject()
                    ? ReleaseFile.JSON.treeToValue(json, AppRecord.class)
                    : AppRecord.NONE;
        } catch (final IOException ex) {
            return AppRecord.NONE;
        }
    }
}
