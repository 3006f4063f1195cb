package io.berth.front.control;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.aws.Arn;
import io.berth.aws.FunctionName;
import io.berth.client.FunctionVersions;
import io.berth.front.http.LambdaError;
import io.berth.json.Json;
import io.berth.wire.Qualifier;
import java.util.List;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A function's state as read from the cluster. The function may not exist.
 *
 * @param name the name and qualifier as given in the request.
 * @param notes metadata that only Lambda's API uses, by qualifier: tags, descriptions, policies and
 *     URLs.
 */
record StoredFunction(FunctionName name, FunctionVersions versions, ObjectNode notes) {
    private static final String REVISION = "Revision";
    private static final String STAGE = "RevisionStage";
    private static final int MAX_VALID_STAGES = 1_000;
    private static final int PENDING = -1;
    private static final String MADE = "MadeAtRevision";

    /**
     * Drops the notes of deleted versions and aliases, even if an alias was recreated, because
     * {@code berth} does not remove them. The next change stores the pruned notes.
     */
    static StoredFunction of(
            final FunctionName name, final FunctionVersions versions, final ObjectNode notes) {
        final List<String> current =
                versions.qualifiers().stream()
                        .filter(
                                one ->
                                        notes.path(one.name()).path(MADE).asLong()
                                                == one.madeAtRevision())
                        .map(Qualifier::name)
                        .toList();
        return new StoredFunction(name, versions, notes.retain(current));
    }

    /** Reads the notes for the command line, whose requests have no region. */
    static StoredFunction read(final Documents documents, final FunctionVersions read) {
        return of(
                new FunctionName(read.tenant(), Arn.DEFAULT_REGION, read.name(), null),
                read,
                documents.notes(read));
    }

    StoredFunction as(final String qualifier) {
        return new StoredFunction(name.withQualifier(qualifier), versions, notes);
    }

    /** Returns the function itself, followed by its aliases. */
    List<StoredFunction> withAliases() {
        return Stream.concat(
                        Stream.of(as(null)), versions.aliases().stream().map(one -> as(one.name())))
                .toList();
    }

    /** Returns this object if the function exists, ignoring the qualifier; throws otherwise. */
    StoredFunction existing() {
        as(null).qualifier();
        return this;
    }

    boolean exists() {
        return versions.find(key()) != null;
    }

    /** Returns the version or alias that the name refers to; throws if there is none. */
    Qualifier qualifier() {
        if (!exists()) {
            throw name.notFound();
        }
        return versions.find(key());
    }

    /** Like {@link #qualifier}, but with Lambda's other error message for a missing alias. */
    Qualifier aliasOrVersion() {
        if (!exists() && Qualifier.isAlias(key())) {
            throw LambdaError.notFound("Cannot find alias arn: " + name.arn());
        }
        return qualifier();
    }

    /** Returns a field of this version's or alias's notes, or a {@link MissingNode}. */
    JsonNode note(final String field) {
        return exists() ? notes.path(key()).path(field) : MissingNode.getInstance();
    }

    /** Returns this version's or alias's notes for editing. */
    ObjectNode edit() {
        final ObjectNode own = notes.withObjectProperty(key());
        return Qualifier.isAlias(key())
                ? own.put(MADE, exists() ? qualifier().madeAtRevision() : versions.revision())
                : own;
    }

    /** Like {@link #edit}, but also changes the revision ID. */
    ObjectNode revise() {
        return edit().put(REVISION, note(REVISION).asLong() + 1).without(STAGE);
    }

    /** Changes the revision ID, as tags and publishing do. The previous ID stays valid. */
    void advanceRevision() {
        edit().put(STAGE, stage() + 1);
    }

    private int stage() {
        return Math.max(0, note(STAGE).asInt());
    }

    /** Returns the RevisionId, which also changes when {@code berth} deploys or moves an alias. */
    String revisionId() {
        return revisionId(stage());
    }

    /** Returns the RevisionId for the response to a change, which Lambda reports as pending. */
    String pendingRevisionId() {
        return revisionId(PENDING);
    }

    private String revisionId(final int stage) {
        final long changedAtNs = qualifier().changedAtNs();
        final long revision = note(REVISION).asLong();
        return stage == 0 ? idOf(changedAtNs, revision) : idOf(changedAtNs, revision, stage);
    }

    /** Returns whether the current settings have had this ID, at first or recently. */
    boolean isCurrent(final String revisionId) {
        return IntStream.concat(
                        IntStream.of(PENDING, 0),
                        IntStream.iterate(stage(), n -> n > 0, n -> n - 1).limit(MAX_VALID_STAGES))
                .mapToObj(this::revisionId)
                .anyMatch(revisionId::equals);
    }

    String idOf(final Object... content) {
        return UUID.nameUUIDFromBytes(Json.bytes(List.of(versions.functionId(), key(), content)))
                .toString();
    }

    void checkRevision(final Input input) {
        checkRevision(
                input.text("RevisionId", Integer.MAX_VALUE),
                this::isCurrent,
                "GetFunction/GetAlias");
    }

    static void checkRevision(
            final String said, final Predicate<String> isValid, final String reader) {
        if (said != null && !isValid.test(said)) {
            throw new LambdaError(
                    412,
                    "PreconditionFailedException",
                    "The Revision Id provided does not match the latest Revision Id. Call the "
                            + reader
                            + " API to retrieve the latest Revision Id");
        }
    }

    static LambdaError noResource() {
        return LambdaError.notFound("The resource you requested does not exist.");
    }

    private String key() {
        return name.isLatest() ? Qualifier.LATEST : name.qualifier();
    }
}
