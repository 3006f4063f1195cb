package io.berth.ops.events;

import io.berth.events.QueueInfo;
import io.berth.events.Target;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.FunctionOptions;
import io.berth.text.PlainText;
import java.util.List;
import java.util.UUID;
import picocli.CommandLine.Option;

/** A command that acts on a tenant's part of the event store. */
abstract class TenantCommand extends StoreCommand {
    static final String FUNCTION_HELP = "The function, as NAME or TENANT/NAME.";

    @Option(
            names = "--tenant",
            paramLabel = "TENANT",
            order = 0,
            description = FunctionOptions.TENANT_HELP)
    String givenTenant;

    final String tenant() {
        return new FunctionOptions(givenTenant, "").tenant();
    }

    /** Resolves {@code [TENANT/]NAME[:QUALIFIER]}. */
    final Target target(final String name) {
        final FunctionOptions function = new FunctionOptions(givenTenant, name);
        function.resolve(connection);
        return Target.of(function.tenant(), function.name());
    }

    /** Like {@link #target}, for a command that cannot tell a function's versions apart. */
    final Target queueOf(final String name) {
        Checks.check(
                !name.contains(":"),
                "all versions of a function share one queue: name it without a version or alias");
        return target(name);
    }

    final List<QueueInfo> queues(final String tenant) {
        return read(cursor -> store().queues(tenant, cursor), Long.MAX_VALUE);
    }

    static UUID eventId(final String text) {
        Checks.check(
                text.strip().matches("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}"),
                "'"
                        + PlainText.printable(text)
                        + "' is not an event ID, which has 36 characters; 'berth events list NAME' shows a function's events, and replay and cancel take --function NAME");
        return UUID.fromString(text.strip());
    }
}
