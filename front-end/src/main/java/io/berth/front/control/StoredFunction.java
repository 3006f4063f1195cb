package io.berth.front.control;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.client.FunctionVersions;
import io.berth.front.cell.FunctionName;
import io.berth.front.http.Json;
import io.berth.front.http.LambdaError;
import io.berth.wire.Qualifier;
import java.util.List;
import java.util.UUID;

/**
 * A function as it was read from the cell; there may be none of that name.
 *
 * @param name as the request has said it.
 * @param notes what only Lambda's API knows, by qualifier: tags, descriptions, policies, URLs.
 */
record StoredFunction(FunctionName name, FunctionVersions versions, ObjectNode notes) {
    private static final String REVISION = "Revision";
    private static final String MADE = "MadeAtRevision";

    /**
     * Without the notes of what was deleted, even if its name is back: {@code berth} edits no
     * notes. They go with the next change.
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

    StoredFunction as(final String qualifier) {
        return new StoredFunction(name.withQualifier(qualifier), versions, notes);
    }

    /** The same, if the function is there, whatever the qualifier. */
    StoredFunction existing() {
        as(null).qualifier();
        return this;
    }

    boolean exists() {
        return versions.find(key()) != null;
    }

    /** What the name means. Throws where that is nothing. */
    Qualifier qualifier() {
        if (!exists()) {
            throw name.notFound();
        }
        return versions.find(key());
    }

    /** As {@link #qualifier}, for the operations that have other words for a missing alias. */
    Qualifier aliasOrVersion() {
        if (!exists() && Qualifier.isAlias(key())) {
            throw LambdaError.notFound("Cannot find alias arn: " + name.arn());
        }
        return qualifier();
    }

    /** A note of the qualifier; a missing node where there is none. */
    JsonNode note(final String field) {
        return exists() ? notes.path(key()).path(field) : MissingNode.getInstance();
    }

    /** The notes of the qualifier, to be changed. */
    ObjectNode edit() {
        final ObjectNode own = notes.withObjectProperty(key());
        return Qualifier.isAlias(key())
                ? own.put(MADE, exists() ? qualifier().madeAtRevision() : versions.revision())
                : own;
    }

    /** As {@link #edit}, with another revision id. */
    ObjectNode revise() {
        return edit().put(REVISION, note(REVISION).asLong() + 1);
    }

    /** Also changes with what {@code berth} deploys, and with where it points an alias. */
    String revisionId() {
        return idOf(qualifier().changedAtNs(), note(REVISION).asLong());
    }

    String idOf(final Object... content) {
        return UUID.nameUUIDFromBytes(Json.bytes(List.of(versions.functionId(), key(), content)))
                .toString();
    }

    void checkRevision(final Input input) {
        checkRevision(
                input.text("RevisionId", Integer.MAX_VALUE), revisionId(), "GetFunction/GetAlias");
    }

    static void checkRevision(final String said, final String actual, final String reader) {
        if (said != null && !said.equals(actual)) {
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
