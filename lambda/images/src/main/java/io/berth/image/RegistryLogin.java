package io.berth.image;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.berth.config.TextFile;
import io.berth.errors.Errors;
import io.berth.programs.Subprocess;
import io.berth.text.PlainText;
import java.io.File;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A login from a file like Docker's {@code config.json}, or from the credential helper that it
 * names.
 */
record RegistryLogin(String user, String secret) {
    /** The user by which helpers mark a secret as an OAuth refresh token. */
    private static final String TOKEN_USER = "<token>";

    private static final String DOCKER_HUB_KEY = "https://index.docker.io/v1/";
    private static final int MAX_BYTES = 1 << 20;

    /** Returns the login of the first file that has one for the image. */
    static Optional<RegistryLogin> find(
            final List<Path> files,
            final ImageReference image,
            final Map<String, String> environment,
            final Consumer<String> onHelperFailure)
            throws IOException {
        for (final Path file : files) {
            final JsonNode json = parse(file);
            final String helper =
                    entryFor(json.path("credHelpers"), image)
                            .asText(json.path("credsStore").asText(""));
            Optional<RegistryLogin> login =
                    helper.isEmpty()
                            ? Optional.empty()
                            : ask(helper, image, environment, onHelperFailure);
            if (login.isEmpty()) {
                login = written(entryFor(json.path("auths"), image), file);
            }
            if (login.isPresent()) {
                return login;
            }
        }
        return Optional.empty();
    }

    static JsonNode parse(final Path file) throws IOException {
        try {
            final String text = String.join("\n", TextFile.lines(file, MAX_BYTES));
            final JsonNode json = ImageDocuments.parse(text.getBytes(UTF_8));
            if (!json.isObject() && !text.isBlank()) {
                throw new IOException("it is not a JSON object");
            }
            return json;
        } catch (final IOException failure) {
            throw new IOException(
                    "the logins in %s cannot be read (%s): write the file with 'docker login'"
                            .formatted(file, Errors.reason(failure)));
        }
    }

    private static JsonNode entryFor(final JsonNode entries, final ImageReference image) {
        return entries.propertyStream()
                .filter(entry -> image.isUnder(prefixOf(entry.getKey())))
                .max(Comparator.comparingInt(entry -> prefixOf(entry.getKey()).length()))
                .map(Map.Entry::getValue)
                .orElse(MissingNode.getInstance());
    }

    /** Podman's keys may name repositories, whereas the path of Docker's URLs means nothing. */
    private static String prefixOf(final String key) {
        final String[] parts =
                key.replaceFirst("^https?://([^/]*).*", "$1").replaceFirst("/$", "").split("/", 2);
        parts[0] = ImageReference.canonical(parts[0]);
        return String.join("/", parts);
    }

    private static Optional<RegistryLogin> written(final JsonNode entry, final Path file)
            throws IOException {
        final Optional<RegistryLogin> plain =
                of(TOKEN_USER, entry.path("identitytoken").asText(""))
                        .or(
                                () ->
                                        of(
                                                entry.path("username").asText(""),
                                                entry.path("password").asText("")));
        final String encoded = entry.path("auth").asText("");
        if (plain.isPresent() || encoded.isEmpty()) {
            return plain;
        }
        try {
            final String[] parts =
                    new String(Base64.getMimeDecoder().decode(encoded), UTF_8).split(":", 2);
            if (parts.length == 2) {
                return of(parts[0], parts[1].replaceFirst("\\R\\z", ""));
            }
        } catch (final IllegalArgumentException ignored) {
            // The exception below describes the value without quoting it.
        }
        throw new IOException(
                "its login in %s is not USER:PASSWORD in Base64: log in again".formatted(file));
    }

    private static Optional<RegistryLogin> of(final String user, final String secret) {
        return secret.isEmpty() ? Optional.empty() : Optional.of(new RegistryLogin(user, secret));
    }

    /** A failure of the helper does not end the pull, because the image may be public. */
    private static Optional<RegistryLogin> ask(
            final String helper,
            final ImageReference image,
            final Map<String, String> environment,
            final Consumer<String> onFailure)
            throws IOException {
        final String name = "docker-credential-" + helper;
        final File program =
                Stream.of(environment.getOrDefault("PATH", "").split(":"))
                        .map(directory -> new File(directory, name))
                        .filter(File::canExecute)
                        .findFirst()
                        .orElseThrow(
                                () ->
                                        new IOException(
                                                "the credential helper %s is not on the PATH: install it, or remove it from the file of logins"
                                                        .formatted(name)));
        final ProcessBuilder builder =
                new ProcessBuilder(program.getPath(), "get")
                        .redirectError(ProcessBuilder.Redirect.DISCARD);
        builder.environment().putAll(environment);
        final Subprocess result;
        try {
            result =
                    Subprocess.run(
                            builder,
                            image.registry().equals(ImageReference.DOCKER_HUB)
                                    ? DOCKER_HUB_KEY
                                    : image.registry(),
                            RegistryHttp.PATIENCE);
        } catch (final InterruptedIOException stop) {
            throw RegistryHttp.interrupted();
        }
        if (result.timedOut()) {
            throw new IOException(name + " did not respond in time: unlock its store");
        }
        if (!result.succeeded()) {
            final String said = PlainText.printable(result.output().strip());
            if (!said.contains("credentials not found")) {
                onFailure.accept(
                        "%s has failed with exit code %d%s%.200s"
                                .formatted(
                                        name, result.exitCode(), said.isEmpty() ? "" : ": ", said));
            }
            return Optional.empty();
        }
        final JsonNode answer = ImageDocuments.parse(result.output().getBytes(UTF_8));
        return of(answer.path("Username").asText(""), answer.path("Secret").asText(""));
    }

    boolean isRefreshToken() {
        return user.equals(TOKEN_USER);
    }

    String basic() {
        return "Basic " + Base64.getEncoder().encodeToString((user + ":" + secret).getBytes(UTF_8));
    }

    @Override
    public String toString() {
        return user;
    }
}
