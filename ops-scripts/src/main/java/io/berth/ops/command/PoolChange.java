package io.berth.ops.command;

import io.berth.aws.FunctionName;
import io.berth.catalog.Change;
import io.berth.catalog.ServerFunctions;
import io.berth.document.DocumentException;
import io.berth.errors.Errors;
import io.berth.errors.Failure;
import io.berth.errors.UserError;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.cli.Output;
import io.berth.ops.pools.PoolDifference;
import io.berth.ops.pools.PoolFile;
import io.berth.ops.pools.PoolSpec;
import io.berth.ops.pools.StoredPool;
import io.berth.placement.view.ServerStatus;
import io.berth.schemas.protocol.RejectReason;
import io.berth.wire.PoolSettings;
import io.berth.wire.ServerLimits;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Makes a pool match its file, in one entry of the Raft log. */
public final class PoolChange {
    private static final int ATTEMPTS = 5;

    private final AdminSession cell;
    private final PoolFile file;
    private final PoolSpec wanted;
    private final Output output;

    /**
     * @param before null for a new pool.
     * @param changes one line for each difference.
     */
    public record Result(PoolSpec before, List<String> changes) {}

    public PoolChange(final AdminSession cell, final PoolFile file, final Output output) {
        this.cell = cell;
        this.file = file;
        this.output = output;
        wanted = file.spec();
    }

    /** Throws {@link UserError} if the file is invalid. */
    public static PoolFile read(final Path path) {
        try {
            return new PoolFile(path);
        } catch (final DocumentException ex) {
            throw new UserError(ex.getMessage(), ex);
        }
    }

    /** Returns without waiting for servers or front ends. */
    public Result apply(final boolean isDryRun) {
        cell.requireLevel(ServerLimits.POOL_LEVEL, "berth apply");
        final ServerList list = new ServerList(cell, wanted.tenant(), wanted.name());
        try {
            for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
                final StoredPool stored =
                        new StoredPool(
                                cell.catalog(output::warn),
                                new FunctionName(wanted.tenant(), wanted.name()),
                                list::readAsOperator);
                final PoolSpec before = stored.specWith(wanted.site());
                Optional.ofNullable(before).ifPresent(file::checkAgainst);
                final List<String> changes =
                        PoolDifference.between(before, stored.stage(file, output::tell));
                final List<ServerStatus> attached = list.read().servers();
                refuseChangeOfDns(attached);
                refuseDuplicates(attached);
                if (changes.isEmpty() || isDryRun || commit(stored)) {
                    return new Result(before, changes);
                }
            }
        } catch (final DocumentException ex) {
            throw new UserError(ex.getMessage(), ex);
        } catch (final IOException ex) {
            throw new Failure("cannot apply " + file.path() + ": " + Errors.reason(ex), ex);
        }
        throw new Failure("the routes of tenant " + wanted.tenant() + " keep changing: try again");
    }

    /**
     * The same machine would get new slots while its old ones drain, or else have none meanwhile.
     */
    private void refuseChangeOfDns(final List<ServerStatus> attached) {
        for (final PoolSettings.Server server : wanted.balanced().servers()) {
            if (attached.stream()
                    .anyMatch(one -> server.address().equals(urlOf(one, !server.isName())))) {
                throw file.errorAt(
                        server.address(),
                        "%s is attached with 'dns: %s': keep that setting, or remove the server in one apply and add it in the next"
                                .formatted(server.address(), !server.isName()));
            }
        }
    }

    static String urlOf(final ServerStatus server, final boolean byName) {
        return byName ? server.settings().name() : server.address();
    }

    private void refuseDuplicates(final List<ServerStatus> attached) {
        if (!file.allowsDuplicates()) {
            // Once a name is attached, the leader leaves out its addresses that others have.
            final List<String> names = attached.stream().map(one -> urlOf(one, true)).toList();
            final List<String> urls =
                    wanted.balanced().servers().stream()
                            .map(PoolSettings.Server::address)
                            .filter(url -> !names.contains(url))
                            .toList();
            new ServerList(cell, "", "")
                    .findDuplicate(wanted.tenant(), wanted.name(), urls)
                    .ifPresent(
                            twin -> {
                                throw file.errorAt(
                                        twin.url(),
                                        twin.problem()
                                                + ": remove that server in a change of its own first, or set 'allow-duplicate: true'");
                            });
        }
    }

    /** Returns false if someone else has changed the tenant's document meanwhile. */
    private boolean commit(final StoredPool stored) throws IOException {
        if (!stored.exists()) {
            cell.catalog(output::warn)
                    .change(
                            new FunctionName(wanted.tenant(), wanted.name()),
                            read -> {
                                if (read.exists()) {
                                    throw new Failure(
                                            "someone else has just created "
                                                    + wanted.title()
                                                    + ": try again");
                                }
                                return new Change.Deploy(
                                        ServerFunctions.defaults(
                                                wanted.tenant(), wanted.name(), true));
                            });
        }
        final RejectReason reason = stored.commit(cell, wanted.balanced()).reason();
        if (reason != RejectReason.NONE && !stored.exists()) {
            cell.deleteFunction(wanted.tenant(), wanted.name());
        }
        return switch (reason) {
            case NONE -> true;
            case ALREADY_EXISTS -> false;
            case RESERVED_TOO_HIGH ->
                    throw file.errorAt(
                            "limit",
                            "the limit is reserved of the tenant's concurrency, which has too little left: raise that with 'berth tenants set'");
            case TOO_MANY_SANDBOXES ->
                    throw file.errorAt(
                            "servers",
                            "a pool has at most %d servers and names, with those that still drain, and a cluster %d: remove some first"
                                    .formatted(
                                            ServerLimits.PER_FUNCTION, ServerLimits.PER_CLUSTER));
            case TOO_MANY_TENANTS ->
                    throw file.errorAt(
                            "teams",
                            "a cluster has at most " + ServerLimits.TEAMS_PER_CLUSTER + " teams");
            default ->
                    throw new Failure(
                            "cannot apply "
                                    + file.path()
                                    + ": the cluster responds with "
                                    + reason);
        };
    }
}
