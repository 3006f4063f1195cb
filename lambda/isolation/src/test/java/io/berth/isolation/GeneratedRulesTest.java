package io.berth.isolation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads the firewall rules and the system call filter. These tests open no socket. */
class GeneratedRulesTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "100.100.100.200",
                "168.63.129.16",
                "192.0.0.192",
                "fd20:ce::254",
                "fd00:c1::a9fe:a9fe",
                "fd00:42::42",
                "fd00:a9fe:a9fe::1"
            })
    void shouldRefuseCloudMetadataAfterTheRuleForDns(final String address) {
        final List<String> rules =
                Firewall.rules(Scripts.settings(Map.of()), List.of())
                        .lines()
                        .map(String::strip)
                        .toList();
        final String rule =
                rules.stream()
                        .filter(line -> List.of(line.split(",? ")).contains(address))
                        .findFirst()
                        .orElseThrow();

        assertTrue(
                rule.matches(
                        (address.contains(":") ? "ip6" : "ip") + " daddr \\{[^}]+} goto refuse"),
                rule);
        assertTrue(
                rules.indexOf(rule)
                        > rules.indexOf("meta l4proto { tcp, udp } th dport 53 accept"));
        assertTrue(rules.indexOf(rule) < rules.indexOf("accept"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"socket", "socketpair"})
    void shouldAllowOnlyUnixInternetAndNetlinkSockets(final String call) {
        final List<SystemCalls.Refusal> refusals =
                SystemCalls.REFUSED.stream().filter(one -> one.name().equals(call)).toList();

        assertEquals(
                List.of(1, 2, 10, 16),
                IntStream.range(0, 128)
                        .filter(
                                family ->
                                        refusals.stream()
                                                .noneMatch(
                                                        one ->
                                                                (family & one.mask())
                                                                        == one.value()))
                        .boxed()
                        .toList());
    }
}
