package io.berth.system.lambda;

import static io.berth.system.TestCluster.read;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.berth.concurrent.Await;
import io.berth.ops.local.ProcessIdentity;
import io.berth.ops.local.Signal;
import io.berth.proof.harness.Harness;
import io.berth.testing.Program;
import io.berth.transport.FreePorts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.security.plain.PlainLoginModule;

/** A real broker on loopback, from the jars that the module {@code brokers} has copied. */
final class BrokerProcess implements AutoCloseable {
    static final String PASSWORD = "right-password";

    private static final String HOST = "127.0.0.1";
    private static final Path JARS = Path.of("../brokers/target/lib").toAbsolutePath();

    private final Path home;
    private final int port;
    private final List<String> main;
    private Process process;

    /** Runs ElasticMQ, which has no main class of its own in this artifact. */
    static final class SqsServer {
        private SqsServer() {}

        public static void main(final String[] args) throws Exception {
            Object builder =
                    Class.forName("org.elasticmq.rest.sqs.SQSRestServerBuilder$")
                            .getField("MODULE$")
                            .get(null);
            builder =
                    builder.getClass()
                            .getMethod("withInterface", String.class)
                            .invoke(builder, HOST);
            builder =
                    builder.getClass()
                            .getMethod("withPort", int.class)
                            .invoke(builder, Integer.parseInt(args[0]));
            builder.getClass().getMethod("start").invoke(builder);
            // This ends with the test's JVM.
            System.in.read();
            System.exit(0);
        }
    }

    private BrokerProcess(final Path home, final int port, final String... main) {
        assumeTrue(Files.isDirectory(JARS), "the brokers are missing; -Plong-tests copies them");
        this.home = home;
        this.port = port;
        this.main = List.of(main);
    }

    static BrokerProcess sqs(final Path home) {
        final int port = new FreePorts().next();
        return new BrokerProcess(home, port, SqsServer.class.getName(), Integer.toString(port));
    }

    /** Returns a Kafka that requires the user {@code berth} to log in. */
    static BrokerProcess kafka(final Path home) throws IOException, InterruptedException {
        final FreePorts ports = new FreePorts();
        final int port = ports.next();
        final String settings =
                Files.writeString(
                                home.resolve("kafka.properties"),
"""
process.roles=broker,controller
node.id=1
controller.quorum.voters=1@%1$s:%3$s
controller.listener.names=CONTROLLER
listeners=CLIENTS://%1$s:%2$s,CONTROLLER://%1$s:%3$s,BROKERS://%1$s:%4$s
listener.security.protocol.map=CLIENTS:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT,BROKERS:PLAINTEXT
inter.broker.listener.name=BROKERS
sasl.enabled.mechanisms=PLAIN
listener.name.clients.plain.sasl.jaas.config=%5$s required user_berth="%6$s";
log.dirs=%7$s
offsets.topic.replication.factor=1
offsets.topic.num.partitions=1
transaction.state.log.replication.factor=1
transaction.state.log.num.partitions=1
transaction.state.log.min.isr=1
log.cleaner.enable=false
broker.session.timeout.ms=3000
broker.heartbeat.interval.ms=500
"""
                                        .formatted(
                                                HOST,
                                                port,
                                                ports.next(),
                                                ports.next(),
                                                PlainLoginModule.class.getName(),
                                                PASSWORD,
                                                home.resolve("kafka")))
                        .toString();
        try (BrokerProcess format =
                new BrokerProcess(
                        home,
                        0,
                        "kafka.tools.StorageTool",
                        "format",
                        "-t",
                        Uuid.randomUuid().toString(),
                        "-c",
                        settings)) {
            format.start();
            assertEquals(0, format.process.waitFor(), format::log);
        }
        return new BrokerProcess(home, port, "kafka.Kafka", settings);
    }

    /** Returns the properties with which a client logs in to Kafka. */
    static Map<String, String> login(final String password) {
        return Map.of(
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                "PLAIN",
                "sasl.jaas.config",
                "%s required username=\"berth\" password=\"%s\";"
                        .formatted(PlainLoginModule.class.getName(), password));
    }

    int port() {
        return port;
    }

    String address() {
        return HOST + ':' + port;
    }

    void start() {
        // The later class path replaces the test's.
        process =
                Program.java("-Xmx400m", "-cp", JARS + "/*:target/test-classes", main)
                        .start(logFile());
    }

    void awaitListening() {
        assertTrue(
                Await.until(
                                Harness.LIMIT,
                                Duration.ofMillis(100),
                                () -> !process.isAlive() || listens())
                        && process.isAlive(),
                this::log);
    }

    private boolean listens() {
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(new InetSocketAddress(HOST, port));
            return true;
        } catch (final IOException notYet) {
            return false;
        }
    }

    void signal(final Signal signal) {
        signal.sendTo(ProcessIdentity.of(process.pid()).orElseThrow());
    }

    private Path logFile() {
        return home.resolve("broker-" + port + ".log");
    }

    private String log() {
        return read(logFile());
    }

    @Override
    public void close() {
        if (process != null) {
            process.destroyForcibly().onExit().join();
        }
    }
}
