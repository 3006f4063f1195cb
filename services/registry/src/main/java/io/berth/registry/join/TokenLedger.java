package io.berth.registry.join;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.catalog.TenantDocuments;
import io.berth.control.ControlException;
import io.berth.control.ControlJson;
import io.berth.json.Json;
import io.berth.wire.NameText;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** A cluster's tokens, in a section of its document. It reads no clock and no file. */
public final class TokenLedger {
    public static final String SECTION = "tokens";

    /** With {@link #MAX_ALL_USES}, this keeps tokens to a quarter of the document. */
    private static final int MAX_TOKENS = 100;

    private static final int MAX_ALL_USES = 2_000;

    /** For this long, a refusal can name the expiry as its cause. */
    private static final Duration KEPT = Duration.ofDays(7);

    private final ObjectNode section;
    private final Instant now;

    public TokenLedger(final ObjectNode section, final Instant now) {
        this.section = section;
        this.now = now;
    }

    /** Returns the tokens in the order of their expiry. */
    public List<StoredToken> all() throws IOException {
        final List<StoredToken> all = new ArrayList<>();
        for (final JsonNode token : section) {
            all.add(ControlJson.read(Json.bytes(token), StoredToken.class));
        }
        all.sort(Comparator.comparing(StoredToken::expires));
        return all;
    }

    /** Adds a token unless it is known, and forgets expired ones that are old or in the way. */
    public void add(final StoredToken token) throws IOException {
        if (section.has(token.id())) {
            return;
        }
        for (final StoredToken old : all()) {
            if (old.expiry().isBefore(hasRoom(token) ? now.minus(KEPT) : now)) {
                delete(old.id());
            }
        }
        if (!hasRoom(token)) {
            throw new ControlException(
                    ControlException.FULL,
                    "a cluster can have %s valid tokens with %s uses in all: delete one with 'berth token delete'"
                            .formatted(MAX_TOKENS, MAX_ALL_USES));
        }
        put(token);
    }

    private boolean hasRoom(final StoredToken token) throws IOException {
        return section.size() < MAX_TOKENS
                && all().stream().mapToInt(StoredToken::uses).sum() + token.uses() <= MAX_ALL_USES;
    }

    private void put(final StoredToken token) {
        section.set(token.id(), Json.MAPPER.valueToTree(token));
    }

    public static void deleteAll(final TenantDocuments documents) throws IOException {
        documents.change(
                NameText.CLUSTER_TENANT,
                SECTION,
                section -> {
                    final boolean hadTokens = !section.isEmpty();
                    section.removeAll();
                    return hadTokens ? "delete-tokens" : null;
                });
    }

    /** Returns false if no token has this ID. */
    public boolean delete(final String id) {
        return section.remove(id) != null;
    }

    /**
     * Returns the token if it admits the host. A host that has spent a use may repeat its request.
     */
    StoredToken check(final String secret, final Applicant host) throws IOException {
        final String hash = StoredToken.hashOf(secret);
        final StoredToken token =
                all().stream()
                        .filter(one -> one.hash().equals(hash))
                        .findFirst()
                        .orElseThrow(
                                () ->
                                        refusal(
                                                "the cluster does not know the token, or it was deleted",
                                                host));
        if (!token.role().granted().containsAll(host.keys().keySet())) {
            throw refusal("the token has only the role " + token.role(), host);
        }
        if (token.usedBy().contains(host.id())) {
            return token;
        }
        if (!now.isBefore(token.expiry())) {
            throw refusal("the token expired at " + token.expiry(), host);
        }
        if (token.usedBy().size() >= token.uses()) {
            throw refusal(
                    "the token is used up, since it allowed %s host(s)".formatted(token.uses()),
                    host);
        }
        return token;
    }

    /** Spends a use. Returns a note for the audit log, or null if the host has spent one before. */
    String spend(final String secret, final Applicant host) throws IOException {
        final StoredToken token = check(secret, host);
        if (token.usedBy().contains(host.id())) {
            return null;
        }
        put(
                new StoredToken(
                        token.hash(),
                        token.role(),
                        token.expires(),
                        token.uses(),
                        Stream.concat(token.usedBy().stream(), Stream.of(host.id())).toList(),
                        token.keySeconds()));
        return "use-token:" + token.id() + ':' + host.address();
    }

    private static ControlException refusal(final String cause, final Applicant host) {
        final Set<HostRole> roles = host.keys().keySet();
        return new ControlException(
                ControlException.REFUSED,
                "%s: create another with 'berth token create --role %s'"
                        .formatted(
                                cause,
                                roles.size() == 1 ? roles.iterator().next() : HostRole.NODE));
    }
}
