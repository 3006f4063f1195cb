package io.berth.client;

import io.berth.migration.LevelRule;
import io.berth.schemas.protocol.AdminResultDecoder;
import io.berth.schemas.protocol.ChangeServerEncoder;
import io.berth.schemas.protocol.ServerAction;
import io.berth.wire.Downgrade;
import io.berth.wire.ServerAddress;
import io.berth.wire.ServerLimits;
import io.berth.wire.StructureCheck;

/**
 * Attaches, drains and detaches the servers of functions, which only an operator may do. The
 * function must have the kind SERVER. A command for an unknown server is rejected with NO_SERVER.
 */
public final class AdminServers {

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

    private AdminReply send(
            final ServerAction action,
            final int slots,
            final String tenant,
            final String function,
            final String address,
            final String check,
            final String options) {
        final int version = options.isEmpty() ? LevelRule.SERVERS.level() : ServerLimits.POOL_LEVEL;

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
