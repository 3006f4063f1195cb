package io.berth.client;

import io.berth.migration.LevelRule;
import io.berth.schemas.protocol.AdminResultDecoder;
import io.berth.schemas.protocol.ApplyPoolEncoder;
import io.berth.schemas.protocol.BooleanType;
import io.berth.schemas.protocol.ChangeServerEncoder;
import io.berth.schemas.protocol.ServerAction;
import io.berth.wire.Downgrade;
import io.berth.wire.PoolSettings;
import io.berth.wire.ServerAddress;
import io.berth.wire.ServerLimits;
import io.berth.wire.StructureCheck;
import org.agrona.ExpandableArrayBuffer;

/**
 * Attaches, drains and detaches the servers of functions, which only an operator may do. The
 * function must have the kind SERVER. A command for an unknown server is rejected with NO_SERVER.
 */
public final class AdminServers {

    /** A node takes messages of 16 KiB, and the names and digests need the rest. */
    private static final int MOST_POOL_BYTES = 15 << 10;

    private final AdminQuestions questions;

    AdminServers(final AdminQuestions questions) {

        this.questions = questions;
    }

    /** Attaches a server that takes 1 to 10,000 requests at once, or changes its settings. */
    public AdminReply attach(
            final String tenant,
            final String function,
            final ServerAddress server,
            final int slots) {
        if (slots < 1 || slots > ServerLimits.SLOTS) {
            throw new IllegalArgumentException(
                    "a server has 1 to " + ServerLimits.SLOTS + " slots, not " + slots);
        }
        return send(
                ServerAction.ATTACH,
                slots,
                tenant,
                function,
                server.url(),
                server.check(),
                server.options().text());
    }

    /** Sends the server no further calls. {@code server} is its URL, or its worker's name. */
    public AdminReply drain(final String tenant, final String function, final String server) {
        return send(ServerAction.DRAIN, 0, tenant, function, server, "", "");
    }

    public AdminReply undrain(final String tenant, final String function, final String server) {
        return send(ServerAction.UNDRAIN, 0, tenant, function, server, "", "");
    }

    /** Drains the server, and forgets it when its last call has ended. */
    public AdminReply detach(final String tenant, final String function, final String server) {
        return send(ServerAction.DETACH, 0, tenant, function, server, "", "");
    }

    /**
     * Frees the slots that dead workers and silent front ends hold. A server must be done with
     * their requests.
     */
    public AdminReply release(final String tenant, final String function) {
        return send(ServerAction.RELEASE, 0, tenant, function, "", "", "");
    }

    /**
     * Makes an existing function a pool with these settings and, in the same log entry, replaces
     * its tenant's document as {@link AdminDocuments} does.
     */
    public AdminReply apply(
            final String tenant,
            final String function,
            final PoolSettings pool,
            final String expected,
            final String document) {
        final ApplyPoolEncoder message = questions.begin(new ApplyPoolEncoder());
        encode(message, pool).tenant(tenant).name(function).expected(expected).document(document);
        return questions.command("apply pool", message);
    }

    /** Returns whether {@link #apply} can send the settings. */
    public static boolean fit(final PoolSettings pool) {
        return encode(new ApplyPoolEncoder().wrap(new ExpandableArrayBuffer(), 0), pool).limit()
                <= MOST_POOL_BYTES;
    }

    private static ApplyPoolEncoder encode(
            final ApplyPoolEncoder message, final PoolSettings pool) {
        final ApplyPoolEncoder.ServersEncoder servers =
                message.timeoutNs(pool.timeoutNs())
                        .reservedConcurrency(pool.reservedConcurrency())
                        .maxQueued(pool.maxQueued())
                        .serversCount(pool.servers().size());
        PoolSettings.Server previous = null;
        for (final PoolSettings.Server one : pool.servers()) {
            final boolean repeats =
                    previous != null
                            && previous.check().equals(one.check())
                            && previous.models().equals(one.models());
            servers.next()
                    .slots(one.slots())
                    .weight((short) one.weight())
                    .isName(bool(one.isName()))
                    .repeats(bool(repeats))
                    .address(one.address())
                    .check(repeats ? "" : one.check())
                    .models(repeats ? "" : one.models());
            previous = one;
        }
        final ApplyPoolEncoder.TeamsEncoder teams = message.teamsCount(pool.teams().size());
        for (final PoolSettings.Team one : pool.teams()) {
            teams.next()
                    .slots(one.slots())
                    .weight((short) one.weight())
                    .priority((short) one.priority())
                    .name(one.name());
        }
        return message;
    }

    private static BooleanType bool(final boolean value) {
        return value ? BooleanType.TRUE : BooleanType.FALSE;
    }

    private AdminReply send(
            final ServerAction action,
            final int slots,
            final String tenant,
            final String function,
            final String address,
            final String check,
            final String options) {
        final int version =
                options.isEmpty() && action != ServerAction.RELEASE
                        ? LevelRule.SERVERS.level()
                        : ServerLimits.POOL_LEVEL;

        final ChangeServerEncoder message =
                questions
                        .begin(new ChangeServerEncoder())
                        .action(action)
                        .slots(slots)
                        .tenant(tenant)
                        .name(function)
                        .address(address)
                        .check(check)
                        .options(options);
        final int length =
                new Downgrade(StructureCheck.protocol())
                        .to(version, questions.buffer, message.limit());
        return (AdminReply) questions.ask("change server", length, AdminResultDecoder.TEMPLATE_ID);
    }
}
