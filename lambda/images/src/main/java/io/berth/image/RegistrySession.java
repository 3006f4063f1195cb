package io.berth.image;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.text.PlainText;
import io.berth.tls.SecureUrls;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The requests of one pull, with their login and their redirects. Pulls share no tokens. */
final class RegistrySession {
    private static final int MAX_REDIRECTS = 5;
    private static final int MAX_ERROR_BYTES = 16 << 10;
    private static final Pattern TOKEN = Pattern.compile("[!-~]{1,32768}");
    private static final String DOCKER_HUB_HOST = "registry-1.docker.io";

    private final RegistryHttp http;
    private final ImageReference image;
    private final Access access;
    private final URI base;
    private String authorization = "";
    private String helperFailure = "";

    /**
     * What the operator or the user grants a pull.
     *
     * @param isAllowed tests an origin other than the registry's.
     * @param environment the variables for credential helpers.
     * @param loginHint names the login in a message.
     */
    record Access(
            Predicate<String> isAllowed,
            List<Path> logins,
            Map<String, String> environment,
            String loginHint) {}

    RegistrySession(
            final RegistryHttp http,
            final ImageReference image,
            final boolean isPlain,
            final Access access) {
        this.http = http;
        this.image = image;
        this.access = access;
        base =
                URI.create(
                        "%s://%s/v2/%s/"
                                .formatted(
                                        isPlain ? "http" : "https",
                                        image.registry().equals(ImageReference.DOCKER_HUB)
                                                ? DOCKER_HUB_HOST
                                                : image.registry(),
                                        image.repository()));
    }

    /** Returns a successful response for a path within the repository. */
    HttpResponse<InputStream> get(final String path, final Map<String, String> headers)
            throws IOException {
        final URI url = URI.create(base + path);
        final HttpResponse<InputStream> response = follow(url, headers, authorization);
        // A token can expire at any request. Only the registry may say where its login goes.
        if (response.statusCode() == 401 && isSameOrigin(response.uri(), base)) {
            final Optional<LoginChallenge> challenge =
                    LoginChallenge.parse(
                            String.join(",", response.headers().allValues("WWW-Authenticate")));
            if (challenge.isPresent()) {
                response.body().close();
                authorization = answer(challenge.get());
                return successful(follow(url, headers, authorization));
            }
        }
        return successful(response);
    }

    private HttpResponse<InputStream> follow(
            final URI first, final Map<String, String> headers, final String credentials)
            throws IOException {
        URI url = first;
        boolean sendsLogin = !credentials.isEmpty();
        for (int redirects = 0; redirects <= MAX_REDIRECTS; redirects++) {
            final HttpRequest.Builder request = HttpRequest.newBuilder(url);
            headers.forEach(request::header);
            sendsLogin &= isSameOrigin(url, first);
            if (sendsLogin) {
                request.header("Authorization", credentials);
            }
            final HttpResponse<InputStream> response = http.send(request);
            final Optional<String> location = response.headers().firstValue("Location");
            if (response.statusCode() / 100 != 3 || location.isEmpty()) {
                return response;
            }
            response.body().close();
            url = allowed(url, location.get(), "redirects to");
        }
        throw new IOException(
                "the registry redirects more than %d times: check its proxy"
                        .formatted(MAX_REDIRECTS));
    }

    private URI allowed(final URI from, final String location, final String verb)
            throws IOException {
        try {
            final URI url = from.resolve(new URI(location));
            if (!location.isEmpty() && SecureUrls.isSecure(url)) {
                final String origin = SecureUrls.originOf(url);
                if (isSameOrigin(url, base) || access.isAllowed.test(origin)) {
                    return url;
                }
                throw new IOException(
                        "the registry %s %.300s, which is not allowed: an operator who trusts that host can add it to %s"
                                .formatted(verb, origin, RegistrySettings.ORIGINS));
            }
        } catch (final URISyntaxException ignored) {
            // The exception below does not quote the URL, which may be signed.
        }
        throw new IOException(
                "the registry %s a URL that is invalid or lacks TLS: correct the registry's settings"
                        .formatted(verb));
    }

    private static boolean isSameOrigin(final URI one, final URI other) {
        return SecureUrls.originOf(one).equals(SecureUrls.originOf(other));
    }

    private String answer(final LoginChallenge challenge) throws IOException {
        final Optional<RegistryLogin> login =
                RegistryLogin.find(
                        access.logins,
                        image,
                        access.environment,
                        text -> helperFailure = "; " + text);
        final String basic = login.map(RegistryLogin::basic).orElse("");
        if (challenge.scheme().equals("basic")) {
            return basic;
        }
        final URI realm =
                allowed(
                        base,
                        challenge.parameters().getOrDefault("realm", ""),
                        "takes its tokens from");
        final String service = challenge.parameters().get("service");
        final String query =
                "scope="
                        + URLEncoder.encode("repository:" + image.repository() + ":pull", UTF_8)
                        + (service == null ? "" : "&service=" + URLEncoder.encode(service, UTF_8));
        final HttpResponse<InputStream> response;
        if (login.isPresent() && login.get().isRefreshToken()) {
            final String form =
                    query
                            + "&client_id=berth&grant_type=refresh_token&refresh_token="
                            + URLEncoder.encode(login.get().secret(), UTF_8);
            response =
                    http.send(
                            HttpRequest.newBuilder(realm)
                                    .header("Content-Type", "application/x-www-form-urlencoded")
                                    .POST(HttpRequest.BodyPublishers.ofString(form)));
        } else {
            response =
                    follow(
                            URI.create(realm + (realm.getRawQuery() == null ? "?" : "&") + query),
                            Map.of(),
                            basic);
        }
        final JsonNode json =
                ImageDocuments.parse(ImageDocuments.read(successful(response).body()));
        return "Bearer "
                + Stream.of("token", "access_token")
                        .map(name -> json.path(name).asText(""))
                        .filter(TOKEN.asMatchPredicate())
                        .findFirst()
                        .orElseThrow(
                                () ->
                                        new IOException(
                                                SecureUrls.originOf(realm)
                                                        + " returned no token: check "
                                                        + access.loginHint));
    }

    private HttpResponse<InputStream> successful(final HttpResponse<InputStream> response)
            throws IOException {
        final int status = response.statusCode();
        if (status == 200 || status == 206) {
            return response;
        }
        try (InputStream body = response.body()) {
            final String message =
                    ImageDocuments.parse(body.readNBytes(MAX_ERROR_BYTES))
                            .at("/errors/0/message")
                            .asText("");
            final String detail =
                    "(status %d%s%.200s)"
                            .formatted(
                                    status,
                                    message.isEmpty() ? "" : ", ",
                                    PlainText.printable(message));
            throw new IOException(
                    SecureUrls.originOf(response.uri())
                            + switch (status) {
                                case 401, 403 ->
                                        " denies access "
                                                + detail
                                                + ": check the image's name and "
                                                + access.loginHint
                                                + helperFailure;
                                case 404 ->
                                        " does not have it "
                                                + detail
                                                + ": check the name %s and the %s %s, or push it"
                                                        .formatted(
                                                                image.name(),
                                                                image.isPinned() ? "digest" : "tag",
                                                                image.version());
                                case 429 ->
                                        " limits the rate of pulls " + detail + ": try again later";
                                default ->
                                        " has failed "
                                                + detail
                                                + ": try again, or read the registry's log";
                            });
        }
    }
}
