package io.berth.ops.command;

import io.berth.client.HeldCallsInfo;
import io.berth.client.InvocationInfo;
import io.berth.concurrent.Await;
import io.berth.errors.Failure;
import io.berth.errors.UserError;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.admin.Reports;
import io.berth.ops.cli.HelpCommand;
import io.berth.ops.cli.Subcommands;
import io.berth.ops.output.TextTable;
import io.berth.schemas.protocol.InvocationState;
import io.berth.text.PlainText;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code berth invocations …}. */
@Command(
        name = "invocations",
        description = "Lists, describes and cancels open invocations.",
        synopsisSubcommandLabel = "COMMAND")
@Subcommands({
    InvocationsCommand.ListCommand.class,
    InvocationsCommand.DescribeCommand.class,
    InvocationsCommand.CancelCommand.class,
    HelpCommand.class
})
public final class InvocationsCommand {
    /** A command about one open invocation. */
    abstract static class InvocationCommand extends AdminCommand {
        @Parameters(
                index = "0",
                paramLabel = "ID",
                description =
                        "Id of the invocation, as 'berth invocations list' and the client library show it.")
        private String text;

        long id;

        @Override
        final void check() {
            try {
                id = Long.parseUnsignedLong(text);
            } catch (final NumberFormatException ex) {
                throw new UserError(
                        "ID: '" + text + "' is not an invocation id (a whole number)", ex);
            }
        }

        final String name() {
            return Long.toUnsignedString(id);
        }

        /** Returns the invocation, or throws if it is not open. */
        final InvocationInfo find(final AdminSession cell) {
            final InvocationInfo found = cell.describeInvocation(id);
            if (found == null) {
                throw notOpen();
            }
            return found;
        }

        final Failure notOpen() {
            return new Failure(
                    "invocation "
                            + name()
                            + " is not open: it has finished or never existed; see 'berth explain "
                            + name()
                            + "'");
        }
    }

    @Command(
            name = "list",
            description =
                    "Lists open invocations, with the worker of each or the reason why it is queued.")
    static final class ListCommand extends AdminCommand {
        @Option(
                names = "--tenant",
                paramLabel = "TENANT",
                description = "Show only this tenant's invocations.")
        private String tenant;

        @Option(
                names = "--function",
                paramLabel = "NAME",
                description = "Show only invocations of functions with this name.")
        private String function;

        @Override
        Map<String, ?> ask(final AdminSession cell) {
            final List<InvocationInfo> invocations =
                    cell.listInvocations().stream().filter(this::isWanted).toList();
            if (invocations.isEmpty()) {
                out.println("no open invocations");
            } else {
                print(invocations);
            }
            final List<HeldCallsInfo> held =
                    cell.listHeldCalls().stream()
                            .filter(one -> isWanted(one, invocations))
                            .toList();
            for (final HeldCallsInfo one : held) {
                out.printf(
                        "client %s last reported %d more calls queued locally, for all functions%n",
                        Long.toUnsignedString(one.clientId()), one.calls());
            }
            final Map<String, Object> report = new LinkedHashMap<>();
            report.put("invocations", invocations.stream().map(Reports::of).toList());
            report.put("heldBack", held.stream().map(Reports::of).toList());
            return report;
        }

        private boolean isWanted(final HeldCallsInfo held, final List<InvocationInfo> shown) {
            return tenant == null && function == null
                    || shown.stream().anyMatch(one -> one.clientId() == held.clientId());
        }

        private boolean isWanted(final InvocationInfo invocation) {
            return (tenant == null || tenant.equals(invocation.tenant()))
                    && (function == null || function.equals(invocation.function()));
        }

        private void print(final List<InvocationInfo> invocations) {
            TextTable.of(invocations)
                    .column(
                            "INVOCATION",
                            one -> isLost(one) ? "-" : Long.toUnsignedString(one.invocationId()))
                    .column("TENANT", InvocationInfo::tenant)
                    .column("FUNCTION", InvocationInfo::function)
                    .column(
                            "STATE",
                            one -> one.cancelling() ? one.state() + " (cancelling)" : one.state())
                    .column("POSITION", one -> isPlaced(one) ? "-" : one.position())
                    .column("WAITS FOR", one -> isPlaced(one) ? "-" : one.cause())
                    .column("WORKER", one -> isPlaced(one) ? one.worker() : "-")
                    .column("AGE MS", one -> isLost(one) ? "-" : one.ageNs() / 1_000_000)
                    .column(
                            "DEADLINE IN MS",
                            one -> one.booking() == null ? one.remainingNs() / 1_000_000 : "-")
                    .column("BOOKING", one -> booking(one.booking()))
                    .print(out);
            if (invocations.stream().anyMatch(one -> one.booking() != null)) {
                out.println(Reports.AS_LAST_TOLD);
            }
            invocations.stream()
                    .map(one -> Reports.meaning(one.cause()))
                    .filter(Objects::nonNull)
                    .distinct()
                    .forEach(out::println);
            if (invocations.stream().anyMatch(ListCommand::isLost)) {
                out.println(
                        "LOST: the caller has been notified, and the slot stays in use until the time shown; if the machine is "
                                + "gone, 'berth workers forget WORKER' frees the slot");
            }
        }

        private static String booking(final InvocationInfo.Booking booking) {
            if (booking == null) {
                return "-";
            }
            return Reports.use(booking)
                    + (booking.lastRun() == 0 ? "" : ", run " + booking.lastRun())
                    + (booking.ending() ? ", ending" : "");
        }

        private static boolean isLost(final InvocationInfo one) {
            return one.state() == InvocationState.LOST;
        }

        private static boolean isPlaced(final InvocationInfo one) {
            return one.state() == InvocationState.PLACED || isLost(one);
        }
    }

    @Command(
            name = "describe",
            description =
                    "Shows an open invocation's state, its position in the queue, and why it is waiting.")
    static final class DescribeCommand extends InvocationCommand {
        @Override
        Map<String, ?> ask(final AdminSession cell) {
            return show(Reports.of(find(cell)));
        }
    }

    @Command(
            name = "cancel",
            description = {
                "Cancels an open invocation.",
                "A queued invocation is cancelled immediately. For a placed invocation, the command waits for the worker "
                        + "to confirm. The caller receives CANCELLED, or the result if the function finished first."
            })
    static final class CancelCommand extends InvocationCommand implements ChangesCluster {
        private static final Duration INTERVAL = Duration.ofMillis(50);

        @Option(
                names = "--wait",
                paramLabel = "DURATION",
                defaultValue = "30s",
                description =
                        "How long to wait for the worker's confirmation (default: ${DEFAULT-VALUE}).")
        private Duration limit;

        private String worker;

        @Override
        Map<String, ?> ask(final AdminSession cell) {
            final long startNs = System.nanoTime();
            worker = find(cell).worker();
            if (!cell.cancelInvocation(id)) {
                throw notOpen();
            }
            if (!Await.until(limit, INTERVAL, () -> hasEnded(cell.describeInvocation(id)))) {
                throw new Failure(
                        String.format(
                                "invocation %s is being cancelled: worker %s did not confirm within %s",
                                name(), worker, PlainText.duration(limit)));
            }
            final boolean wasWaiting = worker.isEmpty();
            out.println(
                    "invocation "
                            + name()
                            + (wasWaiting
                                    ? " was cancelled in the queue and never started"
                                    : " was placed and has finished, as confirmed by worker "
                                            + worker));
            final Map<String, Object> report = new LinkedHashMap<>();
            report.put("invocationId", name());
            report.put(
                    "was", (wasWaiting ? InvocationState.QUEUED : InvocationState.PLACED).name());
            report.put("endedBy", wasWaiting ? "the cell" : "worker " + worker);
            report.put("tookMs", (System.nanoTime() - startNs) / 1_000_000);
            return report;
        }

        /** Also notes the worker, as the call may have been placed just before the cancellation. */
        private boolean hasEnded(final InvocationInfo now) {
            if (now != null && !now.worker().isEmpty()) {
                worker = now.worker();
            }
            return now == null;
        }
    }
}
