package io.berth.deploy;

import io.berth.catalog.Change;
import io.berth.catalog.FunctionFiles;
import io.berth.catalog.StoredFunction;
import io.berth.catalog.TenantIsolationMode;
import io.berth.client.FunctionSettings;
import io.berth.code.RuntimeLabels;
import io.berth.concurrent.Await;
import io.berth.events.EventStoreException;
import io.berth.events.Page;
import io.berth.events.Target;
import io.berth.functions.FunctionDefinition;
import io.berth.functions.LambdaCatalog;
import io.berth.functions.Manifests;
import io.berth.manifest.FunctionRuntime;
import io.berth.manifest.FunctionSetting;
import io.berth.manifest.Layer;
import io.berth.manifest.LogSettings;
import io.berth.manifest.Manifest;
import io.berth.manifest.SecretReference;
import io.berth.packaging.Archive;
import io.berth.packaging.ImageConfig;
import io.berth.packaging.StoredImage;
import io.berth.templates.FunctionSpec;
import io.berth.text.PlainText;
import io.berth.wire.Qualifier;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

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
            final StoredFunction live = cluster.function(name);
            if (isOwn(live)) {
                planRemoval(name, live);
            }
        }
    }

    private void planRemoval(final String name, final StoredFunction live) {
        final Optional<FunctionSpec> retained =
                plan.current.functions().stream()
                        .filter(spec -> spec.name().equals(name) && spec.isRetained())
                        .findFirst();
        if (retained.isPresent()) {
            plan.keep(
                    Plan.Phase.OLD_FUNCTIONS,
                    resourceOf(name),
                    "berth functions delete " + cluster.titleOf(name));
            // Nothing stays public that no template opens.
            new UrlChanges(plan, retained.get()).planDeletions(live);
            return;
        }
        final String parts =
                live.versions().qualifiers().stream()
                        .map(Qualifier::name)
                        .filter(one -> !one.equals(Qualifier.LATEST))
                        .collect(Collectors.joining(", "));
        plan.delete(
                Plan.Phase.OLD_FUNCTIONS,
                resourceOf(name),
                parts.isEmpty() ? List.of() : List.of("with its versions and aliases " + parts),
                () -> delete(name));
    }

    private static Plan.Resource resourceOf(final String name) {
        return new Plan.Resource("function", name);
    }

    private boolean isOwn(final StoredFunction live) {
        return live.application().equals(plan.application);
    }

    private StoredFunction own(final StoredFunction live) {
        if (live.versions().exists() && !isOwn(live)) {
            throw plan.notOwn(live.application(), "berth functions delete " + live.name().name());
        }
        return live;
    }

    private void plan(final FunctionSpec spec) throws IOException {
        final StoredFunction live = cluster == null ? null : own(cluster.function(spec.name()));
        final boolean exists = live != null && live.versions().exists();
        final FunctionSettings settings = settingsOf(live, spec);
        final Manifest now = exists ? Manifests.of(cluster.catalog, settings) : null;
        final Manifest manifest = definitionOf(spec, settings, now).manifest();
        checkTenancy(spec, exists, now);
        plan.needSecrets(SecretReference.namesIn(manifest.secretVariables().values()));
        if (exists) {
            plan.update(
                    Plan.Phase.FUNCTIONS,
                    resourceOf(spec.name()),
                    differences(live, settings, now, spec, manifest),
                    () -> deploy(spec));
        } else {
            plan.create(
                    Plan.Phase.NEW_FUNCTIONS,
                    resourceOf(spec.name()),
                    "%s, %s MB, %s s".formatted(spec.runtime(), spec.memoryMb(), spec.timeoutS()),
                    () -> deploy(spec));
        }
        final Release.Code code = codeOf(spec, now);
        if (cluster != null
                && code.isImage()
                && (now == null || !now.archive().equals(code.archive()))) {
            plan.images.add(new NewImage(imageOf(code), () -> stored(spec, settings, now)));
        }
        final boolean movesAlias =
                new AliasChanges(plan, spec, exists ? live : null, manifest).plan();
        final boolean isDisabled = Objects.equals(spec.reservedConcurrency(), 0);
        if (movesAlias
                || !plan.wanted.functionCode().containsKey(spec.name())
                || !manifest.equals(now)
                || settings.memoryMb() != spec.memoryMb()
                || settings.reservedConcurrency() == 0 && !isDisabled) {
            plan.candidates.add(
                    new StartCheck.Candidate(
                            spec.name(), isDisabled, () -> stored(spec, settings, now)));
        }
        new UrlChanges(plan, spec).plan(exists ? live : null);
    }

    /** Refuses now what would otherwise fail when half of the plan has been carried out. */
    private void checkTenancy(final FunctionSpec spec, final boolean exists, final Manifest now) {
        if (exists
                && FunctionSetting.TENANT_ISOLATION.in(now).isEmpty() == spec.isolatesTenantIds()) {
            throw new IllegalArgumentException(TenantIsolationMode.FIXED);
        }
        if (spec.isolatesTenantIds() && calleesOfStore().anyMatch(spec.name()::equals)) {
            throw new IllegalArgumentException(Target.needsTenantId(spec.name()));
        }
    }

    /** Returns the functions that schedules, mappings and destinations call. */
    private Stream<String> calleesOfStore() {
        final Release wanted = plan.wanted;
        return Stream.of(
                        wanted.schedules().stream().map(one -> one.target().function()),
                        wanted.mappings().stream().map(one -> one.target().function()),
                        wanted.functions().stream()
                                .flatMap(one -> one.invokeConfigs().stream())
                                .flatMap(one -> Stream.of(one.onSuccess(), one.onFailure()))
                                .map(destination -> destination.split(":", 2)[0]))
                .flatMap(names -> names);
    }

    private FunctionSettings settingsOf(final StoredFunction live, final FunctionSpec spec) {
        return live != null && live.exists()
                ? cluster.catalog.describe(live).settings()
                : FunctionSettings.defaults(
                        cluster == null ? "default" : cluster.tenant, spec.name());
    }

    /** {@code now} is the function's current manifest, or null. */
    private FunctionDefinition definitionOf(
            final FunctionSpec spec, final FunctionSettings base, final Manifest now)
            throws IOException {
        final Release.Code code = codeOf(spec, now);
        final List<Layer> own = layers.of(spec, now == null ? List.of() : now.options().layers());
        Archive.checkTotal(own, code.unpackedBytes());
        final FunctionSpec.Logging logging = spec.logging();
        final long reserved =
                spec.reservedConcurrency() == null
                        ? FunctionSettings.NONE_RESERVED
                        : spec.reservedConcurrency();
        final FunctionDefinition definition = new FunctionDefinition(base, null);
        definition.settings =
                base.with(
                        s -> {
                            s.memoryMb = spec.memoryMb();
                            s.timeoutNs = TimeUnit.SECONDS.toNanos(spec.timeoutS());
                            s.reservedConcurrency = reserved;
                        });
        definition.options.set(
                draft -> {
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
        useCode(definition, spec, code, now);
        // The plan has checked this, and undoing it must not fail because a worker has left.
        definition.checksRuntime = false;
        definition.region = spec.region();
        definition.environment = spec.environment();
        if (now != null) {
            definition.keepLiteralsOf(now);
        }
        spec.settings().forEach((setting, value) -> setting.set(definition.fields, value));
        return definition;
    }

    /** Code that a dry run has not packed counts as the current code. */
    private Release.Code codeOf(final FunctionSpec spec, final Manifest now) {
        return plan.wanted
                .functionCode()
                .getOrDefault(
                        spec.name(),
                        now == null || now.isImage() != spec.isImage()
                                ? Release.Code.UNKNOWN
                                : new Release.Code(now.archive(), now.archiveBytes(), 0, null));
    }

    private void useCode(
            final FunctionDefinition definition,
            final FunctionSpec spec,
            final Release.Code code,
            final Manifest now)
            throws IOException {
        definition.useStored(code.archive(), code.bytes());
        if (!spec.isImage()) {
            definition.options.set(
                    draft -> draft.runtimeName = FunctionRuntime.nameWithVersion(spec.runtime()));
            definition.runtime = FunctionRuntime.parse(spec.runtime());
            definition.handler = spec.handler();
            return;
        }
        definition.setImageConfig(spec.imageConfig());
        if (code.isImage() && cluster != null) {
            definition.useImage(imageOf(code), code.imageUri());
        } else {
            definition.runtime = FunctionRuntime.IMAGE;
            definition.options.set(
                    draft ->
                            draft.architecture =
                                    now != null && now.isImage()
                                            ? now.options().architecture()
                                            : RuntimeLabels.X86);
        }
    }

    private StoredImage imageOf(final Release.Code code) throws IOException {
        return StoredImage.read(cluster.catalog.code, cluster.tenant, code.archive());
    }

    private static String levelOf(final String given) {
        return given.isEmpty() ? "INFO" : given.toUpperCase(Locale.ROOT);
    }

    private Differences differences(
            final StoredFunction live,
            final FunctionSettings settings,
            final Manifest now,
            final FunctionSpec spec,
            final Manifest wanted) {
        final Differences found = new Differences();

        found.name("code", now == null ? null : now.archive(), wanted.archive())
                .name(
                        "code, which is not ready to compare",
                        true,
                        plan.wanted.functionCode().containsKey(spec.name()));
        if (now != null) {
            found.value("runtime", runtimeOf(now), runtimeOf(wanted))
                    .value("handler", now.handler(), wanted.handler())
                    .name("image settings", ImageConfig.of(now), ImageConfig.of(wanted))
                    .value("region", now.region(), wanted.region())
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
                    .name("logging", now.options().logging(), wanted.options().logging());
            for (final FunctionSetting setting : FunctionSetting.values()) {
                if (setting == FunctionSetting.DEAD_LETTER_QUEUE) {
                    found.unlisted(setting.in(now), setting.in(wanted));
                } else {
                    found.name(setting.label, setting.in(now), setting.in(wanted));
                }
            }
            if (found.isEmpty()) {
                found.name("settings without effect", now, wanted);
            }
        }
        final Map<String, String> tags = new HashMap<>();
        live.tags().forEachEntry((key, value) -> tags.put(key, value.asText()));
        final long reserved = settings.reservedConcurrency();
        return found.value("memory", settings.memoryMb() + " MB", spec.memoryMb() + " MB")
                .value(
                        "timeout",
                        PlainText.duration(Duration.ofNanos(settings.timeoutNs())),
                        PlainText.duration(Duration.ofSeconds(spec.timeoutS())))
                .value(
                        "reserved concurrency",
                        reserved == FunctionSettings.NONE_RESERVED ? "" : "" + reserved,
                        Objects.toString(spec.reservedConcurrency(), ""))
                .keys("tag", tags, spec.tags())
                .name(
                        "recursion",
                        live.recursion() == StoredFunction.Recursion.ALLOW,
                        spec.allowsRecursion());
    }

    private static String runtimeOf(final Manifest manifest) {
        return manifest.options().runtimeName().isEmpty()
                ? manifest.runtime().text()
                : manifest.options().runtimeName();
    }

    private void deploy(final FunctionSpec spec) {
        cluster.catalog.change(cluster.nameOf(spec.name()), live -> deployment(own(live), spec));
    }

    private Change deployment(final StoredFunction live, final FunctionSpec spec) {
        final FunctionSettings settings = settingsOf(live, spec);
        final Manifest now = Manifests.of(cluster.catalog, settings);
        live.revise();
        live.setApplication(plan.application);
        live.allowRecursion(spec.allowsRecursion());
        StoredFunction.addTags(live.tags().removeAll(), spec.tags());
        return new Change.Deploy(stored(spec, settings, now));
    }

    /** Stores the function's new manifest, and returns the settings that refer to it. */
    private FunctionSettings stored(
            final FunctionSpec spec, final FunctionSettings base, final Manifest now) {
        return FunctionFiles.access(() -> definitionOf(spec, base, now))
                .store(cluster.catalog, cluster::warn);
    }

    /** Deleting a function rejects its queued calls, so this lets them start and end first. */
    private void delete(final String name) throws IOException {
        final StoredFunction live = cluster.function(name);
        final BooleanSupplier isIdle =
                () ->
                        !hasDueEvents(name)
                                && live.versions().versions().stream()
                                        .allMatch(one -> cluster.isIdle(live.as(one.name())));
        if (!isIdle.getAsBoolean()) {
            cluster.notices.accept("waiting for the calls of " + name + " to end");
            Await.until(DRAIN_LIMIT, DRAIN_INTERVAL, isIdle);
        }
        if (isOwn(cluster.function(name))) {
            cluster.catalog.delete(live.name());
        }
    }

    private boolean hasDueEvents(final String name) {
        try {
            return Page.all(
                            cursor ->
                                    LambdaCatalog.of(cluster.catalog)
                                            .events
                                            .quick
                                            .queues(cluster.tenant, cursor))
                    .filter(queue -> queue.function().equals(name))
                    .anyMatch(
                            it -> it.counts().running() > 0 || it.overdueMs() > 0 && !it.paused());
        } catch (final EventStoreException noStore) {

            return false;
        }
    }
}
