package io.berth.functions;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.aws.FunctionName;
import io.berth.catalog.Catalog;
import io.berth.catalog.Change;
import io.berth.catalog.StoredFunction;
import io.berth.client.AdminClient;
import io.berth.client.FunctionSettings;
import io.berth.client.FunctionVersions;
import io.berth.errors.Failure;
import io.berth.manifest.Manifest;
import io.berth.packaging.RuntimeChoice;
import io.berth.storage.Sha256;
import io.berth.wire.Qualifier;
import java.time.Duration;
import java.util.Optional;

/**
 * Keeps each function's {@link ImportStatus}, and refuses the changes that it rules out. Methods
 * block.
 */
public final class ImportNotes {
    /** A running import has failed once its status is this old by the cluster's clock. */
    public static final Duration LEASE = Duration.ofMinutes(2);

    private static final String NOTE = "Import";

    private final Catalog catalog;

    ImportNotes(final Catalog catalog) {
        this.catalog = catalog;
    }

    /**
     * Returns the import that is running, or that has failed since the function's last deployment.
     */
    public Optional<ImportStatus> of(final StoredFunction function) {
        return Optional.of(function.as(null).note(NOTE))
                .filter(JsonNode::isObject)
                .map(note -> ImportStatus.parse(note, nowNs()));
    }

    /** Returns the import that has announced a version which does not exist. */
    public Optional<ImportStatus> ofVersion(final StoredFunction version) {
        return version.exists()
                ? Optional.empty()
                : of(version)
                        .filter(
                                status ->
                                        Qualifier.nameOf(status.version())
                                                .equals(version.name().qualifier()));
    }

    /** Edits the notes within {@link Catalog#change}, and restarts the lease. */
    public void set(final StoredFunction function, final ImportStatus status) {
        function.edit().set(NOTE, status.toJson(nowNs() + LEASE.toNanos()));
    }

    /** Edits the notes within {@link Catalog#change}. */
    public void remove(final StoredFunction function) {
        function.edit().remove(NOTE);
    }

    /** Throws a conflict, in Lambda's words, if an import is running. */
    public void requireNone(final StoredFunction function) {
        if (of(function).filter(ImportStatus::isRunning).isPresent()) {
            throw new Failure(
                    Failure.Kind.CONFLICT,
                    "The operation cannot be performed at this time. An update is in progress for resource: "
                            + function.as(null).name().arn());
        }
    }

    private long nowNs() {
        return catalog.admin.ask(AdminClient::status).clusterTimeNs();
    }

    /**
     * Checks a change that publishes a function or replaces its manifest, and returns the function
     * with the notes to commit.
     */
    FunctionVersions admit(
            final FunctionName name,
            final FunctionVersions read,
            final FunctionSettings current,
            final Change change) {
        if (!ImageCatalog.isImage(current)) {
            return read;
        }
        final StoredFunction function =
                new StoredFunction(name.withQualifier(null), read, catalog.files::notesUnlessLost);
        requireNone(function);
        final boolean lacksImage =
                ImageCatalog.lacksImage(
                        change instanceof final Change.Deploy deploy ? deploy.settings() : current);
        if (lacksImage && change.publishes()) {
            throw new Failure(
                    Failure.Kind.CONFLICT,
                    "function "
                            + name.name()
                            + " has no image, because its import failed: deploy an image first");
        }
        if (change instanceof final Change.RollBack back
                && back.what().route().version() == 0
                && formerLacksImage(read, current)) {
            throw new Failure(
                    Failure.Kind.CONFLICT,
                    "function "
                            + name.name()
                            + " has nothing to go back to, because it had no image before");
        }
        if (lacksImage || of(function).isEmpty()) {
            return read;
        }
        remove(function);
        return function.edited(catalog.files);
    }

    private boolean formerLacksImage(final FunctionVersions read, final FunctionSettings current) {
        final Manifest former =
                Sha256.isDigest(read.formerCode())
                        ? Manifests.unlessLost(
                                catalog, current.with(s -> s.code = read.formerCode()))
                        : null;
        return former != null && RuntimeChoice.lacksImage(former);
    }
}
