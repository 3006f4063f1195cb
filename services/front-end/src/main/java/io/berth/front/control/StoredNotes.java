package io.berth.front.control;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.catalog.DeclaredOptions;
import io.berth.client.FunctionVersions;
import io.berth.code.CodeClient;
import io.berth.code.Manifest;
import io.berth.json.Json;
import io.berth.wire.Qualifier;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * What Lambda's API keeps about a function besides its settings, for {@code berth deploy}, which
 * works without a front end. Edits take effect with a change that uses the result of {@link
 * #store}. Methods throw {@link LambdaError}.
 */
public final class StoredNotes {
    private static final String APPLICATION = "Application";
    private static final String DESCRIPTION = "Description";
    private static final String QUEUE = "TargetArn";

    private final Documents documents;
    private final StoredFunction function;

    /** Reads the notes of a function, which need not exist. */
    public StoredNotes(final CodeClient nodes, final FunctionVersions read) {
        documents = new Documents(nodes);
        function = StoredFunction.read(documents, read);
    }

    /** Returns the attributes of a manifest with this description and dead-letter queue. */
    public static Map<String, String> attributesOf(
            final String description, final String deadLetter) {
        final ObjectNode kept = Json.object();
        if (!description.isEmpty()) {
            kept.put(DESCRIPTION, description);
        }
        if (!deadLetter.isEmpty()) {
            kept.putObject(Configuration.DEAD_LETTER).put(QUEUE, deadLetter);
        }
        return kept.isEmpty() ? Map.of() : Map.of(DeclaredOptions.ATTRIBUTE, kept.toString());
    }

    public static String descriptionIn(final Manifest manifest) {
        return DeclaredOptions.attributeOf(manifest).path(DESCRIPTION).asText();
    }

    public static String deadLetterIn(final Manifest manifest) {
        return DeclaredOptions.attributeOf(manifest)
                .path(Configuration.DEAD_LETTER)
                .path(QUEUE)
                .asText();
    }

    /** Returns the application that created a version, or the function for 0. Empty if none did. */
    public String application(final int version) {
        return function.as(Qualifier.nameOf(version)).note(APPLICATION).asText();
    }

    public void setApplication(final int version, final String application) {
        function.as(Qualifier.nameOf(version)).edit().put(APPLICATION, application);
    }

    public Map<String, String> tags() {
        return function.note(TagRoutes.TAGS)
                .propertyStream()
                .collect(Collectors.toMap(Map.Entry::getKey, tag -> tag.getValue().asText()));
    }

    public boolean allowsRecursion() {
        return RecursionRoutes.ALLOW.equals(function.note(RecursionRoutes.FIELD).asText());
    }

    /** Replaces the tags and the recursion setting, and changes the function's RevisionId. */
    public void replace(final Map<String, String> tags, final boolean allowsRecursion) {
        function.revise()
                .put(
                        RecursionRoutes.FIELD,
                        allowsRecursion ? RecursionRoutes.ALLOW : RecursionRoutes.TERMINATE)
                .remove(TagRoutes.TAGS);
        TagRoutes.add(function, tags);
    }

    /**
     * Returns the URL of an alias, or of the function for null. Its edits are part of these notes.
     */
    public StoredUrl url(final String alias) {
        return new StoredUrl(documents, function.as(alias));
    }

    /** Stores the edits on the nodes, and returns the function with its new document. */
    public FunctionVersions store() {
        return url(null).store();
    }
}
