package com.example;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class IbanCheckTest {
    private static String call(final String payload) {
        return new String(new IbanCheck().handle(payload.getBytes(UTF_8), null), UTF_8);
    }

    @Test
    void shouldTakeAnIbanAsPeopleWriteIt() {
        assertEquals("{\"valid\":true}", call("gb82 west 1234 5698 7654 32"));
    }

    @Test
    void shouldNoticeSwappedDigits() {
        assertEquals("{\"valid\":false}", call("GB82 WEST 1234 5698 7654 23"));
    }
}
