package io.berth.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.placement.view.ServerStatus;
import io.berth.wire.ServerAddress;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class NamePlanTest {
    private static final String NAME = "http://gpu:80";

    private final Map<String, String> dns = new HashMap<>();
    private final List<String> log = new ArrayList<>();

    private static ServerStatus server(
            final String function,
            final String url,
            final String options,
            final boolean isDetached) {
        return new ServerStatus(
                "t",
                function,
                "",
                url,
                "",
                options,
                1,
                "",
                false,
                isDetached,
                ServerStatus.State.DRAINED,
                1,
                0,
                0,
                0,
                -1,
                "");
    }

    private static ServerStatus address(final String ip) {
        return server("f", "http://" + ip + ":80", "name=" + NAME, false);
    }

    private List<InetAddress> resolve(final ServerAddress server) throws UnknownHostException {
        final String found = server.hasName() ? dns.get(server.host()) : server.host();
        if (found == null) {
            throw new UnknownHostException();
        }
        final List<InetAddress> addresses = new ArrayList<>();
        for (final String address : found.split(" ")) {
            addresses.add(InetAddress.getByName(address));
        }
        return addresses;
    }

    private List<String> plan(final ServerStatus... servers) {
        return new NamePlan(List.of(servers), this::resolve, log::add)
                        .stepsFor(
                                List.of(
                                        server("f", NAME, "", false),
                                        server("f", "http://alias:80", "", false)))
                        .stream()
                        .map(step -> step.action() + " " + step.url())
                        .toList();
    }

    @Test
    void shouldAttachNewAddressesAndDetachOldOnes() {
        dns.put("gpu", "10.0.0.2 10.0.0.3");

        assertEquals(
                List.of("ATTACH_ADDRESS http://10.0.0.3:80", "DETACH http://10.0.0.1:80"),
                plan(address("10.0.0.1"), address("10.0.0.2")));
    }

    @Test
    void shouldKeepTheServersOfANameThatDoesNotResolve() {
        assertEquals(List.of(), plan(address("10.0.0.1")));
        assertEquals("cannot resolve gpu for t/f, whose servers stay as they are", log.get(0));
    }

    @Test
    void shouldGiveNoAddressItsSlotsTwice() {
        dns.putAll(
                Map.of(
                        "gpu",
                        "10.0.0.1 10.0.0.2 10.0.0.3 10.0.0.4",
                        "alias",
                        "10.0.0.4",
                        "old",
                        "10.0.0.3"));

        assertEquals(
                List.of("ATTACH_ADDRESS http://10.0.0.4:80"),
                plan(
                        server("f", "http://10.0.0.1:80", "", false),
                        server("g", "http://10.0.0.2:80/v1", "", true),
                        server("g", "http://old:80", "", false)));
        assertEquals(4, log.size(), log.toString());
    }

    @Test
    void shouldTakeBackAnAddressThatStillDrains() {
        dns.put("gpu", "10.0.0.1");

        assertEquals(
                List.of("ATTACH_ADDRESS http://10.0.0.1:80"),
                plan(server("f", "http://10.0.0.1:80", "name=" + NAME, true)));
    }
}
