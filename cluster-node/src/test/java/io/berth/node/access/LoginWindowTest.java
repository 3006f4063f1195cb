package io.berth.node.access;

import static io.berth.node.access.LoginWindow.MOST;
import static io.berth.node.access.LoginWindow.UNFINISHED_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LoginWindowTest {
    private final LoginWindow window = new LoginWindow();
    private long nextSessionId;

    /** Offers more logins than fit, and returns how many have begun. */
    private int fill(final long nowNs) {
        int begun = 0;
        while (begun <= MOST && !window.isFull(nowNs)) {
            window.begin(nextSessionId++, nowNs);
            begun++;
        }
        return begun;
    }

    @Test
    void shouldAdmitOneLoginForEachThatFinishes() {
        assertEquals(MOST, fill(0));

        window.finish(3);
        window.finish(3);
        window.finish(1_000);

        assertEquals(1, fill(0));
    }

    @ParameterizedTest
    @ValueSource(longs = {0, -10 * UNFINISHED_NS, Long.MAX_VALUE - 1})
    void shouldForgetOnlyAbandonedLoginsWhateverTheClocksOrigin(final long originNs) {
        window.begin(nextSessionId++, originNs);

        assertEquals(MOST - 1, fill(originNs + UNFINISHED_NS / 2));
        assertEquals(1, fill(originNs + UNFINISHED_NS));
        assertEquals(MOST, fill(originNs + 2 * UNFINISHED_NS));
    }
}
