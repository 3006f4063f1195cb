package io.berth.front.access;

import io.berth.aws.Arn;
import io.berth.concurrent.TenantShares;
import io.berth.front.http.Authenticator;
import io.berth.front.http.Caller;
import io.berth.front.http.LambdaError;
import io.berth.front.http.Request;
import java.time.Clock;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Authenticates requests by access key: a request belongs to the tenant whose key signed it. */
public final class KeyAuthenticator implements Authenticator {
    private static final Duration MAX_SKEW = Duration.ofMinutes(5);
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);
    private static final Pattern TICKET =
            Pattern.compile("Bearer (([\\w-]+)\\.(\\d{1,12})\\.\\w+)");

    private final Function<String, AccessKey> keys;
    private final Predicate<String> isInDoubt;
    private final Clock clock;

    /** The commands that error messages recommend. */
    private final String keyCommand;

    private final String linkCommand;

    public KeyAuthenticator(final ClusterAccessKeys keys, final Clock clock) {
        this.keys = keys::find;
        this.clock = clock;
        isInDoubt = keys::isInDoubt;
        keyCommand = "'berth access-keys create'";
        linkCommand = "'berth access-keys link'";
    }

    public KeyAuthenticator(final AccessKeys keys, final Clock clock) {
        this(keys::find, clock);
    }

    KeyAuthenticator(final Function<String, AccessKey> keys, final Clock clock) {
        this.keys = keys;
        this.clock = clock;
        isInDoubt = id -> false;
        keyCommand = "'berth front-end add-key'";
        linkCommand = "'berth front-end link'";
    }

    @Override
    public String admit(final Request request) {
        if (request.route().isOpen()) {
            final Signature signature = Signature.parse(request.header("Authorization"));
            final AccessKey key = signature == null ? null : keys.apply(signature.keyId());
            return key == null || key.isExpired(clock.instant())
                    ? TenantShares.NO_TENANT
                    : key.tenant();
        }
        final Caller ofPage = byTicket(request);
        return ofPage == null
                ? keyOf(request, signatureOf(request).keyId()).tenant()
                : ofPage.tenant();
    }

    @Override
    public Caller identify(final Request request) {
        final Caller ofPage = byTicket(request);
        if (ofPage != null) {
            return ofPage;
        }
        final Signature signature = signatureOf(request);
        final AccessKey key = keyOf(request, signature.keyId());
        checkTime(request.headers().get(Signature.DATE, ""), signature.day());
        final String service = request.route().service();
        final boolean isForRoute =
                request.route().isForHosts() && signature.service().equals("execute-api");
        if (!signature.service().equals(service) && !isForRoute) {
            throw invalid("The credential must be scoped to the service '" + service + "'.");
        }
        if (!signature.headerNames().contains("host")) {
            throw incomplete("The Host header must be signed.");
        }
        if (!signature.isOf(request, key.secret())) {
            throw invalid(
                    "The signature does not match. Check the secret access key, and that no proxy changes Host or path.");
        }
        return new Caller(key.tenant(), signature.region(), key.id());
    }

    /** Authenticates by web console ticket. Returns null if the request has no ticket. */
    private Caller byTicket(final Request request) {
        final Matcher ticket = TICKET.matcher(request.headers().get("Authorization", ""));
        if (!ticket.matches()) {
            return null;
        }
        final AccessKey key = keyOf(request, ticket.group(2));
        final Instant until = Instant.ofEpochSecond(Long.parseLong(ticket.group(3)));
        if (!Hashes.areEqual(key.ticket(until), ticket.group(1))
                || clock.instant().isAfter(until)) {
            throw LambdaError.denied(
                    "This link is wrong or has expired; " + linkCommand + " creates a new one.");
        }
        if (!request.route().isForPage()) {
            throw LambdaError.denied("A web console link does not allow this operation.");
        }
        return new Caller(key.tenant(), Arn.DEFAULT_REGION, key.id());
    }

    private Signature signatureOf(final Request request) {
        final String header = request.header("Authorization");
        if (header == null) {
            throw new LambdaError(
                    403,
                    "MissingAuthenticationTokenException",
                    "Sign the request with an access key. For the web console, run "
                            + linkCommand
                            + ".");
        }
        final Signature signature = Signature.parse(header);
        if (signature == null) {
            throw incomplete(
                    "The Authorization header must use AWS4-HMAC-SHA256, with Credential,"
                            + " SignedHeaders and Signature.");
        }
        return signature;
    }

    /** Returns the key with this ID; throws unless it exists and may be used for this request. */
    private AccessKey keyOf(final Request request, final String id) {
        final AccessKey key = keys.apply(id);
        if (key == null && isInDoubt.test(id)) {
            throw LambdaError.service(
                    "This front end cannot get the access keys from the cluster now; its log says why.");
        }
        if (key == null) {
            throw new LambdaError(
                    403,
                    "UnrecognizedClientException",
                    "This front end does not know the access key; " + keyCommand + " creates one.");
        }
        if (key.expires() != null && key.isExpired(clock.instant())) {
            throw new LambdaError(
                    403,
                    "ExpiredTokenException",
                    "The access key expired at "
                            + key.expires()
                            + "; "
                            + keyCommand
                            + " creates a new one.");
        }
        if (key.isInvokeOnly() && !request.route().isForInvokeOnlyKeys()) {
            throw LambdaError.denied("This access key can only invoke functions.");
        }
        return key;
    }

    private void checkTime(final String text, final String day) {
        final Instant now = clock.instant();
        try {
            if (Duration.between(TIME.parse(text, Instant::from), now).abs().compareTo(MAX_SKEW)
                    > 0) {
                throw invalid(
                        "Signature expired: %s is more than %s minutes from %s."
                                .formatted(text, MAX_SKEW.toMinutes(), TIME.format(now)));
            }
        } catch (final DateTimeException ex) {
            throw incomplete(
                    "The X-Amz-Date header must be a time such as " + TIME.format(now) + ".");
        }
        if (!text.startsWith(day)) {
            throw invalid("The credential must be scoped to the day of X-Amz-Date.");
        }
    }

    private static LambdaError invalid(final String message) {
        return new LambdaError(403, "InvalidSignatureException", message);
    }

    private static LambdaError incomplete(final String message) {
        return new LambdaError(403, "IncompleteSignatureException", message);
    }
}
