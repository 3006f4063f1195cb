package io.berth.ops.apps;

import io.berth.catalog.StoredSecret;
import io.berth.deploy.AppRecord;
import io.berth.deploy.Plan;
import io.berth.deploy.Release;
import io.berth.deploy.StartCheck;
import io.berth.ops.output.Choices;
import io.berth.ops.output.TextTable;
import io.berth.ops.setup.SetUpCommand;
import io.berth.routes.Issuers;
import io.berth.routes.Site;
import io.berth.templates.MissingValue;
import io.berth.templates.Omission;
import io.berth.text.PlainText;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/** Prints the parts of a report and collects them as JSON. All text from templates is untrusted. */
final class AppReport {
    final Map<String, Object> json = new LinkedHashMap<>();

    private final PrintStream out;
    private final UnaryOperator<String> urlOfHost;

    /** A route or a function URL. */
    private record Endpoint(String url, String route, String function, String protection) {}

    AppReport(
            final PrintStream out,
            final String tenant,
            final String application,
            final UnaryOperator<String> urlOfHost) {
        this.out = out;
        this.urlOfHost = urlOfHost;
        json.put("tenant", tenant);
        json.put("application", application);
    }

    void line(final String text) {
        out.println(PlainText.printable(text));
    }

    /** Prints nothing if there are no lines. */
    void section(final String title, final List<String> lines) {
        if (!lines.isEmpty()) {
            out.println();
            line(title);
            lines.forEach(text -> line("  " + text));
        }
    }

    static <T> List<String> rows(final TextTable<T> table) {
        return table.lines().stream().skip(1).toList();
    }

    /** Returns a JSON object from alternating keys and values. */
    static Map<String, Object> object(final Object... pairs) {
        final Map<String, Object> object = new LinkedHashMap<>();
        for (int i = 0; i < pairs.length; i += 2) {
            object.put((String) pairs[i], pairs[i + 1]);
        }
        return object;
    }

    void changes(final Plan plan) {
        section(
                "Resources",
                rows(
                        TextTable.of(plan.changes())
                                .column("", change -> Choices.nameOf(change.action()))
                                .column(
                                        "",
                                        change ->
                                                change.resource()
                                                        + (change.details().isEmpty()
                                                                ? ""
                                                                : ": "
                                                                        + String.join(
                                                                                "; ",
                                                                                change
                                                                                        .details())))));
        section("Queues", plan.queues.notes());
        json.put("keptQueues", plan.queues.kept());
        json.put(
                "changes",
                plan.changes().stream()
                        .map(
                                change ->
                                        object(
                                                "action",
                                                Choices.nameOf(change.action()),
                                                "kind",
                                                change.resource().kind(),
                                                "name",
                                                change.resource().name(),
                                                "details",
                                                change.details()))
                        .toList());
    }

    void routes(final Release release) {
        final List<Endpoint> all = new ArrayList<>();
        for (final Site site : release.sites()) {
            final String url = urlOfHost.apply(site.name());
            final List<Endpoint> routes =
                    site.routes().stream()
                            .map(
                                    route ->
                                            new Endpoint(
                                                    url,
                                                    route.key(),
                                                    route.function(),
                                                    route.authorizer().toString()))
                            .toList();
            section(
                    "Routes of "
                            + url
                            + (site.hosts().isEmpty()
                                    ? ""
                                    : " and " + String.join(", ", site.hosts())),
                    rows(
                            TextTable.of(routes)
                                    .column("", Endpoint::route)
                                    .column("", Endpoint::function)
                                    .column("", Endpoint::protection)));
            all.addAll(routes);
        }
        json.put("routes", all);
        section(
                "Logins",
                Issuers.hintsFor(
                        release.sites().stream().flatMap(site -> site.routes().stream()).toList()));
    }

    void omissions(final List<Omission> omissions) {
        for (final boolean matters : List.of(true, false)) {
            section(
                    matters ? "Left out" : "Left out, and not needed",
                    omissions.stream()
                            .filter(one -> one.matters() == matters)
                            .map(one -> one.position() + ": " + one.subject() + ": " + one.reason())
                            .toList());
        }
        json.put(
                "omissions",
                omissions.stream()
                        .map(
                                one ->
                                        object(
                                                "file",
                                                one.position().file().toString(),
                                                "line",
                                                one.position().line(),
                                                "subject",
                                                one.subject(),
                                                "reason",
                                                one.reason(),
                                                "matters",
                                                one.matters(),
                                                "stops",
                                                one.stops()))
                        .toList());
    }

    void missing(final List<MissingValue> values) {
        section(
                "Missing values",
                values.stream()
                        .map(
                                one ->
                                        one.position()
                                                + ": "
                                                + one.description()
                                                + ": give "
                                                + optionFor(one))
                        .toList());
        json.put(
                "missing",
                values.stream()
                        .map(
                                one ->
                                        object(
                                                "file",
                                                one.position().file().toString(),
                                                "line",
                                                one.position().line(),
                                                "name",
                                                one.name(),
                                                "description",
                                                one.description(),
                                                "option",
                                                optionFor(one)))
                        .toList());
    }

    void missingSecrets(final String tenant, final Plan plan) {
        final List<String> names = plan.missingSecrets();
        section(
                plan.cluster == null ? "Secrets that the cluster must have" : "Missing secrets",
                names.stream().map(name -> StoredSecret.command(tenant, name)).toList());
        json.put(
                "missingSecrets",
                names.stream()
                        .map(
                                name ->
                                        object(
                                                "name",
                                                name,
                                                "command",
                                                StoredSecret.command(tenant, name)))
                        .toList());
    }

    static String optionFor(final MissingValue value) {
        return "--parameter " + SetUpCommand.quoted(value.name() + "=VALUE");
    }

    void obstacles(final List<String> obstacles) {
        section("Obstacles", obstacles);
        json.put("obstacles", obstacles);
    }

    /** Adds the results of the start check, which has printed those that matter. */
    void starts(final List<StartCheck.Result> results) {
        json.put(
                "starts",
                results.stream()
                        .map(
                                one ->
                                        object(
                                                "function",
                                                one.function(),
                                                "outcome",
                                                Choices.nameOf(one.outcome()),
                                                "reason",
                                                one.reason(),
                                                "log",
                                                one.log()))
                        .toList());
    }

    /** Prints what a user needs after a deployment. */
    void results(final Release release) {
        pairs("URLs", "urls", release.urls(urlOfHost));
        pairs("Outputs", "outputs", release.outputs());
    }

    private void pairs(final String title, final String key, final Map<String, String> pairs) {
        section(
                title,
                pairs.entrySet().stream()
                        .map(pair -> pair.getKey() + ": " + pair.getValue())
                        .toList());
        json.put(key, pairs);
    }

    /** Prints the last line of a deployment or rollback. */
    void outcome(final AppRecord record, final boolean hasChanged, final String sentence) {
        out.println();
        line(sentence);
        json.put("release", record.current().number());
        json.put("changed", hasChanged);
    }
}
