package io.berth.manifest;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import io.berth.code.BadCode;
import io.berth.code.StoredDocument;
import io.berth.json.Json;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A place in a variable's value where a sandbox gets a secret: <code>{{berth-secret:NAME}}</code>
 * or <code>{{berth-secret:NAME:KEY}}</code>.
 *
 * @param key selects a field of a secret that is a JSON object. It is empty for the whole value.
 */
public record SecretReference(String name, String key) {
    private static final String KEY = "[^:{}\\p{Cc}]{1,256}+";
    private static final Pattern REFERENCE =
            Pattern.compile(
                    "\\{\\{berth-secret:(" + StoredDocument.SECRET_NAME + ")(?::(" + KEY + "))?}}");

    /** Workers build command lines and caches from these variables, or the runtime prints them. */
    private static final Set<String> EXPOSED =
            Set.of(
                    "AWS_LAMBDA_EXEC_WRAPPER",
                    "TMPDIR",
                    "NODE_OPTIONS",
                    "JAVA_TOOL_OPTIONS",
                    "JDK_JAVA_OPTIONS",
                    "_JAVA_OPTIONS");

    /**
     * Throws {@link BadCode} without quoting its input, which may be a value that was given by
     * mistake.
     */
    public SecretReference {
        checkName(name);
        if (!isValid(name, key)) {
            throw new BadCode(
                    "the JSON key of a secret has at most 256 characters, and no ':', '{' or '}'");
        }
    }

    public static boolean isValid(final String name, final String key) {
        return name.matches(StoredDocument.SECRET_NAME) && (key.isEmpty() || key.matches(KEY));
    }

    /** Returns the name, or throws {@link BadCode}. */
    public static String checkName(final String name) {
        if (!name.matches(StoredDocument.SECRET_NAME)) {
            throw new BadCode(
                    "the name of a secret must have 1 to 1011 letters, digits or characters of /_+=.@-");
        }
        return name;
    }

    /** Returns whether the variable with this name can keep a secret. */
    public static boolean isAllowedIn(final String variable) {
        return !EXPOSED.contains(variable);
    }

    public static List<SecretReference> allIn(final String text) {
        return REFERENCE.matcher(text).results().map(SecretReference::of).toList();
    }

    /** Returns the names of the secrets to which these texts refer. */
    public static SortedSet<String> namesIn(final Collection<String> texts) {
        return texts.stream()
                .flatMap(text -> allIn(text).stream())
                .map(SecretReference::name)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Replaces the references in a text, but none in their values. */
    public static String replaceIn(
            final String text, final Function<SecretReference, String> values) {
        return REFERENCE
                .matcher(text)
                .replaceAll(match -> Matcher.quoteReplacement(values.apply(of(match))));
    }

    private static SecretReference of(final MatchResult match) {
        return new SecretReference(match.group(1), Objects.toString(match.group(2), ""));
    }

    /**
     * Returns the part of the secret's value that this refers to, unless the value has no such
     * text.
     */
    public Optional<String> partOf(final String value) {
        if (key.isEmpty()) {
            return Optional.of(value);
        }
        try (JsonParser json = Json.factory(StreamReadConstraints.defaults()).createParser(value)) {
            String part = null;
            json.nextToken();
            for (String field = json.nextFieldName(); field != null; field = json.nextFieldName()) {
                final JsonToken token = json.nextToken();
                if (field.equals(key)) {
                    // A number keeps its spelling, which a tree would change.
                    part =
                            token.isScalarValue() && token != JsonToken.VALUE_NULL
                                    ? json.getText()
                                    : null;
                }
                json.skipChildren();
            }
            return Optional.ofNullable(part).filter(text -> text.indexOf(0) < 0);
        } catch (final IOException notJson) {
            return Optional.empty(); // The parser's message would quote the value.
        }
    }

    @Override
    public String toString() {
        return "{{berth-secret:" + name + (key.isEmpty() ? "" : ':' + key) + "}}";
    }
}
