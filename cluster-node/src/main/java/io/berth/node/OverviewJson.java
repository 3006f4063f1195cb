package io.berth.node;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.berth.placement.CellOverview;
import java.io.IOException;
import java.io.InputStream;

/**
 * A {@link CellOverview} on its way to {@code berth top}. A class of its own, so that a node loads
 * the library only when asked.
 */
final class OverviewJson {
    private static final int MOST_BYTES = 1 << 20;
    private static final ObjectMapper JSON =
            new ObjectMapper()
                    .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                    .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES);

    private OverviewJson() {}

    static byte[] write(final CellOverview overview) throws IOException {
        return JSON.writeValueAsBytes(overview);
    }

    static CellOverview read(final InputStream in) throws IOException {
        return JSON.readValue(in.readNBytes(MOST_BYTES), CellOverview.class);
    }
}
