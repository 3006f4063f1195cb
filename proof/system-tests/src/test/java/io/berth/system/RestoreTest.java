package io.berth.system;

import static io.berth.system.DrillAssert.assertPasses;

import io.berth.proof.drill.RestoreDrill;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A cell that is put back to a backup (rule 2). */
@Tag("long")
class RestoreTest {
    @Test
    @Timeout(240)
    void shouldServeAgainUnderARaisedEpochWithoutAnyNumberTwice() {
        assertPasses(RestoreDrill.of(false), DrillAssert.atRate(100), null);
    }
}
