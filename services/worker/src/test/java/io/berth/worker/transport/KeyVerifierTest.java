package io.berth.worker.transport;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.berth.wire.Identity;
import io.berth.wire.KeyFile;
import io.berth.wire.PublicKey;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class KeyVerifierTest {
    private final Identity own = Identity.generate();
    private final PublicKey former = Identity.generate().publicKey();
    private final PublicKey next = Identity.generate().publicKey();
    private final KeyFile.Entry shared = own.agree(former, "w");
    private long seconds;
    private final KeyVerifier verifier =
            new KeyVerifier(KeyFile.of(List.of()), "w", () -> TimeUnit.SECONDS.toNanos(seconds));

    @Test
    void shouldAcceptANodesFormerKeyForTenSecondsFromItsReplacement() {
        verifier.agree(own, List.of(former));
        seconds = 100;
        verifier.agree(own, List.of(next));
        seconds = 110;
        verifier.agree(own, List.of(next));
        assertArrayEquals(shared.key(), verifier.key(shared.keyId()));

        seconds = 111;
        assertNull(verifier.key(shared.keyId()));
        assertArrayEquals(own.agree(next, "w").key(), verifier.key(own.agree(next, "w").keyId()));
    }

    @Test
    void shouldKeepAKeyThatIsListedAgain() {
        verifier.agree(own, List.of(former));
        verifier.agree(own, List.of(next));
        verifier.agree(own, List.of(former, next));
        seconds = 100;

        assertArrayEquals(shared.key(), verifier.key(shared.keyId()));
    }
}
