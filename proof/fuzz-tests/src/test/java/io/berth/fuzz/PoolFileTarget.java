package io.berth.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.document.DocumentException;
import io.berth.ops.pools.PoolDifference;
import io.berth.ops.pools.PoolFile;
import io.berth.ops.pools.PoolSpec;
import io.berth.ops.pools.PoolText;
import java.nio.file.Path;
import java.util.List;

/** A pool's file is refused in one line, or else its export reads as the same pool. */
public final class PoolFileTarget {
    private static final Path FILE = ScratchFile.write("");

    private PoolFileTarget() {}

    static List<byte[]> seeds() {
        return List.of(
                """
            pool: shop/llm
            protocol: openai
            hosts: [llm.example.com]
            limit: 12
            servers:
              - {url: "http://gpu:8000", slots: 8, models: [alpha, "org/b:q4"], weight: 2, timeouts: {idle: 30s}}
              - {url: "10.0.0.2:8000", models: beta, cancel: no}
            health: {path: /health, timeout: 2s}
            queue: {timeout: 2m, length: 50}
            sticky: {by: header.X-User, wait: 1s}
            routes: [$default, {route: GET /a, site: b, authorizer: auth, cors-origin: "*"}]
            teams:
              chat: {keys: [sha256:%s], priority: high, limit: 4, weight: 3}
            """
                        .formatted("a".repeat(64))
                        .getBytes(UTF_8));
    }

    public static void fuzzerTestOneInput(final byte[] input) {
        ScratchFile.rewrite(FILE, input);
        final PoolSpec pool;
        try {
            pool = new PoolFile(FILE).spec();
        } catch (final DocumentException refusal) {
            Findings.check(refusal.getMessage().lines().count() == 1, "an error has several lines");
            return;
        }
        ScratchFile.rewrite(FILE, new PoolText(pool).file().getBytes(UTF_8));
        Findings.check(
                PoolDifference.between(pool, new PoolFile(FILE).spec()).isEmpty(),
                "the export differs");
    }
}
