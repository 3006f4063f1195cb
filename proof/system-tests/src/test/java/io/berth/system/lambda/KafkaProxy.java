package io.berth.system.lambda;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.agrona.CloseHelper;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.FindCoordinatorResponse;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.requests.OffsetCommitResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.requests.ResponseHeader;

/**
 * Stands before one Kafka broker on loopback, advertises itself in its place, and disturbs chosen
 * requests.
 */
final class KafkaProxy implements AutoCloseable {
    private static final Errors DENIED = Errors.TOPIC_AUTHORIZATION_FAILED;

    /** What happens to a request. */
    enum Fault {
        NONE,
        LOSE_REQUEST,
        LOSE_RESPONSE,
        /** An error that the client does not retry. */
        DENY,
        /** Like {@link #DENY}, but a fetch or commit fails only for partition 0. */
        DENY_PART,
        /** Partition 0 appears in the metadata without a leader. */
        NO_LEADER,
        DELAY
    }

    volatile Function<ApiKeys, Fault> faults = kind -> Fault.NONE;
    volatile long delayMs = 200;

    private final ServerSocket server = new ServerSocket(0, 0, InetAddress.getByName("127.0.0.1"));
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Queue<Socket> clients = new ConcurrentLinkedQueue<>();
    private final CountDownLatch closed = new CountDownLatch(1);
    private final int brokerPort;

    KafkaProxy(final int brokerPort) throws IOException {
        this.brokerPort = brokerPort;
        threads.submit(
                () -> {
                    while (true) {
                        final Socket client = server.accept();
                        clients.add(client);
                        threads.execute(() -> serve(client));
                    }
                });
    }

    String address() {
        return "127.0.0.1:" + server.getLocalPort();
    }

    /** Disturbs all requests of one kind, and no others. */
    void disturb(final ApiKeys kind, final Fault fault) {
        faults = asked -> asked == kind ? fault : Fault.NONE;
    }

    void heal() {
        faults = kind -> Fault.NONE;
    }

    /** Like a broker, it serves one request of a connection at a time. */
    private void serve(final Socket client) {
        try (client;
                Socket broker = new Socket(Proxy.NO_PROXY)) {
            broker.connect(new InetSocketAddress(server.getInetAddress(), brokerPort));
            while (true) {
                final ByteBuffer request = receive(client);
                final ByteBuffer body = request.duplicate();
                final RequestHeader header = RequestHeader.parse(body);
                final ApiKeys kind = header.apiKey();
                final Fault fault = faults.apply(kind);
                if (fault == Fault.LOSE_REQUEST) {
                    return;
                }
                final AbstractResponse response;
                // Errors of these two belong in the broker's own response, which has its session
                // or its nodes.
                if (fault == Fault.DENY && kind != ApiKeys.FETCH && kind != ApiKeys.METADATA) {
                    response =
                            AbstractRequest.parseRequest(
                                            kind, header.apiVersion(), new ByteBufferAccessor(body))
                                    .request
                                    .getErrorResponse(DENIED.exception());
                } else {
                    send(broker, request);
                    response = AbstractResponse.parseResponse(receive(broker), header);
                    rewrite(response, fault);
                }
                if (fault == Fault.LOSE_RESPONSE
                        || fault == Fault.DELAY && closed.await(delayMs, TimeUnit.MILLISECONDS)) {
                    return;
                }
                final ResponseHeader head = header.toResponseHeader();
                send(
                        client,
                        RequestUtils.serialize(
                                head.data(),
                                head.headerVersion(),
                                response.data(),
                                header.apiVersion()));
            }
        } catch (final IOException | InterruptedException disconnected) {
            // The client connects again.
        }
    }

    private void rewrite(final AbstractResponse response, final Fault fault) {
        if (response instanceof MetadataResponse metadata) {
            metadata.data().brokers().forEach(node -> node.setPort(server.getLocalPort()));
            if (fault == Fault.DENY) {
                metadata.data().topics().forEach(topic -> topic.setErrorCode(DENIED.code()));
            } else if (fault == Fault.NO_LEADER) {
                metadata.data().topics().stream()
                        .flatMap(topic -> topic.partitions().stream())
                        .filter(part -> part.partitionIndex() == 0)
                        .forEach(
                                part ->
                                        part.setLeaderId(-1)
                                                .setErrorCode(Errors.LEADER_NOT_AVAILABLE.code()));
            }
        } else if (response instanceof FindCoordinatorResponse found) {
            found.data().coordinators().forEach(node -> node.setPort(server.getLocalPort()));
        } else if (response instanceof FetchResponse fetch) {
            for (final FetchResponseData.FetchableTopicResponse topic : fetch.data().responses()) {
                topic.partitions()
                        .replaceAll(
                                part ->
                                        denies(fault, part.partitionIndex())
                                                ? FetchResponse.partitionResponse(
                                                        part.partitionIndex(), DENIED)
                                                : part);
            }
        } else if (response instanceof OffsetCommitResponse commit) {
            commit.data().topics().stream()
                    .flatMap(topic -> topic.partitions().stream())
                    .filter(part -> denies(fault, part.partitionIndex()))
                    .forEach(part -> part.setErrorCode(DENIED.code()));
        }
    }

    private static boolean denies(final Fault fault, final int partition) {
        return fault == Fault.DENY || fault == Fault.DENY_PART && partition == 0;
    }

    private static ByteBuffer receive(final Socket socket) throws IOException {
        final DataInputStream in = new DataInputStream(socket.getInputStream());
        final byte[] frame = new byte[in.readInt()];
        in.readFully(frame);
        return ByteBuffer.wrap(frame);
    }

    private static void send(final Socket socket, final ByteBuffer frame) throws IOException {
        socket.getOutputStream()
                .write(
                        ByteBuffer.allocate(Integer.BYTES + frame.remaining())
                                .putInt(frame.remaining())
                                .put(frame)
                                .array());
    }

    @Override
    public void close() throws IOException {
        closed.countDown();
        server.close();
        CloseHelper.closeAll(clients);
        threads.shutdown();
    }
}
