package io.berth.front.control;

import io.berth.aws.FunctionName;
import io.berth.client.AdminClient;
import io.berth.client.AdminReply;
import io.berth.client.AdminVersions;
import io.berth.client.DeployOptions;
import io.berth.client.FunctionInfo;
import io.berth.client.FunctionSettings;
import io.berth.client.FunctionVersions;
import io.berth.client.Handovers;
import io.berth.front.cell.CellClients;
import io.berth.front.http.CurrentRequest;
import io.berth.front.http.LambdaError;
import io.berth.schemas.protocol.RejectReason;
import io.berth.wire.NameText;
import io.berth.wire.Qualifier;
import io.berth.wire.Route;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Reads and changes functions in the cluster. A change and the function's {@link StoredFunction
 * notes} are committed atomically, and only if the function is unchanged since it was read;
 * otherwise the change is retried. Blocking and thread-safe.
 */
final class Catalog {
    private static final int ATTEMPTS = 20;
    private static final long PAUSE_NS = 5_000_000;

    /** An admin command that changes a function, based on the state in {@code read}. */
    interface Change {
        Change NOTES = AdminVersions::setDocument;

        AdminReply make(AdminVersions cell, FunctionVersions read);

        /** Runs {@code make}, starting first the sandboxes to which the change moves traffic. */
        default AdminReply handOver(
                final Handovers handovers,
                final FunctionVersions read,
                final Supplier<AdminReply> make) {
            return make.get();
        }

        static Change deploy(final FunctionSettings settings) {
            return new Deploy(settings, DeployOptions.NONE);
        }
    }

    record Deploy(FunctionSettings settings, DeployOptions options) implements Change {
        @Override
        public AdminReply make(final AdminVersions cell, final FunctionVersions read) {
            return cell.deploy(read, settings, options);
        }

        @Override
        public AdminReply handOver(
                final Handovers handovers,
                final FunctionVersions read,
                final Supplier<AdminReply> make) {
            return read.exists()
                    ? handovers.ofFunction(read.tenant(), read.name(), make)
                    : make.get();
        }
    }

    record SetAlias(String alias, Route route) implements Change {
        @Override
        public AdminReply make(final AdminVersions cell, final FunctionVersions read) {
            return cell.setAlias(read, alias, route);
        }

        @Override
        public AdminReply handOver(
                final Handovers handovers,
                final FunctionVersions read,
                final Supplier<AdminReply> make) {
            handovers.beforeAlias(read, alias, route);
            return make.get();
        }
    }

    final CellClients cell;
    final Documents documents;
    final Layers layers;

    private final Consumer<FunctionName> onChange;

    /** Striped locks that serialise this front end's changes to a function, to avoid retries. */
    private final Map<String, Object[]> turns = new ConcurrentHashMap<>();

    Catalog(
            final CellClients cell,
            final Documents documents,
            final Consumer<FunctionName> onChange) {
        this.cell = cell;
        this.documents = documents;
        layers = new Layers(cell);
        this.onChange = onChange;
    }

    StoredFunction read(final FunctionName name) {
        final FunctionVersions versions = versionsOf(name);
        return StoredFunction.of(name, versions, documents.notes(versions));
    }

    /**
     * Reads a function for listing, treating missing notes as empty. Never base a change on the
     * result: a node that is down may still have the notes.
     */
    StoredFunction readForList(final FunctionName name) {
        final FunctionVersions versions = versionsOf(name);
        return StoredFunction.of(name, versions, documents.notesUnlessLost(versions));
    }

    private FunctionVersions versionsOf(final FunctionName name) {
        if (!NameText.isPossible(name.name())) {
            throw name.notFound();
        }
        return cell.ask(admin -> admin.versions().read(name.tenant(), name.name()));
    }

    /** Describes the version that the qualifier refers to; for an alias, its primary version. */
    FunctionInfo describe(final StoredFunction function) {
        final String name = function.versions().nameOf(function.qualifier().route().version());
        final FunctionInfo info =
                cell.ask(admin -> admin.describeFunction(function.name().tenant(), name));
        if (info == null) {
            throw function.name().notFound();
        }
        return info;
    }

    /**
     * Changes a function, retrying on conflict, and returns the number of its newest version.
     *
     * @param plan validates, edits the notes and returns the change; it may run several times.
     */
    int change(final FunctionName name, final Function<StoredFunction, Change> plan) {
        // Tenants share no lock, because a handover holds it for seconds.
        final Object[] locks =
                turns.computeIfAbsent(
                        name.tenant(), first -> Stream.generate(Object::new).limit(64).toArray());
        synchronized (locks[Math.floorMod(name.name().hashCode(), locks.length)]) {
            for (int attempt = 1; attempt <= ATTEMPTS; attempt++) {
                final AdminReply reply = attempt(name, plan);
                if (reply.reason() != RejectReason.ALREADY_EXISTS) {
                    finish(name, reply);
                    return reply.version();
                }
                LockSupport.parkNanos(ThreadLocalRandom.current().nextLong(attempt * PAUSE_NS));
            }
        }
        throw inProgress(name);
    }

    private AdminReply attempt(
            final FunctionName name, final Function<StoredFunction, Change> plan) {
        final StoredFunction function = read(name);
        final Change change = plan.apply(function);
        final FunctionVersions read =
                function.versions().withDocument(documents.store(name.tenant(), function.notes()));
        return change.handOver(
                new Handovers(cell::ask),
                read,
                () -> audited(admin -> change.make(admin.versions(), read)));
    }

    void delete(final FunctionName name) {
        if (!versionsOf(name).exists()) {
            throw name.notFound();
        }
        finish(name, audited(admin -> admin.deleteFunction(name.tenant(), name.name())));
    }

    /** Runs a change so that its audit log entry names the current request's access key. */
    private AdminReply audited(final Function<AdminClient, AdminReply> change) {
        final String accessKeyId = CurrentRequest.accessKeyId();
        return cell.ask(admin -> admin.onBehalfOf(accessKeyId, () -> change.apply(admin)));
    }

    static LambdaError inProgress(final FunctionName name) {
        return LambdaError.conflict(
                "The operation cannot be performed at this time. An update is in progress for resource: "
                        + name.arn());
    }

    private void finish(final FunctionName name, final AdminReply reply) {
        if (reply.isDone()) {
            onChange.accept(name);
            return;
        }
        throw switch (reply.reason()) {
            case UNKNOWN_FUNCTION -> name.notFound();
            case RESERVED_TOO_HIGH ->
                    LambdaError.invalidParameter(
                                    "Specified ReservedConcurrentExecutions for function decreases account's UnreservedConcurrentExecution "
                                            + "below its minimum value of ["
                                            + cell.ask(AdminClient::policy)
                                                    .settings()
                                                    .unreservedFloor()
                                            + "].")
                            .withoutTypeField();
            case PROVISIONED_TOO_HIGH ->
                    LambdaError.invalidParameter(
                            "The provisioned concurrency of all versions may not exceed the function's reserved concurrency, "
                                    + "or the account's limit.");
            case TOO_MANY_FUNCTIONS, TOO_MANY_TENANTS, TOO_MANY_LABELS ->
                    new LambdaError(
                            400,
                            "CodeStorageExceededException",
                            "A cluster limit is reached (%s). A function has at most %s versions and %s aliases."
                                    .formatted(
                                            reply.reason(),
                                            Qualifier.MAX_VERSIONS,
                                            Qualifier.MAX_ALIASES));
            case INVALID_ARGUMENT ->
                    LambdaError.invalidParameter(
                            "The cluster does not accept this name or value for " + name.arn());
            default -> LambdaError.service("The cluster rejected the change: " + reply.reason());
        };
    }
}
