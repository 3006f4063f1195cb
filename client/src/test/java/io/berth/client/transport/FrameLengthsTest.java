package io.berth.client.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class FrameLengthsTest {
    @Test
    @EnabledOnOs(OS.LINUX)
    void shouldChooseLongFramesOnlyForAnAddressOfThisHost() {
        assertEquals("|mtu=32768", FrameLengths.towards("127.0.0.1:9"));
        assertEquals("|mtu=32768", FrameLengths.towards("[::1]:9"));
        assertEquals("", FrameLengths.towards("203.0.113.77:9"));
    }

    @Test
    void shouldNotLetAClientChooseAnyOtherLength() {
        assertEquals("|mtu=32768", FrameLengths.inResponseTo(32_768));
        assertEquals("", FrameLengths.inResponseTo(64));
        assertEquals("", FrameLengths.inResponseTo(65_504));
    }
}
