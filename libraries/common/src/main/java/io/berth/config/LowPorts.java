package io.berth.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** What Linux lets this process do with the ports below 1024. */
public final class LowPorts {
    private static final int NET_BIND_SERVICE = 10;

    private LowPorts() {}

    public static boolean mayBind(final int port) {
        return has("CapEff:")
                || lines("/proc/sys/net/ipv4/ip_unprivileged_port_start")
                        .allMatch(first -> port >= Integer.parseInt(first));
    }

    /** Returns whether the programs that this process starts would get the capability too. */
    public static boolean isInherited() {
        return has("CapAmb:");
    }

    private static boolean has(final String set) {
        return lines("/proc/self/status")
                .filter(line -> line.startsWith(set))
                .anyMatch(
                        line ->
                                new BigInteger(line.substring(set.length()).strip(), 16)
                                        .testBit(NET_BIND_SERVICE));
    }

    private static Stream<String> lines(final String file) {
        try {
            return Files.readAllLines(Path.of(file), ISO_8859_1).stream();
        } catch (final IOException otherSystem) {
            return Stream.empty();
        }
    }
}
