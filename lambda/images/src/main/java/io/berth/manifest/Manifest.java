package io.berth.manifest;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import io.berth.aws.Arn;
import io.berth.code.BadCode;
import io.berth.code.CodeSource;
import io.berth.code.StoredDocument;
import io.berth.manifest.migration.OldManifests;
import io.berth.storage.Sha256;
import io.berth.wire.NameText;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Everything that a worker needs to run a function in a process. The state machine stores the
 * manifest's digest as the function's code.
 *
 * @param archive the digest of the zip, or of the image's description.
 * @param archiveBytes the length of the zip, or of the image's layers.
 * @param handler the entry point, in the form that the {@link FunctionRuntime} expects.
 * @param attributes metadata for deployment tools, of which workers read only {@link #REGION} and
 *     {@link #SECRETS}.
 */
public record Manifest(
        String tenant,
        FunctionRuntime runtime,
        String archive,
        long archiveBytes,
        String handler,
        Map<String, String> environment,
        Map<String, String> attributes,
        SandboxOptions options) {
    /** The attribute with the application's region. */
    public static final String REGION = "region";

    /**
     * The attribute that lists the variables with a {@link SecretReference}. All others are
     * literal.
     */
    public static final String SECRETS = "secrets";

    /**
     * Follows the runtime, so that no program that ignores {@link #SECRETS} takes references for
     * values.
     */
    private static final String WITH_SECRETS = "+secrets";

    private static final int MAX_ENVIRONMENT_BYTES = 32 << 10;
    private static final int MAX_HANDLER_LENGTH = 256;
    private static final String VARIABLE = "environment.";
    private static final String ATTRIBUTE = "attributes.";
    private static final JsonFactory JSON = new JsonFactory();

    /**
     * @throws BadCode if a field is invalid.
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
        for (final String variable : secretVariables(environment, attributes).keySet()) {
            if (!SecretReference.isAllowedIn(variable)) {
                throw new BadCode(
                        variable
                                + " cannot hold a secret, because it appears in command lines or logs: use another variable");
            }
        }
    }

    /** Creates the manifest of new code with default options. */
    public Manifest(
            final String tenant,
            final FunctionRuntime runtime,
            final String archive,
            final long archiveBytes,
            final String handler,
            final Map<String, String> environment,
            final Map<String, String> attributes) {
        this(
                tenant,
                runtime,
                archive,
                archiveBytes,
                handler,
                environment,
                attributes,
                SandboxOptions.DEFAULTS);
    }

    /** Returns a copy with other options. */
    public Manifest with(final SandboxOptions other) {
        return new Manifest(
                tenant, runtime, archive, archiveBytes, handler, environment, attributes, other);
    }

    /** Returns whether the code is a container image instead of a zip. */
    public boolean isImage() {
        return runtime == FunctionRuntime.IMAGE;
    }

    /** Returns the region of the function's application, or else the default region. */
    public String region() {
        final String region = attributes.get(REGION);
        return region != null && Arn.isRegion(region) ? region : Arn.DEFAULT_REGION;
    }

    /** Returns the variables whose values refer to secrets. */
    public Map<String, String> secretVariables() {
        return secretVariables(environment, attributes);
    }

    private static Map<String, String> secretVariables(
            final Map<String, String> environment, final Map<String, String> attributes) {
        final Map<String, String> variables = new TreeMap<>();
        for (final String name : attributes.getOrDefault(SECRETS, "").split(",")) {
            variables.computeIfAbsent(name, environment::get);
        }
        return variables;
    }

    /** Whether this is a valid name for an environment variable. */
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

    /** Returns the SHA-256 digest, which is the same for equal manifests. */
    public String digest() {
        return Sha256.of(toBytes());
    }

    /** Serialises the manifest as one JSON object of strings, in a fixed order. */
    public byte[] toBytes() {
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JsonGenerator json = JSON.createGenerator(bytes)) {
            json.writeStartObject();
            json.writeStringField("tenant", tenant);
            json.writeStringField(
                    "runtime", runtime.text() + (secretVariables().isEmpty() ? "" : WITH_SECRETS));
            json.writeStringField(StoredDocument.ARCHIVE, archive);
            json.writeStringField(StoredDocument.ARCHIVE_BYTES, Long.toString(archiveBytes));
            json.writeStringField("handler", handler);
            write(json, VARIABLE, environment);
            write(json, ATTRIBUTE, attributes);
            json.writeStringField(OldManifests.MARK, "false");
            write(json, "", options.toFields());
            json.writeEndObject();
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    /** Returns the manifest with this digest, after checking that it belongs to the tenant. */
    public static Manifest read(final CodeSource source, final String tenant, final String digest)
            throws IOException {
        final Manifest manifest = parse(source.get(tenant, digest));
        if (!manifest.tenant().equals(tenant)) {
            throw new IOException("its manifest names another tenant");
        }
        return manifest;
    }

    /** Parses the output of {@link #toBytes}. */
    public static Manifest parse(final byte[] bytes) throws IOException {
        final Map<String, String> fields = StoredDocument.fields(bytes);
        final String runtime = fields.getOrDefault("runtime", "").replace(WITH_SECRETS, "");
        try {
            return new Manifest(
                    fields.get("tenant"),
                    runtime.equals(FunctionRuntime.IMAGE.text())
                            ? FunctionRuntime.IMAGE
                            : FunctionRuntime.parse(runtime),
                    fields.get(StoredDocument.ARCHIVE),
                    Long.parseLong(fields.get(StoredDocument.ARCHIVE_BYTES)),
                    fields.getOrDefault("handler", ""),
                    under(VARIABLE, fields),
                    under(ATTRIBUTE, fields),
                    SandboxOptions.of(OldManifests.upgraded(fields)));
        } catch (final IllegalArgumentException e) {
            throw new IOException("this version of Berth cannot read the function's manifest", e);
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

    /** Omits the environment variables, which may contain secrets. */
    @Override
    public String toString() {
        return runtime.text() + ' ' + handler + " in " + archive;
    }
}
