package io.berth.ops.apps;

import io.berth.catalog.TenantIsolationMode;
import io.berth.client.FunctionVersions;
import io.berth.concurrent.Cleanup;
import io.berth.deploy.AliasRollouts;
import io.berth.deploy.AppCluster;
import io.berth.deploy.AppRecord;
import io.berth.deploy.Doubts;
import io.berth.deploy.Forecast;
import io.berth.deploy.Origin;
import io.berth.deploy.Plan;
import io.berth.deploy.QueueBrokers;
import io.berth.deploy.Release;
import io.berth.deploy.ReleaseFile;
import io.berth.deploy.StartCheck;
import io.berth.deploy.Step;
import io.berth.deploy.Transition;
import io.berth.deploy.UrlIds;
import io.berth.errors.Failure;
import io.berth.errors.UserError;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.HostOptions;
import io.berth.ops.cli.Output;
import io.berth.ops.code.BuildOptions;
import io.berth.ops.code.ChangeWatch;
import io.berth.ops.code.LocalStart;
import io.berth.ops.functions.RolloutText;
import io.berth.ops.output.ProgressLine;
import io.berth.rollout.Rollout;
import io.berth.rollout.RolloutPlan;
import io.berth.templates.Addresses;
import io.berth.templates.Application;
import io.berth.templates.FunctionSpec;
import io.berth.templates.MissingValue;
import io.berth.templates.QueueBroker;
import io.berth.templates.project.Templates;
import io.berth.text.PlainText;
import io.berth.wire.Route;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code berth deploy}. */
@Command(
        name = "deploy",
        description = {
            "Deploys an application from a SAM, CloudFormation or Serverless Framework template.",
            "Prints a plan first. Whatever was removed from the template is deleted, and a failed deployment is undone.",
            "The changed functions are started once before they get traffic. If one cannot start, nothing changes.",
            "Starts the local cluster if no other is selected, and leaves it running. In a CI job, that needs --dir."
        })
public final class DeployCommand extends AppCommand {
    @Mixin private TemplateOptions source;

    @Option(
            names = "--dry-run",
            description =
                    "Only print the plan, and exit with 0. This runs no code and needs no cluster.")
    private boolean isDryRun;

    @Option(
            names = "--watch",
            description = "Deploy again whenever the template or the code changes, until Ctrl-C.")
    private boolean watches;

    @Option(
            names = "--force",
            description =
                    "Deploy without the settings that Berth cannot apply, which later deployments remember, and even if the plan looks like a mistake.")
    private boolean isForced;

    @Option(
            names = "--take-over",
            description = "Replace an application that was deployed from another project.")
    private boolean takesOver;

    @Mixin private BuildOptions builds;

    @Mixin private Safeguards safeguards;

    @Mixin private HostOptions hosts;

    /** The values that were typed at a prompt. */
    private final Map<String, String> answers = new HashMap<>();

    /** The application as it was last read, which names the files to watch. */
    private Application application;

    /** The functions whose images this deployment cannot get, with the reasons. */
    private Map<String, String> leftOut = Map.of();

    private Map<String, String> parameters;
    private Set<String> secrets = Set.of();
    private Function<String, QueueBroker> brokers = region -> QueueBroker.ASSUMED;
    private Addresses addresses = new UrlIds(this::urlOfHost, null);
    private AppRecord record;
    private LocalStart local;
    private volatile boolean hasStarted;

    @Override
    protected void execute() {
        tenant(); // Rejects an invalid name before anything starts.
        hosts.check(connection, output);
        safeguards.check();
        source.rebuild(!builds.isOff());
        safeguards.skipsRollouts |= watches;
        local = new LocalStart(connection, new Output(output.err(), output.err()));
        // A job whose address is missing would succeed without deploying anything that lasts.
        Checks.check(
                isDryRun || connection.isGiven() || !connection.isInCiJob() || !local.isDown(),
                "no cluster is selected in this CI job: set BERTH_INGRESS, or add --dir .berth to start a local cluster");
        try (Cleanup last = new Cleanup("berth-deploy-end", this::tellOfCluster)) {
            Step.run(watches ? this::runOnEachChange : this::runOnce);
        }
    }

    private void tellOfCluster() {
        if (hasStarted) {
            local.tellHowToStop();
        }
    }

    private void runOnEachChange() {
        final Path template = source.template();
        ChangeWatch changes;
        do {
            // The watch begins first, so that it notices a change that is made during the
            // deployment.
            Step.failureOf(() -> read(parameters == null ? Map.of() : parameters));
            changes =
                    new ChangeWatch(
                            Stream.of(
                                            Stream.of(template),
                                            source.files(),
                                            Stream.ofNullable(application)
                                                    .flatMap(read -> read.files().stream()))
                                    .flatMap(files -> files)
                                    .distinct()
                                    .toList(),
                            application == null
                                    ? List.of()
                                    : CodePacks.scansOf(application, builds));
            Step.failureOf(this::runOnce).ifPresent(reason -> output.tell("berth: " + reason));
            leftOut = Map.of();
            addresses = new UrlIds(this::urlOfHost, null);
            output.tell("watching " + template + " and its code; press Ctrl-C to stop");
        } while (changes.await());
    }

    private void runOnce() throws IOException {
        record = AppRecord.NONE;
        read(Map.of());
        source.checkStage(application.name());
        try (CodePacks packs = new CodePacks(builds, output);
                Cleanup onCtrlC = new Cleanup("berth-deploy-files", packs::close)) {

            if (isDryRun) {
                dryRun(packs);
                return;
            }
            if (local.isNew()) {
                // A cluster is not created for an application that cannot be deployed.
                prepare(packs, null, Map.of());
                final Plan plan = planOf(packs, null);
                if (!plan.obstacles().isEmpty()) {
                    writeJson(show(plan, packs, null).json);
                    Transition.requireNoObstacle(plan);
                }
            }
            hasStarted |= local.start();
            nameCell(connection.name());
            try (AdminSession session = connection.connect()) {
                final AppCluster cluster = clusterOf(session);
                final Map<String, String> remembered = recall(cluster);
                Transition.requireFree(application.name(), record);
                packs.buildFor(cluster, record);
                prepare(packs, cluster, remembered);
                deploy(packs, cluster);
            }
        }
    }

    private void read(final Map<String, String> remembered) {
        final Map<String, String> given = source.parameters();
        final Map<String, String> values = new HashMap<>(remembered);
        values.putAll(answers);
        values.putAll(given);
        application = source.read(tenant(), values, secrets, addresses, brokers, leftOut);
        // A name that the template does not know is reported when it is given, and not remembered.
        parameters = new HashMap<>(values);
        parameters.keySet().removeIf(this::isUnknown);
        if (values.keySet()
                .retainAll(
                        Stream.of(parameters, given)
                                .flatMap(map -> map.keySet().stream())
                                .toList())) {
            application = source.read(tenant(), values, secrets, addresses, brokers, leftOut);
        }
    }

    private boolean isUnknown(final String parameter) {
        return application.omissions().stream()
                .anyMatch(one -> one.matters() && one.subject().equals("parameter " + parameter));
    }

    private String urlOfHost(final String label) {
        return hosts.urlOf(connection, tenant(), label);
    }

    /** Reads the application's record, and the template again with the remembered parameters. */
    private Map<String, String> recall(final AppCluster cluster) throws IOException {
        final String name = application.name();
        record = cluster.apps.read(name);
        secrets = cluster.secrets.list().keySet();
        brokers = new QueueBrokers(cluster);
        addresses = new UrlIds(this::urlOfHost, cluster);
        final Map<String, String> remembered =
                source.remembers()
                        ? cluster.apps
                                .load(record.current())
                                .map(Release::parameters)
                                .orElse(Map.of())
                        : Map.of();
        read(remembered);
        requireName(name);
        return remembered;
    }

    private void requireName(final String name) {
        Checks.check(
                name.equals(application.name()),
                "the application's name depends on a parameter: give that with --parameter, or give --name");
    }

    private void dryRun(final CodePacks packs) throws IOException {
        if (!local.isDown()) {
            final Optional<String> failure =
                    Step.failureOf(
                            () -> {
                                try (AdminSession session = connection.connect()) {
                                    final AppCluster cluster = clusterOf(session);
                                    nameCell(connection.name());
                                    recall(cluster);
                                    packs.buildFor(cluster, record);
                                    forecast(packs, cluster);
                                }
                            });
            if (failure.isEmpty()) {
                return;
            }
            output.tell("warning: the plan is not compared with the cluster: " + failure.get());
        }
        forecast(packs, null);
    }

    /** Prints the plan with every refusal that is known without running code. */
    private void forecast(final CodePacks packs, final AppCluster cluster) throws IOException {
        final List<String> unchecked = new ArrayList<>();
        Step.failureOf(() -> settle(packs, () -> packs.inspect(application), parameters))
                .ifPresent(reason -> unchecked.add("the code: " + reason));
        unchecked.addAll(packs.unchecked());
        final Plan plan = planOf(packs, cluster);
        plan.addObstacles(Forecast.refusals(plan, record));
        if (plan.startsFunctions()) {
            unchecked.add("whether the changed functions can start");
        }
        if (cluster == null && !plan.changes().isEmpty()) {
            unchecked.add("the cluster's names, secrets, layers, limits and workers");
        }
        if (!application.missing().isEmpty()) {
            unchecked.add("obstacles, which may depend on the missing values");
        }
        writeJson(show(plan, packs, unchecked).json);
    }

    /** Gets the missing values and packs the code. If either fails, prints the plan and throws. */
    private void prepare(
            final CodePacks packs, final AppCluster cluster, final Map<String, String> remembered)
            throws IOException {
        final String name = application.name();
        if (!application.missing().isEmpty()) {
            // A function that is left out needs no values.
            settle(packs, () -> packs.inspect(application), remembered);
        }
        while (!application.missing().isEmpty() && ask(application.missing().get(0))) {
            read(remembered);
        }
        if (cluster != null) {
            requireName(name);
        }
        settle(
                packs,
                () -> {
                    if (application.missing().isEmpty()) {
                        packs.pack(application);
                    } else {
                        packs.inspect(application);
                    }
                },
                remembered);
        if (!application.missing().isEmpty() || !packs.problems().isEmpty()) {
            writeJson(show(planOf(packs, cluster), packs, null).json);
            throw new UserError(
                    "nothing was changed: "
                            + (application.missing().isEmpty()
                                    ? packs.problems().get(0)
                                    : "values are missing; give "
                                            + application.missing().stream()
                                                    .map(AppReport::optionFor)
                                                    .distinct()
                                                    .collect(Collectors.joining(" "))));
        }
    }

    /** Packs the code, and reads the template again without each function that gets no image. */
    private void settle(
            final CodePacks packs, final Runnable packing, final Map<String, String> remembered) {
        packing.run();
        while (!leftOut.equals(packs.leftOut())) {
            leftOut = packs.leftOut();
            read(remembered);
            packing.run();
        }
    }

    /** Asks on the terminal, if there is one. Returns whether it got a new value. */
    private boolean ask(final MissingValue value) {
        if (!ProgressLine.isTerminal() || answers.containsKey(value.name())) {
            return false;
        }
        final String answer =
                System.console()
                        .readLine(
                                "%s%n%s: ",
                                PlainText.printable(value.position() + ": " + value.description()),
                                PlainText.printable(value.name()));
        if (answer == null || answer.isBlank()) {
            return false;
        }
        answers.put(value.name(), answer.strip());
        return true;
    }

    private Plan planOf(final CodePacks packs, final AppCluster cluster) throws IOException {
        final Plan plan =
                new Plan(
                        application.name(),
                        Release.of(
                                application, packs.functionCode(), packs.layerCode(), parameters),
                        record,
                        cluster);
        if (cluster != null) {
            plan.deleteOldVersions();
            plan.addObstacles(RuntimeNeeds.obstacles(application, cluster));
            plan.addObstacles(aboutFormerName(cluster));
        }
        if (!takesOver) {
            plan.addObstacles(
                    Doubts.aboutOrigin(
                            application.name(),
                            record.origin(),
                            source.origin(),
                            source.isNamed()));
        }
        if (!isForced && application.missing().isEmpty()) {
            if (cluster != null && record.current() != null) {
                plan.addObstacles(
                        Doubts.about(
                                plan,
                                application,
                                packs.withoutHandler(),
                                isIdentified(plan.current)));
            }
            plan.addObstacles(Doubts.aboutSettings(plan, application));
            plan.queues.insist();
        }
        return plan;
    }

    /** A template that shares no function with the release may be another stage or project. */
    private boolean isIdentified(final Release current) {
        final Set<String> names =
                current.functions().stream().map(FunctionSpec::name).collect(Collectors.toSet());
        final boolean sharesNone =
                application.functions().stream().map(FunctionSpec::name).noneMatch(names::contains);
        if (takesOver || source.isNamed()) {
            return takesOver || !sharesNone || !Templates.hasStages(source.template());
        }
        return record.origin() != null && !(sharesNone && names.size() > 1);
    }

    private AppReport show(final Plan plan, final CodePacks packs, final List<String> unchecked) {
        final AppReport report = new AppReport(out, tenant(), application.name(), this::urlOfHost);
        report.line(
                "Plan for application %s of tenant %s, from %s%s"
                        .formatted(
                                application.name(),
                                tenant(),
                                source.template(),
                                plan.cluster == null ? " (not compared with a cluster)" : ""));
        final PlanReport sections = new PlanReport(report, application, plan, packs);
        sections.print(tenant(), safeguards, unchecked);
        final Map<String, String> given = source.parameters();
        report.section(
                "Parameters from earlier deployments (--reset-parameters forgets them)",
                parameters.keySet().stream()
                        .filter(name -> !given.containsKey(name) && !answers.containsKey(name))
                        .sorted()
                        .toList());
        sections.printVerdict(record.current() != null);
        packs.warnings().forEach(warning -> output.tell("warning: " + warning));
        RuntimeNeeds.of(application, packs, plan.cluster, local.isDown(), isDryRun)
                .forEach(output::warn);
        application.functions().stream()
                .filter(function -> function.isolatesTenantIds() && isRouted(function.name()))
                .forEach(function -> output.warn(TenantIsolationMode.failsRoutes(function.name())));
        return report;
    }

    /** A second copy under the stack's name would run each schedule and mapping twice. */
    private List<String> aboutFormerName(final AppCluster cluster) throws IOException {
        final Optional<String> former = Templates.defaultNameOf(source.template());
        if (source.isNamed() || record.current() != null || former.isEmpty()) {
            return List.of();
        }
        return Doubts.aboutFormerName(
                application.name(), former.get(), cluster.apps.read(former.get()), source.origin());
    }

    private boolean isRouted(final String function) {
        return application.sites().stream()
                .flatMap(site -> site.routes().stream())
                .anyMatch(route -> route.usesWithoutTenantId(function));
    }

    private void deploy(final CodePacks packs, final AppCluster cluster) throws IOException {
        final Plan plan = planOf(packs, cluster);
        final AppReport report = show(plan, packs, null);
        final String name = application.name();
        try {
            Transition.requireNoObstacle(plan);
            Checks.check(
                    !plan.changes().isEmpty() || record.current() != null,
                    "nothing was changed: " + PlanReport.NOTHING);
            final boolean isSame =
                    plan.current != Release.EMPTY && ReleaseFile.isSame(plan.current, plan.wanted);
            final boolean changes = !isSame || !plan.due().isEmpty() || record.holder() != null;
            final Origin origin = source.origin().succeeding(takesOver ? null : record.origin());
            if (changes) {
                packs.upload(cluster);
                final AppRecord.Entry next =
                        isSame
                                ? record.current()
                                : cluster.apps.store(plan.wanted, record.nextNumber());
                carryOut(plan, next.from(origin), report);
            } else {
                cluster.apps.recordOrigin(name, record, origin);
            }
            report.outcome(
                    record,
                    changes,
                    (changes
                                    ? "Application %s is at release %s."
                                    : "Nothing changed: application %s stays at release %s.")
                            .formatted(name, record.current().number()));
            report.results(plan.wanted);
        } catch (final Failure | UserError ex) {
            report.json.put("error", ex.getMessage());
            throw ex;
        } finally {
            writeJson(report.json);
        }
    }

    private void carryOut(final Plan plan, final AppRecord.Entry next, final AppReport report)
            throws IOException {
        final Transition transition = new Transition(plan.cluster, application.name(), record);
        final StartCheck starts = new StartCheck(plan);
        final RolloutReport rollouts = new RolloutReport(out);
        if (!safeguards.skipsStartCheck) {
            transition.use(starts);
        }
        if (!safeguards.skipsRollouts) {
            transition.use(new AliasRollouts(plan, safeguards.stepTime, rollouts));
        }
        try {
            record = transition.run("deployment", plan, next);
        } finally {
            report.starts(starts.results());
            report.json.put("rollouts", rollouts.json);
        }
    }

    /** Prints the progress of a deployment's rollouts, and collects their reports. Thread-safe. */
    private static final class RolloutReport implements AliasRollouts.Display {
        final List<Map<String, Object>> json = new CopyOnWriteArrayList<>();

        private final PrintStream out;

        RolloutReport(final PrintStream out) {
            this.out = out;
        }

        /** Keeps the lines of one rollout together. */
        private synchronized void print(final Runnable lines) {
            lines.run();
        }

        @Override
        public AliasRollouts.Progress begin(
                final FunctionVersions function, final RolloutPlan plan) {
            final RolloutText text = new RolloutText(function, plan, out);
            return new AliasRollouts.Progress() {
                @Override
                public void onShift(final Route route) {
                    print(() -> text.onShift(route));
                }

                @Override
                public void onStepEnd(final Rollout.Step step) {
                    print(
                            () -> {
                                out.printf(
                                        "calls of %s:%s in this step%n",
                                        function.name(), plan.alias());
                                text.onStepEnd(step);
                            });
                }

                @Override
                public void onWarning(final String warning) {
                    print(() -> text.onWarning(warning));
                }

                @Override
                public void onEnd(final Rollout.Result result) {
                    print(() -> json.add(text.end(result)));
                }
            };
        }
    }
}
