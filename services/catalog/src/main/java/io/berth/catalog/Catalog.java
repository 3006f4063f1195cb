package io.berth.catalog;

import io.berth.aws.FunctionName;
import io.berth.client.AdminReply;
import io.berth.client.ClusterHandle;
import io.berth.client.FunctionInfo;
import io.berth.client.FunctionVersions;
import io.berth.client.Handovers;
import io.berth.code.CodeClient;
import io.berth.control.AnyNode;
import io.berth.errors.Failure;
import io.berth.schemas.protocol.RejectReason;
import io.berth.wire.NameText;
import io.berth.wire.Qualifier;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The one owner of functions. Every change is committed with the function's notes in one log entry,
 * and only if the function is unchanged since it was read. Methods block, throw {@link Failure} or
 * {@code UserError}, and are as thread-safe as the {@link Admin}.
 */
public final class Catalog {
    public final Admin admin;
    public final AnyNode nodes;
    public final CodeClient code;
    public final TenantStorage storage;
    public final FunctionFiles files;

    public final TenantIsolationMode tenantIsolation = new TenantIsolationMode(this);
    private final CatalogExtension extension;
    private final Retries retries = new Retries();
    private Consumer<FunctionName> onChange = name -> {};

    /**
     * @param timeout how long a request waits for the event store.
     * @param isServer whether the process lives on, so that it can cache more and finish work in
     *     the background.
     */
    public Catalog(
            final Admin admin,
            final ClusterHandle cluster,
            final Duration timeout,
            final boolean isServer,
            final Consumer<String> warnings) {
        this.admin = admin;
        nodes = new AnyNode(cluster.ingress(), cluster::identity);
        code = new CodeClient(cluster.ingress(), cluster::identity);
        storage = TenantStorage.of(code, admin);
        files = new FunctionFiles(code, isServer);
        extension =
                ServiceLoader.load(CatalogExtension.Provider.class, Catalog.class.getClassLoader())
                        .findFirst()
                        .map(
                                provider ->
                                        provider.extend(this, cluster, timeout, isServer, warnings))
                        .orElseGet(() -> new BalancerCatalog(nodes, warnings));
    }

    public CatalogExtension extension() {
        return extension;
    }

    /** Sets the listener for this catalog's own changes. Call it before the first one. */
    public void onChange(final Consumer<FunctionName> listener) {
        onChange = listener;
    }

    /** Reads a function, which need not exist. */
    public StoredFunction read(final FunctionName name) {
        return new StoredFunction(name, versionsOf(name), files::notes);
    }

    /**
     * Treats missing notes as empty. Base no change on the result: a node that is down may have
     * them.
     */
    public StoredFunction readForList(final FunctionName name) {
        return new StoredFunction(name, versionsOf(name), files::notesUnlessLost);
    }

    private FunctionVersions versionsOf(final FunctionName name) {
        if (!NameText.isPossible(name.name())) {
            throw name.notFound();
        }
        return admin.ask(client -> client.versions().read(name.tenant(), name.name()));
    }

    /** Returns whether the function, version or alias exists. */
    public boolean has(final FunctionName name) {
        return NameText.isPossible(name.name())
                && (name.isLatest() ? find(name) != null : read(name).exists());
    }

    /** Returns a function or published version, or null if there is none. */
    public FunctionInfo find(final FunctionName name) {
        return admin.ask(client -> client.describeFunction(name.tenant(), name.inCluster()));
    }

    /** Describes the version that the qualifier refers to; for an alias, its primary version. */
    public FunctionInfo describe(final StoredFunction function) {
        return Optional.ofNullable(
                        find(function.asVersion(function.qualifier().route().version()).name()))
                .orElseThrow(function.name()::notFound);
    }

    /**
     * Changes a function, and returns the number of its newest version.
     *
     * @param plan validates, edits the notes and returns the change. It runs again after a
     *     conflict.
     */
    public int change(final FunctionName name, final Function<StoredFunction, Change> plan) {
        final Retries.Attempt<Integer, Failure> attempt =
                () -> {
                    final StoredFunction function = read(name);
                    final Change change = plan.apply(function);
                    return attempt(function.edited(files), name, change);
                };
        return retries.run(name.tenant(), name.name(), attempt)
                .orElseThrow(() -> new ChangeRejected(name, RejectReason.ALREADY_EXISTS));
    }

    /** Changes only the notes of a function. */
    public void edit(final FunctionName name, final Consumer<StoredFunction> edit) {
        change(
                name,
                function -> {
                    edit.accept(function);
                    return Change.NOTES;
                });
    }

    /** Makes a change that is right only for the state that was read, and so is not retried. */
    public int apply(final FunctionVersions read, final Change change) {
        final FunctionName name = new FunctionName(read.tenant(), read.name());
        return attempt(read, name, change)
                .orElseThrow(() -> new ChangeRejected(name, RejectReason.ALREADY_EXISTS));
    }

    private Optional<Integer> attempt(
            final FunctionVersions read, final FunctionName name, final Change change) {

        final FunctionInfo current =
                (change.redeploys() || change.publishes()) && read.exists()
                        ? find(name.withQualifier(null))
                        : null;
        if (current != null) {
            ServerFunctions.check(current.settings(), change);
        }
        final FunctionInfo before = change.redeploys() ? current : null;
        final Change checked =
                change instanceof final Change.Deploy deploy
                        ? tenantIsolation.admit(deploy, before)
                        : change;
        final boolean changesCode =
                change instanceof final Change.Deploy deploy
                        ? before == null
                                || !before.settings().code().equals(deploy.settings().code())
                        : change.redeploys();
        final FunctionVersions admitted =
                current != null && (changesCode || change.publishes())
                        ? extension.admit(name, read, current.settings(), change)
                        : read;
        if (changesCode) {
            extension.beforeNewCode(name, before);
        }
        final Supplier<AdminReply> make =
                () -> admin.change(client -> checked.make(client.versions(), admitted));
        change.prepare(new Handovers(admin), read);
        final AdminReply reply = new Handovers(admin).ofFunction(before, make);
        if (reply.reason() == RejectReason.ALREADY_EXISTS) {
            return Optional.empty();
        }
        require(name, reply);
        if (changesCode) {
            extension.afterNewCode(name, before, change);
        }
        return Optional.of(reply.version());
    }

    /**
     * Deletes a function, version or alias with its event settings. Only the function must exist.
     * It refuses a function or alias while the event store is down.
     */
    public void delete(final FunctionName name) {
        // A version's number is not used again while its function exists.
        if (name.qualifier() == null || !name.qualifier().matches("\\d+")) {
            extension.requireRemovable(name);
        }
        deleteRegardless(name);
    }

    /** Like {@link #delete}, but only warns if the event settings remain. */
    public void deleteRegardless(final FunctionName name) {
        if (name.qualifier() == null) {
            final FunctionInfo before = NameText.isPossible(name.name()) ? find(name) : null;
            require(
                    name,
                    admin.change(client -> client.deleteFunction(name.tenant(), name.name())));
            if (before != null && before.settings().takesHttp()) {
                ServerFunctions.forgetPool(this, name);
            }
        } else {
            change(name, Catalog::deletion);
        }
        extension.onDeleted(name);
    }

    private static Change deletion(final StoredFunction function) {
        if (!function.existing().exists()) {
            return Change.NOTES;
        }
        final Qualifier what = function.qualifier();
        final List<String> aliases = function.versions().aliasesOf(what.route().version());
        if (!what.isAlias() && !aliases.isEmpty()) {
            throw new VersionInUse(function.name().inCluster(), aliases);
        }
        return (cluster, read) -> cluster.delete(read, what);
    }

    private void require(final FunctionName name, final AdminReply reply) {
        if (!reply.isDone()) {
            throw new ChangeRejected(name, reply.reason());
        }
        onChange.accept(name);
    }
}
