package io.berth.client;

import io.berth.schemas.protocol.BookingMode;
import io.berth.schemas.protocol.BooleanType;
import io.berth.schemas.protocol.ChangeFunctionEncoder;
import io.berth.schemas.protocol.DeployFunctionEncoder;
import io.berth.schemas.protocol.FunctionAction;
import io.berth.schemas.protocol.HandoverEncoder;
import io.berth.schemas.protocol.HandoverStep;
import io.berth.schemas.protocol.ListVersionsEncoder;
import io.berth.schemas.protocol.RejectReason;
import io.berth.schemas.protocol.VersionPageDecoder;
import io.berth.wire.NameText;
import io.berth.wire.Qualifier;
import io.berth.wire.RecordFields;
import io.berth.wire.Route;
import java.util.ArrayList;
import java.util.List;

/**
 * Manages published versions and aliases through an {@link AdminClient}, on that client's thread.
 * Each change is a compare-and-set against the result of {@link #read}. If the function has changed
 * since, nothing is applied and the reply is ALREADY_EXISTS: read again and retry.
 */
public final class AdminVersions {
    private static final int MAX_READS = 100;

    record Page(
            RejectReason reason,
            long functionId,
            long revision,
            long nextCursor,
            int nextVersion,
            String formerCode,
            String document,
            List<Qualifier> items) {}

    private final AdminClient client;
    private final AdminQuestions questions;

    AdminVersions(final AdminClient client, final AdminQuestions questions) {
        this.client = client;
        this.questions = questions;
    }

    /** Reads a function's versions. Throws if the name is a version's. */
    public FunctionVersions read(final String tenant, final String name) {
        AdminNames.checkName("tenant", tenant);
        AdminNames.checkFunction(name);

        for (int i = 0; i < MAX_READS; i++) {
            final Page first = page(tenant, name, 0);
            final List<Qualifier> all = new ArrayList<>(first.items);
            Page last = first;
            while (last.nextCursor == all.size() && !last.items.isEmpty()) {
                last = page(tenant, name, last.nextCursor);
                all.addAll(last.items);
            }
            if (last.functionId == first.functionId && last.revision == first.revision) {
                return new FunctionVersions(
                        tenant,
                        name,
                        last.functionId,
                        last.revision,
                        last.nextVersion,
                        List.copyOf(all),
                        last.formerCode,
                        last.document);
            }
        }
        throw new AdminException("list versions: the function changes faster than it can be read");
    }

    /**
     * Publishes the function as a new version, unless the newest version is identical. The reply
     * has the version number, or TOO_MANY_FUNCTIONS if the function or cluster is at its limit.
     */
    public AdminReply publish(final FunctionVersions read) {
        return change(read, FunctionAction.PUBLISH, "", Route.to(0), 0);
    }

    /** Creates an alias or changes its route. */
    public AdminReply setAlias(final FunctionVersions read, final String alias, final Route route) {
        if (!Qualifier.isAlias(alias)) {
            throw new IllegalArgumentException(
                    "an alias is 1 to 128 letters, digits, '-' and '_', and not a number: "
                            + alias);
        }
        return change(read, FunctionAction.SET_ALIAS, alias, route, 0);
    }

    /**
     * Sets the provisioned concurrency of a version, or of the versions that an alias routes to.
     */
    public AdminReply provision(
            final FunctionVersions read, final Qualifier of, final int sandboxes) {
        return change(read, FunctionAction.PROVISION, of, sandboxes);
    }

    /**
     * Rolls an alias back to the version that last received all its calls, or {@code $LATEST} back
     * to its previous deployment. Given a version, makes the function run that version's code.
     */
    public AdminReply rollBack(final FunctionVersions read, final Qualifier what) {
        return change(read, FunctionAction.ROLL_BACK, what, 0);
    }

    /** Deletes an alias, or a version that no alias refers to. */
    public AdminReply delete(final FunctionVersions read, final Qualifier what) {
        return change(read, FunctionAction.DELETE, what, 0);
    }

    /** Stores only the document set by {@link FunctionVersions#withDocument}. */
    public AdminReply setDocument(final FunctionVersions read) {
        return change(read, FunctionAction.DOCUMENT, "", Route.to(0), 0);
    }

    /**
     * Like {@link AdminClient#createFunction}, but only if the function is unchanged since read.
     */
    public AdminReply deploy(final FunctionVersions read, final FunctionSettings settings) {
        return deploy(read, settings, DeployOptions.NONE);
    }

    /** Applies the settings and the options atomically, in one Raft log entry. */
    public AdminReply deploy(
            final FunctionVersions read,
            final FunctionSettings settings,
            final DeployOptions options) {
        final String tenant = settings.tenant();
        AdminNames.checkNewName(
                "tenant",
                tenant,
                NameText.tenantFault(tenant),
                () -> client.describeTenant(tenant) != null);
        AdminNames.checkNewName(
                "function", settings.name(), NameText.fault(settings.name()), read::exists);

        final DeployFunctionEncoder message =
                RecordFields.write(settings, questions.begin(new DeployFunctionEncoder()))
                        .functionId(read.functionId())
                        .revision(read.revision())
                        .perSandbox(options.perSandbox())
                        .setsBookings(
                                options.bookings() == null ? BooleanType.FALSE : BooleanType.TRUE)
                        .bookingMode(
                                options.bookings() == null ? BookingMode.AUTO : options.bookings())
                        .publish(options.publish() ? BooleanType.TRUE : BooleanType.FALSE)
                        .isolatesTenantIds(
                                options.isolatesTenantIds() ? BooleanType.TRUE : BooleanType.FALSE)
                        .document(read.document());
        return AdminException.deploying(
                settings, () -> questions.command("deploy function", message));
    }

    /** Takes one step of a handover, and returns how many sandboxes are not ready yet. */
    int handover(
            final String tenant, final String name, final HandoverStep step, final int sandboxes) {
        return questions
                .command(
                        "hand over",
                        questions
                                .begin(new HandoverEncoder())
                                .sandboxes(sandboxes)
                                .step(step)
                                .tenant(tenant)
                                .name(name))
                .version();
    }

    private AdminReply change(
            final FunctionVersions read,
            final FunctionAction action,
            final Qualifier what,
            final int provisioned) {
        return change(read, action, what.isAlias() ? what.name() : "", what.route(), provisioned);
    }

    private AdminReply change(
            final FunctionVersions read,
            final FunctionAction action,
            final String alias,
            final Route route,
            final int provisioned) {
        return questions.command(
                "change function",
                RecordFields.write(route, questions.begin(new ChangeFunctionEncoder()))
                        .functionId(read.functionId())
                        .revision(read.revision())
                        .provisioned(provisioned)
                        .action(action)
                        .tenant(read.tenant())
                        .name(read.name())
                        .alias(alias)
                        .document(read.document()));
    }

    private Page page(final String tenant, final String name, final long cursor) {
        final Page page =
                questions.info(
                        "list versions",
                        questions
                                .begin(new ListVersionsEncoder())
                                .cursor(cursor)
                                .tenant(tenant)
                                .name(name),
                        VersionPageDecoder.TEMPLATE_ID);
        return switch (page.reason) {
            case NONE, UNKNOWN_FUNCTION -> page;
            case INVALID_ARGUMENT ->
                    throw new AdminException(name + " is a version: name its function");
            default -> throw new AdminException("list versions: refused, " + page.reason);
        };
    }

    static Page pageOf(final VersionPageDecoder page) {
        final List<Qualifier> items = new ArrayList<>();
        page.qualifiers().forEach(one -> items.add(RecordFields.read(Qualifier.class, one)));
        return new Page(
                page.reason(),
                page.functionId(),
                page.revision(),
                page.nextCursor(),
                page.nextVersion(),
                page.formerCode(),
                page.document(),
                items);
    }
}
