package io.berth.registry.join;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JoinTokenTest {
    private static JoinToken token(final String ingress) {
        return JoinToken.create(HostRole.FRONT_END, "ab".repeat(32), ingress);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "10.0.0.1:20110",
                "10.0.0.12:20110",
                "10.0.0.123:20110",
                "[fd00:0:0:0:0:0:0:1]:20110,10.0.0.2:20110"
            })
    void shouldReadATokenAsPeoplePasteIt(final String ingress) {
        final JoinToken token = token(ingress);
        final String text = token.text();

        for (final String pasted :
                List.of(
                        text,
                        '\uFEFF' + text + "\r\n",
                        '“' + text + '”',
                        "  berth join " + text,
                        "  echo " + text + " | berth join --token-file -",
                        text.replaceAll(".{60}", "$0\n  "))) {
            assertEquals(token, JoinToken.parse(pasted));
        }
    }

    @Test
    void shouldRefuseEveryDamagedTokenWithoutShowingIt() {
        final String text =
                new JoinToken(HostRole.NODE, "ab".repeat(32), "cd".repeat(16), "10.0.0.1:20110")
                        .text();
        final Random random = new Random(1);
        for (int round = 0; round < 5_000; round++) {
            final int at =
                    JoinToken.PREFIX.length()
                            + random.nextInt(text.length() - JoinToken.PREFIX.length() - 1);
            final String damaged =
                    text.substring(0, at)
                            + (char) ('0' + random.nextInt(75))
                            + text.substring(random.nextBoolean() ? at + 1 : text.length());
            if (!damaged.equals(text)) {
                assertEquals(
                        "the token is truncated or mistyped: copy the whole token again",
                        assertThrows(
                                        IllegalArgumentException.class,
                                        () -> JoinToken.parse(damaged),
                                        damaged)
                                .getMessage());
            }
        }
    }
}
