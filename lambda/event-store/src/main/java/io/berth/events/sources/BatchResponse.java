package io.berth.events.sources;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.berth.events.state.RunResult;
import java.io.IOException;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Reads which records of a batch have failed. */
final class BatchResponse {
    private static final ObjectMapper JSON =
            new ObjectMapper().enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

    private BatchResponse() {}

    /**
     * Returns the indexes of the failed records. As in Lambda, an error or a malformed report fails
     * them all.
     *
     * @param identifiers names each record as {@code identify} does.
     * @param identify turns an {@code itemIdentifier} into a text.
     */
    static BitSet failures(
            final RunResult result,
            final boolean isReported,
            final List<String> identifiers,
            final Function<JsonNode, String> identify) {
        final BitSet failed = new BitSet();
        final Optional<List<JsonNode>> items =
                result.kind() != RunResult.Kind.SUCCESS
                        ? Optional.empty()
                        : isReported ? items(result.body()) : Optional.of(List.of());
        final Set<String> named =
                items.orElse(List.of()).stream()
                        .map(item -> identify.apply(item.path("itemIdentifier")))
                        .collect(Collectors.toSet());
        final boolean isValid = items.isPresent() && new HashSet<>(identifiers).containsAll(named);
        for (int i = 0; i < identifiers.size(); i++) {
            failed.set(i, !isValid || named.contains(identifiers.get(i)));
        }
        return failed;
    }

    /** Returns nothing if the response is malformed. */
    private static Optional<List<JsonNode>> items(final byte[] body) {
        try {
            final JsonNode response = JSON.readTree(body);
            final JsonNode list =
                    response.isObject() ? response.path("batchItemFailures") : response;
            if (list.isMissingNode()
                    || list.isNull()
                    || response.isTextual() && response.asText().isEmpty()) {
                return Optional.of(List.of());
            }
            return response.isObject() && list.isArray()
                    ? Optional.of(list.valueStream().toList())
                    : Optional.empty();
        } catch (final IOException notJson) {
            return Optional.empty();
        }
    }
}
