package io.berth.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class IngressEndpointsTest {
    private static final String LIST = "0=a:1,1=b:2,2=c:3";

    @ParameterizedTest
    @CsvSource({
        "0, '0=a:1,1=b:2,2=c:3'",
        "1, '0=a:1,1=b:2'",
        "2, '0=a:1,2=c:3'",
        "3, '1=b:2,2=c:3'",
        "4, '2=c:3'",
        "5, '1=b:2'",
        "6, '0=a:1'",
        "7, '0=a:1,1=b:2,2=c:3'",
        "8, '0=a:1,1=b:2'",
        "2147483647, '0=a:1,1=b:2'"
    })
    void shouldLeaveOutEachNodeInTurnThenAskEachAlone(final int turn, final String expected) {
        assertEquals(expected, IngressEndpoints.ofTurn("0=a:1,1=b:2,2=c:3", turn));
    }

    @ParameterizedTest
    @CsvSource({
        "'0=a:1,1=b:2', '0=a:1,1=b:2'",
        "'2=a:1, 0=b:2', '2=a:1,0=b:2'",
        "'a:1,b:2', '0=a:1,1=b:2'",
        "' a:1 b:2, ', '0=a:1,1=b:2'",
        "'[::1]:1', '0=[::1]:1'",
        "'::1:1', '0=[::1]:1'"
    })
    void shouldReadAddressesAsPeopleListThem(final String text, final String expected) {
        assertEquals(expected, IngressEndpoints.parse(text));
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "a:x", ":1", "a:1,b", "=a:1", "x=a:1", "0=:1"})
    void shouldNameTheAddressThatIsWrong(final String text) {
        final String message =
                assertThrows(IllegalArgumentException.class, () -> IngressEndpoints.parse(text))
                        .getMessage();

        assertEquals(
                "ingress endpoint must be <host>:<port>, not '"
                        + text.substring(text.indexOf(',') + 1)
                        + "'",
                message);
    }

    @Test
    void shouldGiveANodeTheIdThatItTold() {
        assertEquals("2=a:1,1=b:2,0=c:3", IngressEndpoints.identified(LIST, "a:1", 2));
        assertEquals("0=a:1,7=b:2,2=c:3", IngressEndpoints.identified(LIST, "b:2", 7));
        assertEquals(LIST, IngressEndpoints.identified(LIST, "d:4", 1));
    }

    @Test
    void shouldGoOnWithTheOthersWhereAnAddressIsNotKnown() {
        // No name server is asked for a label of more than 63 letters.
        final String unknown = "x".repeat(64);

        assertEquals(
                "127.0.0.1",
                IngressEndpoints.localAddressTowards("0=" + unknown + ":1,1=127.0.0.1:1"));
        assertEquals(
                "no node can be reached: no address is known for " + unknown,
                assertThrows(
                                IllegalArgumentException.class,
                                () -> IngressEndpoints.localAddressTowards("0=" + unknown + ":1"))
                        .getMessage());
    }

    @Test
    void shouldNotLeaveOutTheOnlyNode() {
        for (int turn = 0; turn < 4; turn++) {
            assertEquals("0=a:1", IngressEndpoints.ofTurn("0=a:1", turn));
        }
    }

    @Test
    void shouldSayOnceThatAUrlIsNoAddressOfANode() {
        final String urls = IngressEndpoints.parse("http://127.0.0.1:9000,http://127.0.0.1:9001");
        assertEquals(
                "no node can be reached: give a node's address as HOST:PORT, and not a URL",
                assertThrows(
                                IllegalArgumentException.class,
                                () -> IngressEndpoints.localAddressTowards(urls))
                        .getMessage());
    }
}
