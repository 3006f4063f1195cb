package io.berth.front.lambda;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.berth.catalog.TenantStorage;
import io.berth.deploy.AppCatalog;
import io.berth.deploy.AppRecord;
import io.berth.deploy.Release;
import io.berth.deploy.ReleaseFile;
import io.berth.routes.Site;
import io.berth.storage.Sha256;
import io.berth.templates.FunctionSpec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Lists a tenant's applications for the web console. It names parameters but never shows their
 * values, nor the outputs and variables that may contain them. Blocking and thread-safe.
 */
final class ApplicationList {
    /** The names that all cached releases may have together. */
    private static final int CACHED_NAMES = 50_000;

    private final TenantStorage storage;

    /** By digest and tenant. The files are immutable, and parsing one can take a second. */
    private final Cache<String, Contents> cached =
            Caffeine.newBuilder()
                    .executor(Runnable::run)
                    .maximumWeight(CACHED_NAMES)
                    .weigher((String key, Contents contents) -> contents.names())
                    .build();

    /** The response. */
    record Result(List<Application> applications) {}

    /**
     * @param state {@link AppRecord#state}.
     * @param current null if no deployment has finished.
     * @param previous null if there is none.
     * @param unfinished the releases that are being deployed, or whose deployment was interrupted.
     */
    record Application(
            String name,
            String state,
            ReleaseRow current,
            ReleaseRow previous,
            List<ReleaseRow> unfinished) {}

    /**
     * @param deployedAtMs 0 for an unfinished release.
     * @param changed the functions whose code or settings differ from the release before it.
     */
    record ReleaseRow(
            int number,
            long deployedAtMs,
            boolean isDamaged,
            List<String> functions,
            List<String> changed,
            int routes,
            int triggers,
            List<String> parameters) {}

    /** {@code functions} has a digest of each function, which could betray a variable's value. */
    private record Contents(
            boolean isDamaged,
            SortedMap<String, String> functions,
            int routes,
            int triggers,
            List<String> parameters) {
        static final Contents NONE = new Contents(true, new TreeMap<>(), 0, 0, List.of());

        int names() {
            return 1 + functions.size() + parameters.size();
        }
    }

    ApplicationList(final TenantStorage storage) {
        this.storage = storage;
    }

    Result read(final String tenant) throws IOException {
        final List<Application> all = new ArrayList<>();
        for (final Map.Entry<String, AppRecord> one :
                new AppCatalog(storage, tenant).list().entrySet()) {
            all.add(describe(tenant, one.getKey(), one.getValue()));
        }
        return new Result(all);
    }

    private Application describe(final String tenant, final String name, final AppRecord record)
            throws IOException {
        final List<ReleaseRow> unfinished = new ArrayList<>();
        for (final AppRecord.Entry entry : record.unfinished()) {
            unfinished.add(rowOf(tenant, entry, record.current()));
        }
        return new Application(
                name,
                record.state(),
                rowOf(tenant, record.current(), record.previous()),
                rowOf(tenant, record.previous(), null),
                unfinished);
    }

    private ReleaseRow rowOf(
            final String tenant, final AppRecord.Entry entry, final AppRecord.Entry earlier)
            throws IOException {
        if (entry == null) {
            return null;
        }
        final Contents contents = load(tenant, entry);
        final Map<String, String> before =
                earlier == null ? Map.of() : load(tenant, earlier).functions();
        return new ReleaseRow(
                entry.number(),
                entry.deployedAtMs(),
                contents.isDamaged(),
                List.copyOf(contents.functions().keySet()),
                contents.functions().keySet().stream()
                        .filter(before::containsKey)
                        .filter(name -> !before.get(name).equals(contents.functions().get(name)))
                        .toList(),
                contents.routes(),
                contents.triggers(),
                contents.parameters());
    }

    private Contents load(final String tenant, final AppRecord.Entry entry) throws IOException {
        final String key = entry.archive() + tenant;
        Contents contents = cached.getIfPresent(key);
        if (contents == null) {
            final Optional<Release> release = new AppCatalog(storage, tenant).load(entry);
            contents = release.isPresent() ? contentsOf(release.get()) : Contents.NONE;
            cached.put(key, contents);
        }
        return contents;
    }

    private static Contents contentsOf(final Release release) throws IOException {
        final SortedMap<String, String> functions = new TreeMap<>();
        for (final FunctionSpec function : release.functions()) {
            if (function.name() == null) {
                return Contents.NONE;
            }
            final String stored =
                    ReleaseFile.JSON.writeValueAsString(function)
                            + release.functionCode().get(function.name())
                            + layerCodeOf(function, release);
            functions.put(function.name(), Sha256.of(stored.getBytes(UTF_8)));
        }
        return new Contents(
                false,
                functions,
                release.sites().stream().map(Site::routes).mapToInt(List::size).sum(),
                release.schedules().size() + release.mappings().size(),
                release.parameters().keySet().stream().sorted().toList());
    }

    private static List<Release.Code> layerCodeOf(
            final FunctionSpec function, final Release release) {
        return function.layers() == null
                ? List.of()
                : function.layers().stream()
                        .map(layer -> release.layerCode().get(String.valueOf(layer)))
                        .toList();
    }
}
