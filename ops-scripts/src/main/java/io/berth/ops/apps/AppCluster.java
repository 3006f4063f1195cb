package io.berth.ops.apps;

import io.berth.catalog.LayerCatalog;
import io.berth.catalog.SiteCatalog;
import io.berth.catalog.TenantStorage;
import io.berth.client.FunctionSettings;
import io.berth.client.FunctionVersions;
import io.berth.code.CodeClient;
import io.berth.code.Manifest;
import io.berth.errors.Failure;
import io.berth.events.EventClient;
import io.berth.front.control.StoredNotes;
import io.berth.ops.Output;
import io.berth.ops.cell.AdminSession;
import io.berth.ops.command.ConnectOptions;
import io.berth.schemas.protocol.SandboxKind;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;

/** One tenant's part of a cluster, with the clients that a deployment needs. For one thread. */
final class AppCluster implements AutoCloseable {
    final String tenant;
    final ConnectOptions connection;
    final Output output;
    final AdminSession cell;
    final CodeClient nodes;
    final EventClient events;
    final AppCatalog apps;
    final LayerCatalog layers;
    final SiteCatalog sites;

    private final Set<String> warnings = new HashSet<>();

    /** A function as it is now. Its settings and its manifest are null if it has none. */
    record Live(
            FunctionVersions versions,
            StoredNotes notes,
            FunctionSettings settings,
            Manifest manifest) {}

    private AppCluster(
            final ConnectOptions connection,
            final AdminSession cell,
            final String tenant,
            final Output output) {
        this.tenant = tenant;
        this.connection = connection;
        this.output = output;
        this.cell = cell;
        nodes = connection.code();
        events = connection.events();
        final TenantStorage storage = cell.tenantStorage(nodes);
        apps = new AppCatalog(storage, tenant);
        layers = new LayerCatalog(storage);
        sites = new SiteCatalog(storage);
        if (!storage.hasDocuments()) {
            throw new Failure(TenantStorage.needDocuments("applications"));
        }
    }

    static AppCluster connect(
            final ConnectOptions connection, final String tenant, final Output output) {
        final AdminSession cell = connection.connect();
        try {
            return new AppCluster(connection, cell, tenant, output);
        } catch (final RuntimeException ex) {
            cell.close();
            throw ex;
        }
    }

    /** Reads a function, which need not exist. */
    Live function(final String name) throws IOException {
        // The revision is read first, so it is never newer than the settings.
        final FunctionVersions versions =
                cell.ask("list versions", client -> client.versions().read(tenant, name));
        final FunctionSettings settings =
                versions.exists() ? cell.describeFunction(tenant, name).settings() : null;
        return new Live(
                versions,
                new StoredNotes(nodes, versions),
                settings,
                settings == null || settings.kind() != SandboxKind.PROCESS
                        ? null
                        : nodes.manifest(tenant, settings.code()));
    }

    /** Prints a warning once, however many functions cause it. */
    void warn(final String warning) {
        if (warnings.add(warning)) {
            output.tell("warning: " + warning);
        }
    }

    @Override
    public void close() {
        cell.close();
    }
}
