package io.berth.front.access;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.front.http.Request;
import io.berth.storage.Sha256;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The Authorization header of AWS Signature Version 4. */
record Signature(
        String keyId,
        String day,
        String region,
        String service,
        String signedHeaders,
        String value) {
    static final String DATE = "X-Amz-Date";

    private static final String ALGORITHM = "AWS4-HMAC-SHA256";
    private static final String END = "aws4_request";
    private static final Pattern FORM =
            Pattern.compile(
                    ALGORITHM
                            + " +Credential=([^/]{1,128})/(\\d{8})/([\\w-]{1,64})/([\\w-]{1,64})/"
                            + END
                            + ", *SignedHeaders=([^, ]+), *Signature=(\\w+)");
    private static final Pattern BLANKS = Pattern.compile("\\s+");

    /** Parses the header. Returns null if it is missing or malformed. */
    static Signature parse(final String header) {
        final Matcher form = header == null ? null : FORM.matcher(header);
        return form == null || !form.matches()
                ? null
                : new Signature(
                        form.group(1),
                        form.group(2),
                        form.group(3),
                        form.group(4),
                        form.group(5),
                        form.group(6));
    }

    /** Returns the names of the signed headers, sorted and without duplicates. */
    Set<String> headerNames() {
        return new TreeSet<>(Arrays.asList(signedHeaders.toLowerCase(Locale.ROOT).split(";")));
    }

    /** Verifies the signature. Always hashes the body, since a hash in a header proves nothing. */
    boolean isOf(final Request request, final String secret) {
        final String path = path(request.rawPath());
        final String bodyHash = Sha256.of(request.body());
        // curl 7 signs the colon before an alias unencoded. No other path has that signed form.
        return Stream.of(path, path.replace("%3A", ":"))
                .distinct()
                .anyMatch(form -> signs(canonical(request, form, bodyHash), request, secret));
    }

    private boolean signs(final String canonical, final Request request, final String secret) {
        return Hashes.areEqual(valueFor(canonical, request.header(DATE), secret), value);
    }

    /** Returns the Authorization header for a canonical request, with this signature's scope. */
    String headerFor(final String canonical, final String date, final String secret) {
        return "%s Credential=%s/%s, SignedHeaders=%s, Signature=%s"
                .formatted(
                        ALGORITHM,
                        keyId,
                        scope(),
                        signedHeaders,
                        valueFor(canonical, date, secret));
    }

    private String valueFor(final String canonical, final String date, final String secret) {
        final String signed =
                String.join(
                        "\n", ALGORITHM, date, scope(), Sha256.of(canonical.getBytes(ISO_8859_1)));
        return Hashes.hmacChainHex("AWS4" + secret, day, region, service, END, signed);
    }

    private String scope() {
        return String.join("/", day, region, service, END);
    }

    private String canonical(final Request request, final String path, final String bodyHash) {
        final StringBuilder headers = new StringBuilder();
        for (final String name : headerNames()) {
            final String values = String.join(",", request.headers().getAll(name));
            headers.append(name)
                    .append(':')
                    .append(BLANKS.matcher(values).replaceAll(" "))
                    .append('\n');
        }
        return String.join(
                "\n",
                request.method(),
                path,
                query(request.query()),
                headers,
                signedHeaders,
                bodyHash);
    }

    /** Returns the canonical path, which clients sign: encoded twice, without empty segments. */
    private static String path(final String raw) {
        return encode(raw).replace("%2F", "/").replaceAll("//+", "/");
    }

    private static String query(final Map<String, List<String>> parameters) {
        final Map<String, List<String>> sorted = new TreeMap<>();
        parameters.forEach(
                (name, values) ->
                        sorted.put(
                                encode(name),
                                values.stream().map(Signature::encode).sorted().toList()));
        final List<String> pairs = new ArrayList<>();
        sorted.forEach((name, values) -> values.forEach(one -> pairs.add(name + '=' + one)));
        return String.join("&", pairs);
    }

    private static String encode(final String text) {
        return URLEncoder.encode(text, UTF_8)
                .replace("+", "%20")
                .replace("*", "%2A")
                .replace("%7E", "~");
    }
}
