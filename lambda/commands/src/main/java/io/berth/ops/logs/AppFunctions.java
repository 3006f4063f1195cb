package io.berth.ops.logs;

import io.berth.deploy.AppCatalog;
import io.berth.deploy.AppRecord;
import io.berth.deploy.Release;
import io.berth.ops.admin.AdminSession;
import io.berth.templates.FunctionSpec;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Tells which functions belong to the applications of one tenant. */
public final class AppFunctions {
    private final AppCatalog apps;

    public AppFunctions(final AdminSession session, final String tenant) {
        apps = new AppCatalog(session.catalog(warning -> {}).storage, tenant);
    }

    /** Returns the names of an application's functions, or nothing if it does not exist. */
    public Optional<List<String>> of(final String application) throws IOException {
        final AppRecord record = apps.read(application);
        return record.equals(AppRecord.NONE) ? Optional.empty() : Optional.of(namesIn(record));
    }

    /** Returns the application of each function that has one. */
    public Map<String, String> byFunction() throws IOException {
        final Map<String, String> owners = new HashMap<>();
        for (final Map.Entry<String, AppRecord> app : apps.list().entrySet()) {
            namesIn(app.getValue()).forEach(function -> owners.put(function, app.getKey()));
        }
        return owners;
    }

    private List<String> namesIn(final AppRecord record) throws IOException {
        return apps.known(record).stream()
                .map(Release::functions)
                .flatMap(List::stream)
                .map(FunctionSpec::name)
                .distinct()
                .toList();
    }
}
