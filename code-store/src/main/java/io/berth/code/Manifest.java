package io.berth.code;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.berth.control.Sha256;
import io.berth.wire.NameText;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * All that a worker needs to run a function in a process. Its digest is the function's code in the
 * state machine.
 *
 * @param archive digest of the zip.
 * @param archiveBytes length of the zip.
 * @param handler as its {@link FunctionRuntime} wants it.
 * @param attributes kept for whoever deploys; they mean nothing to workers.
 */
public record Manifest(
        String tenant,
        FunctionRuntime runtime,
        String archive,
        long archiveBytes,
        String handler,
        Map<String, String> environment,
        Map<String, String> attributes) {
    /** Of a manifest, and of any other document in the store. */
    public static final int MAX_BYTES = 256 << 10;

    private static final int MAX_ENVIRONMENT_BYTES = 32 << 10;
    private static final int MAX_HANDLER_LENGTH = 256;
    private static final String VARIABLE = "environment.";
    private static final String ATTRIBUTE = "attributes.";

    /** By default it would keep thousands of the names that owners have stored, however long. */
    private static final JsonFactory JSON =
            JsonFactory.builder().disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES).build();

    /**
     * @throws BadCode where no function can have it.
     */
    public Manifest {
        if (!NameText.isPossible(tenant) || runtime == null || !Sha256.isDigest(archive)) {
            throw new BadCode("a manifest needs a tenant, a runtime and the digest of an archive");
        }
        if (handler.length() > MAX_HANDLER_LENGTH
                || handler.chars().anyMatch(Character::isISOControl)) {
            throw new BadCode(
                    "a handler is one line of at most " + MAX_HANDLER_LENGTH + " characters");
        }
        environment = Collections.unmodifiableMap(new TreeMap<>(environment));
        attributes = Collections.unmodifiableMap(new TreeMap<>(attributes));
        checkEnvironment(environment);
    }

    /** Whether a variable of the environment may be called so. */
    public static boolean isVariable(final String name) {
        return name.matches("[A-Za-z_][A-Za-z0-9_]*");
    }

    private static void checkEnvironment(final Map<String, String> environment) {
        long bytes = 0;
        for (final Map.Entry<String, String> variable : environment.entrySet()) {
            if (!isVariable(variable.getKey())) {
                throw new BadCode(
                        "a variable name must consist of letters, digits and _ and not start with a"
                                + " digit: '"
                                + variable.getKey()
                                + "'");
            }
            if (variable.getValue().indexOf('\0') >= 0) {
                throw new BadCode(
                        "variable "
                                + variable.getKey()
                                + " has a zero byte: encode it, as with base64");
            }
            bytes +=
                    (variable.getKey() + variable.getValue())
                            .getBytes(StandardCharsets.UTF_8)
                            .length;
        }
        if (bytes > MAX_ENVIRONMENT_BYTES) {
            throw new BadCode(
                    "an environment has at most "
                            + MAX_ENVIRONMENT_BYTES
                            + " bytes, not "
                            + bytes
                            + ": put the rest into a file of the code");
        }
    }

    /** Equal manifests have the same. */
    public String digest() {
        return Sha256.of(toBytes());
    }

    /** One JSON object of strings, in a fixed order. */
    public byte[] toBytes() {
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JsonGenerator json = JSON.createGenerator(bytes)) {
            json.writeStartObject();
            json.writeStringField("tenant", tenant);
            json.writeStringField("runtime", runtime.text());
            json.writeStringField("archive", archive);
            json.writeStringField("archiveBytes", Long.toString(archiveBytes));
            json.writeStringField("handler", handler);
            write(json, VARIABLE, environment);
            write(json, ATTRIBUTE, attributes);
            json.writeEndObject();
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    /** Reads what {@link #toBytes} wrote. */
    public static Manifest parse(final byte[] bytes) throws IOException {
        final Map<String, String> fields = fields(bytes);
        try {
            return new Manifest(
                    fields.get("tenant"),
                    FunctionRuntime.parse(fields.getOrDefault("runtime", "")),
                    fields.get("archive"),
                    Long.parseLong(fields.get("archiveBytes")),
                    fields.getOrDefault("handler", ""),
                    under(VARIABLE, fields),
                    under(ATTRIBUTE, fields));
        } catch (final IllegalArgumentException e) {
            throw new IOException("its code is no manifest that this version can read", e);
        }
    }

    /** The archive that a document names, be it a manifest of a later version. */
    static Optional<String> archiveIn(final byte[] document) {
        return Optional.ofNullable(fields(document).get("archive")).filter(Sha256::isDigest);
    }

    /** None where it is no JSON object. */
    private static Map<String, String> fields(final byte[] bytes) {
        final Map<String, String> fields = new HashMap<>();
        try (JsonParser json = JSON.createParser(new String(bytes, StandardCharsets.UTF_8))) {
            json.nextToken();
            for (String name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
                if (json.nextToken() == JsonToken.VALUE_STRING) {
                    fields.put(name, json.getText());
                }
                json.skipChildren();
            }
            return fields;
        } catch (final IOException e) {
            return Map.of();
        }
    }

    private static void write(
            final JsonGenerator json, final String prefix, final Map<String, String> values)
            throws IOException {
        for (final Map.Entry<String, String> value : values.entrySet()) {
            json.writeStringField(prefix + value.getKey(), value.getValue());
        }
    }

    private static Map<String, String> under(
            final String prefix, final Map<String, String> fields) {
        return fields.keySet().stream()
                .filter(name -> name.startsWith(prefix))
                .collect(Collectors.toMap(name -> name.substring(prefix.length()), fields::get));
    }

    /** Without the environment, which holds secrets. */
    @Override
    public String toString() {
        return runtime.text() + ' ' + handler + " in " + archive;
    }
}
