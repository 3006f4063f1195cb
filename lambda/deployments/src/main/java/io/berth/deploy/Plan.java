package io.berth.deploy;

import io.berth.catalog.StoredSecret;
import io.berth.document.Position;
import io.berth.events.EventStoreException;
import io.berth.events.Outcome;
import io.berth.events.Page;
import io.berth.functions.LambdaCatalog;
import io.berth.templates.Omission;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The changes that turn what an application has in the cluster into a release. Making a plan
 * changes nothing. Each step reads again what it changes, because earlier steps precede it.
 */
public final class Plan {
    final String application;
    public final Release wanted;

    /** Null if the plan is not compared with a cluster. Everything is then created. */
    public final AppCluster cluster;

    public final QueueChanges queues;

    /** The functions whose start is in question. */
    final List<StartCheck.Candidate> candidates = new ArrayList<>();

    final List<NewImage> images = new ArrayList<>();
    final List<AliasRollouts.Move> moves = new ArrayList<>();

    /** Those of each existing function of which an alias gets a published version. */
    final List<AliasChanges> aliases = new ArrayList<>();

    /** The release that was last deployed completely, or {@link Release#EMPTY}. */
    public final Release current;

    private final List<Release> known;
    private final List<Change> changes = new ArrayList<>();
    private final Set<String> obstacles = new LinkedHashSet<>();
    private final List<Omission> omissions = new ArrayList<>();
    private final Set<String> secrets = new TreeSet<>();
    private final List<String> missingSecrets;

    /**
     * The order of the steps: nothing refers to a resource before it exists or after it is gone.
     */
    enum Phase {
        BROKER_QUEUES,
        LAYERS,
        NEW_FUNCTIONS,
        FUNCTIONS,
        ALIASES,
        /** The aliases that move gradually. Their new versions may call the other aliases. */
        ROLLOUTS,
        URLS,
        EVENT_SETTINGS,
        TRIGGERS,
        SITES,
        OLD_TRIGGERS,
        OLD_SETTINGS,
        OLD_QUEUES,
        OLD_ALIASES,
        OLD_VERSIONS,
        OLD_FUNCTIONS,
        OLD_LAYERS,
        OLD_BROKER_QUEUES;

        boolean deletes() {
            return compareTo(SITES) > 0;
        }
    }

    /** What happens to a resource. */
    enum Action {
        CREATE,
        CHANGE,
        DELETE,
        KEEP,
        UNCHANGED
    }

    /** A kind of resource and its name, such as a function. */
    public record Resource(String kind, String name) {
        @Override
        public String toString() {
            return kind + ' ' + name;
        }
    }

    /**
     * {@code details} describe a new resource, or list the settings that change. {@code step} is
     * null if there is nothing to do.
     */
    public record Change(
            Phase phase, Action action, Resource resource, List<String> details, Step step) {}

    /**
     * @param record the application's state in the cluster.
     */
    public Plan(
            final String application,
            final Release wanted,
            final AppRecord record,
            final AppCluster cluster)
            throws IOException {
        this.application = application;
        this.wanted = wanted;
        this.cluster = cluster;
        known = cluster == null ? List.of() : cluster.apps.known(record);
        current =
                cluster == null
                        ? Release.EMPTY
                        : cluster.apps.load(record.current()).orElse(Release.EMPTY);
        queues = new QueueChanges(this);
        queues.plan();
        final LayerChanges layers = new LayerChanges(this);
        layers.plan();
        new FunctionChanges(this, layers).plan();
        missingSecrets = cluster == null ? List.copyOf(secrets) : cluster.secrets.missing(secrets);
        if (cluster != null) {
            missingSecrets.forEach(
                    name -> obstacles.add(StoredSecret.missing(cluster.tenant, name)));
        }
        // Functions and routes must be restored even if the event store has failed.
        Step.failureOf(new EventChanges(this)::plan).ifPresent(obstacles::add);
        new SiteChanges(this).plan();
        changes.sort(Comparator.comparing(Change::phase));
    }

    /** Adds the deletion of old versions, which neither a rollback nor an undoing is to make. */
    public void deleteOldVersions() throws IOException {
        final List<Change> old = aliases.stream().flatMap(AliasChanges::oldVersions).toList();
        if (!old.isEmpty()) {
            calledFunctions()
                    .ifPresent(
                            called ->
                                    old.stream()
                                            .filter(one -> !called.contains(one.resource().name()))
                                            .forEach(changes::add));
            changes.sort(Comparator.comparing(Change::phase));
        }
    }

    /** Returns all resources, in the order of their steps. */
    public List<Change> changes() {
        return changes;
    }

    /** Returns the changes that have something to do. */
    public List<Change> due() {
        return changes.stream().filter(change -> change.step != null).toList();
    }

    /** Returns the aliases that the template wants to move gradually. */
    public List<AliasRollouts.Move> moves() {
        return List.copyOf(moves);
    }

    /** Returns whether any function gets code or settings with which it has not run. */
    public boolean startsFunctions() {
        return !candidates.isEmpty();
    }

    /** Returns the reasons for which the release cannot be deployed, each with its remedy. */
    public List<String> obstacles() {
        return List.copyOf(obstacles);
    }

    /** Returns what the template defines, but this cluster cannot have yet. */
    public List<Omission> omissions() {
        return List.copyOf(omissions);
    }

    /**
     * Returns the secrets that the functions need and the cluster lacks. Without a cluster, all are
     * missing.
     */
    public List<String> missingSecrets() {
        return missingSecrets;
    }

    void needSecrets(final Set<String> names) {
        secrets.addAll(names);
    }

    void leaveOut(final Position position, final Resource resource, final String reason) {
        omissions.add(new Omission(position, resource.toString(), reason, true));
    }

    public void addObstacles(final List<String> more) {
        obstacles.addAll(more);
    }

    /** Returns a part of each release whose resources the application may have. */
    <T> List<T> known(final Function<Release, Stream<T>> part) {
        return known.stream().flatMap(part).distinct().toList();
    }

    /** Returns the values that earlier releases have and the wanted one lacks. */
    <T> List<T> dropped(final Function<Release, Stream<T>> part) {
        final Set<T> kept = part.apply(wanted).collect(Collectors.toSet());
        return known(part).stream().filter(one -> !kept.contains(one)).toList();
    }

    void create(final Phase phase, final Resource resource, final String summary, final Step step) {
        changes.add(
                new Change(
                        phase,
                        Action.CREATE,
                        resource,
                        summary.isEmpty() ? List.of() : List.of(summary),
                        step));
    }

    void update(
            final Phase phase, final Resource resource, final Differences found, final Step step) {
        changes.add(
                new Change(
                        phase,
                        found.list().isEmpty() ? Action.UNCHANGED : Action.CHANGE,
                        resource,
                        found.list(),
                        found.isEmpty() ? null : step));
    }

    void delete(final Phase phase, final Resource resource, final Step step) {
        delete(phase, resource, List.of(), step);
    }

    void delete(
            final Phase phase,
            final Resource resource,
            final List<String> details,
            final Step step) {
        changes.add(new Change(phase, Action.DELETE, resource, details, step));
    }

    /** Lists a resource that the application gives up, but that its template has retained. */
    void keep(final Phase phase, final Resource resource, final String command) {
        changes.add(
                new Change(
                        phase,
                        Action.KEEP,
                        resource,
                        List.of("it is retained until you run '" + command + "'"),
                        null));
    }

    /** Plans one resource. If that is refused, the reason becomes an obstacle. */
    void attempt(final Position position, final Resource resource, final Step planning)
            throws IOException {
        try {
            planning.run();
        } catch (final IllegalArgumentException ex) {
            obstacles.add(
                    (position == null ? "" : position + ": ") + resource + ": " + ex.getMessage());
        }
    }

    /**
     * Returns the refusal to take over a resource.
     *
     * @param owner the application that has it, or empty.
     * @param command the command that deletes it.
     */
    IllegalArgumentException notOwn(final String owner, final String command) {
        return new IllegalArgumentException(
                owner.isEmpty()
                        ? "it exists and is not part of application %s: rename it in the template, deploy to another --tenant, or delete it with '%s'"
                                .formatted(application, command)
                        : "it is part of application %s: rename it in the template, deploy with another --name or --tenant, or remove it from that application"
                                .formatted(owner));
    }

    /**
     * Returns the qualified names that the tenant's routes, schedules and mappings call, now or
     * after this plan, or nothing if the event store does not respond.
     */
    private Optional<Set<String>> calledFunctions() throws IOException {
        final Set<String> names = new HashSet<>();
        Stream.concat(cluster.sites.list(cluster.tenant).values().stream(), wanted.sites().stream())
                .flatMap(site -> site.routes().stream())
                .forEach(route -> names.addAll(route.functions()));
        wanted.schedules().forEach(one -> names.add(one.target().qualifiedName()));
        wanted.mappings().forEach(one -> names.add(one.target().qualifiedName()));
        try {
            Page.all(
                            cursor ->
                                    LambdaCatalog.of(cluster.catalog)
                                            .events
                                            .quick
                                            .schedules(cluster.tenant, "", cursor, Page.MAX_ITEMS))
                    .forEach(one -> names.add(one.schedule().target().qualifiedName()));
            cluster.events
                    .sources()
                    .mappings(cluster.tenant)
                    .forEach(one -> names.add(one.mapping().target().qualifiedName()));
        } catch (final EventStoreException ex) {
            if (ex.outcome() != Outcome.NO_STORE) {
                return Optional.empty();
            }
        }
        return Optional.of(names);
    }
}
