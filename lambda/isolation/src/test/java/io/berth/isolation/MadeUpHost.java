package io.berth.isolation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Runs in the namespaces that {@link GuestNetworkTest} makes, and is every server there. */
final class MadeUpHost {
    private static final String ADDED_MEMBER = "tcp/203.0.113.2/7040";
    private static final List<String> OPEN =
            List.of(
                    "tcp/203.0.113.1/8080",
                    "udp/203.0.113.1/8125",
                    "tcp/198.51.100.1/5432",
                    "tcp/2001:db8::1/5432",
                    "tcp/203.0.113.2/5432",
                    "tcp/203.0.113.2/7006",
                    "tcp/203.0.113.130/8443",
                    "tcp/127.0.0.1/9000",
                    "tcp/127.0.0.1/8000",
                    "tcp/127.0.0.1/6379",
                    ADDED_MEMBER);
    private static final List<String> CLOSED =
            List.of(
                    // Nodes.
                    "tcp/203.0.113.2/7000",
                    "udp/203.0.113.2/7000",
                    "udp/203.0.113.2/31000",
                    "tcp/203.0.113.2/20150",
                    "tcp/203.0.113.2/7005",
                    "tcp/203.0.113.3/20115",
                    "tcp/203.0.113.3/20155",
                    "tcp/127.0.0.1/7000",
                    "udp/127.0.0.1/7001",
                    // This worker and others.
                    "tcp/198.51.100.1/7100",
                    "tcp/198.51.100.1/7101",
                    "udp/198.51.100.1/31000",
                    "tcp/198.51.100.1/7200",
                    "tcp/2001:db8::1/7200",
                    "tcp/203.0.113.3/7100",
                    "udp/203.0.113.3/20211",
                    "tcp/203.0.113.3/7105",
                    "tcp/203.0.113.3/20215",
                    // Loopback, link-local, denied.
                    "tcp/127.0.0.1/5432",
                    "tcp/::1/5432",
                    "tcp/169.254.7.7/8080",
                    "tcp/203.0.113.130/8080");

    /** Prints the answer or "refused". Status 124 is a packet that was lost. */
    private static final String ASK =
            """
            ask() {
              for try in {1..20}; do
                timeout 2 bash -c 'exec 3<>/dev/$0 && printf $1 >&3 && head -1 <&3' $1 ${2:-x} 2>/dev/null
                case $? in 0) return ;; 124) ;; *) echo refused; return ;; esac
              done
            }
            """;

    private MadeUpHost() {}

    public static void main(final String[] arguments) throws Exception {
        System.setProperty(Uplink.PROPERTY, arguments[1]);
        System.setProperty(MicroVmSettings.GUEST, arguments[3]);
        for (final String server :
                Stream.of(OPEN, CLOSED, List.of("udp/127.0.0.53/53"))
                        .flatMap(List::stream)
                        .toList()) {
            serve(server.split("/"));
        }
        final IsolationSettings settings =
                Scripts.settings(
                        Map.of(
                                "berth.worker.isolation",
                                arguments[2],
                                "berth.cluster.ingress",
                                "203.0.113.2:7000,localhost:7000",
                                "berth.worker.endpoint",
                                "198.51.100.1:7100",
                                "berth.http.address",
                                "0.0.0.0:7200",
                                "berth.worker.endpoint.url",
                                "http://localhost:9000",
                                "berth.worker.service.endpoints",
                                "dynamodb=http://127.0.0.1:8000",
                                "berth.worker.network.allow",
                                "localhost:6379, 169.254.64.0/19, 203.0.113.130:8443",
                                "berth.worker.network.deny",
                                "203.0.113.129/25"));
        final String before = hostsNetwork();
        try (Scripts scripts = new Scripts(settings, Path.of(arguments[0]), false)) {
            assertEquals(
                    "private, filtered, through " + arguments[1],
                    scripts.launcher.protections().get(1).found());
            checkReach(scripts);
            checkNeighbours(scripts);
            assertEquals(before, hostsNetwork());
            scripts.launcher.denyEventStore("0,203.0.113.2:7040|1,[2001:db8::1]:7040");
            assertEquals("refused", ask(scripts, ADDED_MEMBER));
            checkRecovery(scripts);
            assertEquals("refused", ask(scripts, ADDED_MEMBER), "behind a new router");
        }
    }

    private static void checkReach(final Scripts scripts) throws IOException {
        final Map<String, String> answers = new LinkedHashMap<>();
        for (final String server : Stream.concat(OPEN.stream(), CLOSED.stream()).toList()) {
            final String inside =
                    server.replace("127.0.0.1", "host.berth.internal")
                            .replace("/::1", "/" + Family.IPV6.host);
            answers.put("ask " + inside, OPEN.contains(server) ? "answer" : "refused");
        }
        answers.put("echo $AWS_ENDPOINT_URL", "http://169.254.100.2:9000");
        answers.put("echo $AWS_ENDPOINT_URL_DYNAMODB", "http://169.254.100.2:8000");
        answers.put("ask udp/$(cut -d' ' -f2 /etc/resolv.conf)/53", "answer");
        // The frame with which Aeron starts a stream.
        answers.put("ask udp/203.0.113.1/8125 '\\x28\\0\\0\\0\\0\\0\\x05\\0%32s'", "refused");
        final Guest guest = scripts.start(ASK + String.join("\n", answers.keySet()));
        for (final String command : answers.keySet()) {
            assertEquals(answers.get(command), Scripts.nextLine(guest.output()), command);
        }
        Scripts.endOf(guest);
    }

    private static void checkNeighbours(final Scripts scripts) throws Exception {
        final CompletableFuture<String> address = new CompletableFuture<>();
        final Guest neighbour =
                scripts.launcher.launch(
                        scripts.spec(
                                ASK
                                        + "socat TCP-LISTEN:8080,fork SYSTEM:'head -c1 >/dev/null; echo answer' 2>/dev/null & own=$("
                                        + Scripts.ASK_WORKER
                                        + "); until ask tcp/$own/8080 | grep answer; do :; done; wait",
                                Map.of()),
                        channel -> {
                            address.complete(
                                    ((InetSocketAddress) channel.remoteAddress()).getHostString());
                            Scripts.saying(address.join()).accept(channel);
                        });
        assertEquals("answer", Scripts.nextLine(neighbour.output()));
        assertEquals("refused", ask(scripts, "tcp/" + address.join() + "/8080"), "neighbour");
    }

    /** Of the uplink, then of the whole router. */
    private static void checkRecovery(final Scripts scripts) throws IOException {
        for (final ProcessHandle helper :
                List.of(
                        PidFile.in(scripts.workspace().resolve("router")).process().orElseThrow(),
                        Scripts.processesWith("rp_filter").get(0))) {
            helper.destroyForcibly();
            helper.onExit().join();
            Programs.await("a new uplink", () -> ask(scripts, OPEN.get(0)).equals("answer"));
            assertEquals("worker", scripts.run(Scripts.ASK_WORKER));
        }
    }

    private static String ask(final Scripts scripts, final String arguments) throws IOException {
        return scripts.run(ASK + "ask " + arguments);
    }

    private static String hostsNetwork() throws IOException {
        return Programs.run(
                List.of(
                        "sh",
                        "-c",
                        "ip -o link | cut -d: -f2; ip route show table all | grep -v ::"),
                "");
    }

    private static void serve(final String[] server) throws IOException {
        final InetAddress address = InetAddress.getByName(server[1]);
        final int port = Integer.parseInt(server[2]);
        final byte[] answer = "answer\n".getBytes(UTF_8);
        if (server[0].equals("tcp")) {
            final ServerSocket socket = new ServerSocket(port, 0, address);
            repeat(
                    () -> {
                        try (var connection = socket.accept()) {
                            connection.getInputStream().read();
                            connection.getOutputStream().write(answer);
                        }
                    });
        } else {
            final DatagramSocket socket = new DatagramSocket(port, address);
            repeat(
                    () -> {
                        final DatagramPacket packet = new DatagramPacket(new byte[64], 64);
                        socket.receive(packet);
                        packet.setData(answer);
                        socket.send(packet);
                    });
        }
    }

    private interface Exchange {
        void run() throws IOException;
    }

    private static void repeat(final Exchange exchange) {
        new DefaultThreadFactory("server", true)
                .newThread(
                        () -> {
                            while (true) {
                                try {
                                    exchange.run();
                                } catch (final IOException ignored) {
                                    // The client has given up, and asks again.
                                }
                            }
                        })
                .start();
    }
}
