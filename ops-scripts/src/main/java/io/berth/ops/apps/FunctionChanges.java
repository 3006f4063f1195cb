package io.berth.ops.apps;

import io.berth.catalog.DeclaredOptions;
import io.berth.catalog.Deployment;
import io.berth.catalog.WorkerLabels;
import io.berth.client.FunctionSettings;
import io.berth.client.FunctionVersions;
import io.berth.code.FunctionRuntime;
import io.berth.code.Layer;
import io.berth.code.LogSettings;
import io.berth.code.Manifest;
import io.berth.code.RuntimeChoice;
import io.berth.concurrent.Await;
import io.berth.events.EventClient;
import io.berth.events.EventStoreException;
import io.berth.events.Page;
import io.berth.events.QueueInfo;
import io.berth.front.control.StoredNotes;
import io.berth.ops.command.DurationConverter;
import io.berth.ops.events.ConfigCleanup;
import io.berth.templates.FunctionSpec;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Plans an application's functions. Settings that templates cannot express, such as keep-alive and
 * labels, stay as they are.
 */
final class FunctionChanges {
    /**
     * Bounds the wait for a function that is still called directly. Running calls finish anyway.
     */
    private static final Duration DRAIN_LIMIT = Duration.ofSeconds(45);

    private static final Duration DRAIN_INTERVAL = Duration.ofMillis(100);

    private final Plan plan;
    private final AppCluster cluster;
    private final LayerChanges layers;

    FunctionChanges(final Plan plan, final LayerChanges layers) {
        this.plan = plan;
        this.layers = layers;
        cluster = plan.cluster;
    }

    void plan() throws IOException {
        for (final FunctionSpec spec : plan.wanted.functions()) {
            plan.attempt(spec.position(), resourceOf(spec.name()), () -> plan(spec));
        }
        for (final String name :
                plan.dropped(release -> release.functions().stream().map(FunctionSpec::name))) {
            if (isOwn(cluster.function(name))) {
                plan.delete(Plan.Phase.OLD_FUNCTIONS, resourceOf(name), () -> delete(name));
            }
        }
    }

    private static Plan.Resource resourceOf(final String name) {
        return new Plan.Resource("function", name);
    }

    private boolean isOwn(final AppCluster.Live live) {
        return live.notes().application(0).equals(plan.application);
    }

    private AppCluster.Live readOwn(final String name) throws IOException {
        final AppCluster.Live live = cluster.function(name);
        if (live.versions().exists() && !isOwn(live)) {
            throw plan.notOwn(live.notes().application(0), "berth functions delete " + name);
        }
        return live;
    }

    private void plan(final FunctionSpec spec) throws IOException {
        final AppCluster.Live live = cluster == null ? null : readOwn(spec.name());
        final boolean exists = live != null && live.versions().exists();
        final Manifest manifest = manifestOf(spec, exists ? live.manifest() : null);
        if (exists) {
            plan.update(
                    Plan.Phase.FUNCTIONS,
                    resourceOf(spec.name()),
                    differences(live, spec, manifest),
                    () -> deploy(spec));
        } else {
            plan.create(
                    Plan.Phase.NEW_FUNCTIONS,
                    resourceOf(spec.name()),
                    "%s, %s MB, %s s".formatted(spec.runtime(), spec.memoryMb(), spec.timeoutS()),
                    () -> deploy(spec));
        }
        new AliasChanges(plan, spec).plan(exists ? live : null, manifest);
        new UrlChanges(plan, spec).plan(exists ? live : null);
    }

    /** {@code now} is the function's current manifest, or null. */
    private Manifest manifestOf(final FunctionSpec spec, final Manifest now) throws IOException {
        final Release.Code code =
                plan.wanted
                        .functionCode()
                        .getOrDefault(
                                spec.name(),
                                now == null
                                        ? Release.Code.UNKNOWN
                                        : new Release.Code(now.archive(), now.archiveBytes(), 0));
        final List<Layer> own = layers.of(spec, now == null ? List.of() : now.options().layers());
        Layer.checkTotal(own, code.unpackedBytes());
        final FunctionSpec.Logging logging = spec.logging();
        final DeclaredOptions options = new DeclaredOptions(spec.name(), null);
        options.set(
                draft -> {
                    draft.runtimeName = FunctionRuntime.nameWithVersion(spec.runtime());
                    draft.tmpMb = spec.storageMb();
                    draft.layers = own;
                    if (logging.format().equalsIgnoreCase("JSON")) {
                        draft.logging =
                                new LogSettings(
                                        true,
                                        levelOf(logging.applicationLevel()),
                                        levelOf(logging.systemLevel()),
                                        "");
                    }
                });
        return options.applyTo(
                new Manifest(
                        cluster == null ? "default" : cluster.tenant,
                        FunctionRuntime.parse(spec.runtime()),
                        code.archive(),
                        code.bytes(),
                        spec.handler(),
                        spec.environment(),
                        StoredNotes.attributesOf(spec.description(), spec.deadLetterTarget())));
    }

    private static String levelOf(final String given) {
        return given.isEmpty() ? "INFO" : given.toUpperCase(Locale.ROOT);
    }

    private static Differences differences(
            final AppCluster.Live live, final FunctionSpec spec, final Manifest wanted) {
        final Differences found = new Differences();
        final Manifest now = live.manifest();
        found.name("code", now == null ? null : now.archive(), wanted.archive());
        if (now != null) {
            found.value("runtime", runtimeOf(now), runtimeOf(wanted))
                    .value("handler", now.handler(), wanted.handler())
                    .keys("variable", now.environment(), wanted.environment())
                    .name("layers", now.options().layers(), wanted.options().layers())
                    .value(
                            "ephemeral storage",
                            now.options().tmpMb() + " MB",
                            wanted.options().tmpMb() + " MB")
                    .value(
                            "architecture",
                            now.options().architecture(),
                            wanted.options().architecture())
                    .name("logging", now.options().logging(), wanted.options().logging())
                    .name("description", StoredNotes.descriptionIn(now), spec.description())
                    .name(
                            "dead-letter queue",
                            StoredNotes.deadLetterIn(now),
                            spec.deadLetterTarget());
            if (found.list().isEmpty()) {
                found.name("settings without effect", now, wanted);
            }
        }
        final FunctionSettings settings = live.settings();
        final long reserved = settings.reservedConcurrency();
        return found.value("memory", settings.memoryMb() + " MB", spec.memoryMb() + " MB")
                .value(
                        "timeout",
                        DurationConverter.format(Duration.ofNanos(settings.timeoutNs())),
                        DurationConverter.format(Duration.ofSeconds(spec.timeoutS())))
                .value(
                        "reserved concurrency",
                        reserved == FunctionSettings.NONE_RESERVED ? "" : "" + reserved,
                        Objects.toString(spec.reservedConcurrency(), ""))
                .keys("tag", live.notes().tags(), spec.tags())
                .name("recursion", live.notes().allowsRecursion(), spec.allowsRecursion());
    }

    private static String runtimeOf(final Manifest manifest) {
        return manifest.options().runtimeName().isEmpty()
                ? manifest.runtime().text()
                : manifest.options().runtimeName();
    }

    private void deploy(final FunctionSpec spec) throws IOException {
        final AppCluster.Live live = readOwn(spec.name());
        final Manifest manifest = manifestOf(spec, live.manifest());
        final FunctionSettings settings =
                Objects.requireNonNullElse(
                                live.settings(),
                                FunctionSettings.defaults(cluster.tenant, spec.name()))
                        .with(
                                s -> {
                                    s.memoryMb = spec.memoryMb();
                                    s.timeoutNs = TimeUnit.SECONDS.toNanos(spec.timeoutS());
                                    s.reservedConcurrency =
                                            spec.reservedConcurrency() == null
                                                    ? FunctionSettings.NONE_RESERVED
                                                    : spec.reservedConcurrency();
                                });
        final RuntimeChoice choice =
                WorkerLabels.choose(
                        cluster.connection.anyNode(), settings, manifest, cluster::warn);
        final FunctionSettings stored =
                Deployment.store(cluster.nodes, settings, manifest, null, choice);
        live.notes().setApplication(0, plan.application);
        live.notes().replace(spec.tags(), spec.allowsRecursion());
        final FunctionVersions edited = live.notes().store();
        cluster.cell
                .handovers()
                .ofFunction(
                        stored.tenant(),
                        stored.name(),
                        () ->
                                cluster.cell.changeVersions(
                                        spec.position() == null
                                                ? "deploy it"
                                                : "deploy it from " + spec.position(),
                                        versions -> versions.deploy(edited, stored)));
    }

    /** Deleting a function rejects its queued calls, so this lets them start and end first. */
    private void delete(final String name) throws IOException {
        final FunctionVersions read = cluster.function(name).versions();
        final EventClient events = new EventClient(cluster.connection.handle(), Duration.ZERO);
        final BooleanSupplier isIdle =
                () ->
                        !hasDueEvents(events, name)
                                && read.versions().stream()
                                        .map(version -> read.nameOf(version.route().version()))
                                        .allMatch(version -> AliasChanges.isIdle(cluster, version));
        if (!isIdle.getAsBoolean()) {
            cluster.output.tell("waiting for the calls of " + name + " to end");
            Await.until(DRAIN_LIMIT, DRAIN_INTERVAL, isIdle);
        }
        if (isOwn(cluster.function(name))) {
            cluster.cell.deleteFunction(cluster.tenant, name);
            ConfigCleanup.run(cluster.connection.handle(), cluster.tenant, name, cluster.output);
        }
    }

    private boolean hasDueEvents(final EventClient events, final String name) {
        try {
            String cursor = "";
            do {
                final Page<QueueInfo> page = events.queues(cluster.tenant, cursor);
                for (final QueueInfo queue : page.items()) {
                    if (queue.function().equals(name)) {
                        return queue.counts().running() > 0
                                || queue.overdueMs() > 0 && !queue.paused();
                    }
                }
                cursor = page.next();
            } while (!cursor.isEmpty());
            return false;
        } catch (final EventStoreException noStore) {
            return false;
        }
    }
}
