package io.berth.catalog;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.aws.FunctionName;
import io.berth.client.FunctionVersions;
import io.berth.errors.Failure;
import io.berth.errors.UserError;
import io.berth.json.Json;
import io.berth.wire.Qualifier;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A function's state as read from the cluster. The function may not exist.
 *
 * <p>Its notes hold tags, descriptions, policies and URLs by qualifier. They are fetched on first
 * use, so a change that needs none also works without the code store.
 */
public final class StoredFunction {
    /** The field of the notes that has the policy's statements by their IDs. */
    public static final String POLICY = "Policy";

    private static final String TAGS = "Tags";
    private static final String RECURSION = "RecursiveLoop";
    private static final String APPLICATION = "Application";
    private static final String REVISION = "Revision";
    private static final String STAGE = "RevisionStage";
    private static final int MAX_VALID_STAGES = 1_000;
    private static final int PENDING = -1;
    private static final String MADE = "MadeAtRevision";

    private final FunctionName name;
    private final FunctionVersions versions;
    private final Function<FunctionVersions, ObjectNode> loader;

    /** All versions and aliases share this. */
    private AtomicReference<ObjectNode> loaded = new AtomicReference<>();

    /** What happens to a call in a recursive loop. */
    public enum Recursion {
        TERMINATE,
        ALLOW
    }

    public StoredFunction(
            final FunctionName name,
            final FunctionVersions versions,
            final Function<FunctionVersions, ObjectNode> loader) {
        this.name = name;
        this.versions = versions;
        this.loader = loader;
    }

    public FunctionName name() {
        return name;
    }

    public FunctionVersions versions() {
        return versions;
    }

    /** Drops the notes of deleted versions and aliases, even if an alias was created again. */
    private ObjectNode notes() {
        if (loaded.get() == null) {
            final ObjectNode notes = loader.apply(versions);
            final Predicate<Qualifier> isCurrent =
                    one -> notes.path(one.name()).path(MADE).asLong() == one.madeAtRevision();
            notes.retain(
                    versions.qualifiers().stream().filter(isCurrent).map(Qualifier::name).toList());
            loaded.set(notes);
        }
        return loaded.get();
    }

    /** Stores the notes if they were used, and returns the function with their digest. */
    public FunctionVersions edited(final FunctionFiles files) {
        return loaded.get() == null
                ? versions
                : versions.withDocument(files.store(name.tenant(), notes()));
    }

    public StoredFunction as(final String qualifier) {
        final StoredFunction other =
                new StoredFunction(name.withQualifier(qualifier), versions, loader);
        other.loaded = loaded;
        return other;
    }

    public StoredFunction asVersion(final int number) {
        return as(Qualifier.nameOf(number));
    }

    /** Returns the function itself, followed by its aliases. */
    public List<StoredFunction> withAliases() {
        return Stream.concat(
                        Stream.of(as(null)), versions.aliases().stream().map(one -> as(one.name())))
                .toList();
    }

    /** Returns this object if the function exists, ignoring the qualifier; throws otherwise. */
    public StoredFunction existing() {
        as(null).qualifier();
        return this;
    }

    public boolean exists() {
        return versions.find(key()) != null;
    }

    /** Returns the version or alias that the name refers to; throws if there is none. */
    public Qualifier qualifier() {
        if (!exists()) {
            throw name.notFound();
        }
        return versions.find(key());
    }

    /** Like {@link #qualifier}, but with Lambda's other error message for a missing alias. */
    public Qualifier aliasOrVersion() {
        if (!exists() && Qualifier.isAlias(key())) {
            throw new Failure(Failure.Kind.NOT_FOUND, "Cannot find alias arn: " + name.arn());
        }
        return qualifier();
    }

    /** Returns a field of this version's or alias's notes, or a {@link MissingNode}. */
    public JsonNode note(final String field) {
        return exists() ? notes().path(key()).path(field) : MissingNode.getInstance();
    }

    /** Returns this version's or alias's notes for editing. */
    public ObjectNode edit() {
        final ObjectNode own = notes().withObjectProperty(key());
        return Qualifier.isAlias(key())
                ? own.put(MADE, exists() ? qualifier().madeAtRevision() : versions.revision())
                : own;
    }

    /** Like {@link #edit}, but also changes the revision ID. */
    public ObjectNode revise() {
        return edit().put(REVISION, note(REVISION).asLong() + 1).without(STAGE);
    }

    /** Changes the revision ID, as tags and publishing do. The previous ID stays valid. */
    public void advanceRevision() {
        edit().put(STAGE, stage() + 1);
    }

    private int stage() {
        return Math.max(0, note(STAGE).asInt());
    }

    /** Returns the RevisionId, which also changes when {@code berth} deploys or moves an alias. */
    public String revisionId() {
        return revisionId(stage());
    }

    /** Returns the RevisionId for the response to a change, which Lambda reports as pending. */
    public String pendingRevisionId() {
        return revisionId(PENDING);
    }

    private String revisionId(final int stage) {
        final long changedAtNs = qualifier().changedAtNs();
        final long revision = note(REVISION).asLong();
        return stage == 0 ? idOf(changedAtNs, revision) : idOf(changedAtNs, revision, stage);
    }

    /** Returns whether the current settings have had this ID, at first or recently. */
    public boolean isCurrent(final String revisionId) {
        return IntStream.concat(
                        IntStream.of(PENDING, 0),
                        IntStream.iterate(stage(), n -> n > 0, n -> n - 1).limit(MAX_VALID_STAGES))
                .mapToObj(this::revisionId)
                .anyMatch(revisionId::equals);
    }

    public String idOf(final Object... content) {
        return UUID.nameUUIDFromBytes(Json.bytes(List.of(versions.functionId(), key(), content)))
                .toString();
    }

    /** Returns the tags for editing. */
    public ObjectNode tags() {
        return edit().withObjectProperty(TAGS);
    }

    /** Adds tags to those of a resource, within Lambda's limits. */
    public static void addTags(final ObjectNode own, final Map<String, String> tags) {
        tags.forEach(
                (key, value) -> {
                    if (key.isEmpty() || key.length() > 128 || value.length() > 256) {
                        throw new UserError(
                                "A tag has a key of 1 to 128 characters and a value of at most 256.");
                    }
                    if (own.put(key, value).size() > 50) {
                        throw new UserError("Number of tags exceeds resource tag limit.");
                    }
                });
    }

    /** Returns the application that created this function or version, or an empty string. */
    public String application() {
        return note(APPLICATION).asText();
    }

    public void setApplication(final String application) {
        edit().put(APPLICATION, application);
    }

    /** Returns the function's setting, which its versions and aliases share. */
    public Recursion recursion() {
        return as(null).note(RECURSION).asText().equals("Allow")
                ? Recursion.ALLOW
                : Recursion.TERMINATE;
    }

    public void allowRecursion(final boolean allows) {
        edit().put(RECURSION, allows ? "Allow" : "Terminate");
    }

    public StoredUrl url() {
        return new StoredUrl(this);
    }

    private String key() {
        return name.isLatest() ? Qualifier.LATEST : name.qualifier();
    }
}
