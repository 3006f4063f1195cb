package io.berth.ops.command;

import io.berth.client.CallId;
import io.berth.client.ExplainedCall;
import io.berth.client.explain.CallStory;
import io.berth.errors.Failure;
import io.berth.node.control.ServersRoute;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.cli.Names;
import io.berth.ops.output.PoolTables;
import io.berth.ops.output.TextTable;
import io.berth.placement.view.PoolStatus;
import io.berth.schemas.protocol.InvocationState;
import io.berth.text.PlainText;
import io.berth.wire.PassId;
import io.berth.wire.Qualifier;
import java.io.IOException;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code berth explain}. */
@Command(
        name = "explain",
        description = {
            "Explains why a call was rejected, was queued or had a cold start, and why its worker was chosen.",
            "For a function, lists its recent calls and rejections with their reasons. Exits with 1 if the leader does not know the call or function."
        })
public final class ExplainCommand extends AdminCommand {
    @Parameters(
            index = "0",
            paramLabel = "ID|FUNCTION",
            description =
                    "A call ID as printed by 'berth invoke' or 'berth invocations list', the header X-Berth-Call-Id, or a function as NAME or TENANT/NAME.")
    private String subject;

    @Option(
            names = "--tenant",
            paramLabel = "TENANT",
            description = "Tenant that owns the function (default: default).")
    private String tenant;

    private CallId id;
    private PassId passed;

    @Override
    void check() {
        if (tenant == null) {
            subject = subject.strip();
            id = CallId.parse(subject);
            passed = PassId.parse(subject);
            final int slash = subject.indexOf('/');
            tenant = slash < 0 ? "default" : subject.substring(0, slash);
            subject = subject.substring(slash + 1);
        }
        Names.check("TENANT", tenant);
        Names.check("FUNCTION", subject);
    }

    @Override
    Map<String, ?> ask(final AdminSession cell) {
        if (passed != null) {
            final Map<String, String> answers = PassStory.of(cell, passed);
            tell(answers);
            return Map.of("id", subject, "queueUs", passed.queuedUs(), "answers", answers);
        }
        if (id == null) {
            return ofFunction(cell);
        }
        final ExplainedCall call = cell.explain(id);
        if (call == null) {
            throw new Failure(
                    "the leader knows no call "
                            + id
                            + ": newer calls have replaced its record, it never reached the cluster, or it belongs to another tenant; 'berth explain FUNCTION' lists recent calls");
        }
        tell(call);
        return new CallStory(call).toMap();
    }

    private Map<String, ?> ofFunction(final AdminSession cell) {
        final List<ExplainedCall> all = cell.explain(tenant, subject);
        if (all == null
                && subject.contains(":")
                && Qualifier.isAlias(subject.substring(subject.lastIndexOf(':') + 1))) {
            throw new Failure(
                    "calls are recorded by version, not by alias: name the version of "
                            + subject
                            + ", which 'berth functions describe' shows");
        }
        if (all == null) {
            throw new Failure(
                    "no function "
                            + tenant
                            + "/"
                            + subject
                            + " is visible to your key"
                            + (subject.matches("[\\d.]+")
                                    ? ", and a call ID has at least 17 digits"
                                    : subject.matches("[0-9a-f-]{36}")
                                            ? "; this looks like a request ID, but explain takes the header X-Berth-Call-Id"
                                            : ""));
        }
        final Map<Boolean, List<ExplainedCall>> refused =
                all.stream()
                        .collect(
                                Collectors.partitioningBy(
                                        call -> call.state() == InvocationState.REJECTED));
        final Map<String, Object> report = new LinkedHashMap<>();
        report.put("tenant", tenant);
        report.put("function", subject);
        report.put("calls", list("calls", refused.get(false), "OUTCOME", CallStory::outcome));
        out.println();
        report.put("refusals", list("refusals", refused.get(true), "REASON", CallStory::obstacle));
        all.stream()
                .min(Comparator.comparingLong(ExplainedCall::arrivedAgoNs))
                .ifPresent(
                        newest -> {
                            out.printf("%nmost recent call:%n");
                            tell(newest);
                        });
        DemandText.add(connection.anyNode(), tenant, subject, report, out);
        addQueues(report);
        return report;
    }

    private void addQueues(final Map<String, Object> report) {
        try {
            final List<PoolStatus> pools =
                    ServersRoute.ask(connection.anyNode(), tenant, subject, 0).pools();
            PoolTables.printQueues(pools, out);
            PoolTables.reports(pools).forEach(pool -> report.put("queues", pool.get("queues")));
        } catch (final IOException notAnOwner) {
            // A caller's key may explain calls, but not list servers.
        }
    }

    private List<?> list(
            final String what,
            final List<ExplainedCall> calls,
            final String heading,
            final Function<CallStory, String> text) {
        out.println(
                "last " + what + ":" + (calls.isEmpty() ? " none that the leader remembers" : ""));
        if (!calls.isEmpty()) {
            TextTable.of(calls)
                    .column("ID", ExplainedCall::id)
                    .column("AGO", call -> PlainText.duration(call.arrivedAgoNs()))
                    .column(heading, call -> PlainText.printable(text.apply(new CallStory(call))))
                    .print(out);
        }
        return calls.stream().map(call -> new CallStory(call).toMap()).toList();
    }

    private void tell(final ExplainedCall call) {
        tell(new CallStory(call).answers());
    }

    private void tell(final Map<String, String> answers) {
        answers.forEach(
                (question, answer) ->
                        out.printf(
                                "%-16s %s%n",
                                question,
                                PlainText.printable(answer).replace("; ", "\n" + " ".repeat(17))));
    }
}
