package io.berth.cluster;

import static io.berth.cluster.InboundSamples.buffer;
import static io.berth.cluster.InboundSamples.bytes;

import io.berth.schemas.protocol.ApplyPoolEncoder;
import io.berth.schemas.protocol.ChangeServerEncoder;
import io.berth.schemas.protocol.InvokeWithEncoder;
import io.berth.schemas.protocol.MessageHeaderEncoder;
import io.berth.schemas.protocol.OfferServerEncoder;
import io.berth.schemas.protocol.ServerAction;
import java.util.Map;

/** The {@link InboundSamples} of servers, sticky keys and tenant IDs. */
final class RoutingSamples {
    private RoutingSamples() {}

    static void addTo(final Map<String, byte[]> samples) {
        final MessageHeaderEncoder header = new MessageHeaderEncoder();
        samples.put(
                "changeServer",
                bytes(
                        new ChangeServerEncoder()
                                .wrapAndApplyHeader(buffer(), 0, header)
                                .correlationId(1)
                                .slots(2)
                                .action(ServerAction.ATTACH)
                                .tenant("t")
                                .name("f")
                                .address("http://a:80")
                                .check("/up")
                                .options("cancel")));
        final ApplyPoolEncoder pool =
                new ApplyPoolEncoder()
                        .wrapAndApplyHeader(buffer(), 0, header)
                        .correlationId(1)
                        .timeoutNs(2)
                        .reservedConcurrency(3)
                        .maxQueued(4);
        pool.serversCount(1)
                .next()
                .slots(5)
                .weight((short) 6)
                .address("http://a:80")
                .check("/up")
                .models("alpha");
        pool.teamsCount(1).next().slots(7).weight((short) 8).priority((short) 1).name("chat");
        samples.put("applyPool", bytes(pool.tenant("t").name("f").expected("").document("")));
        samples.put(
                "offerServer",
                bytes(
                        new OfferServerEncoder()
                                .wrapAndApplyHeader(buffer(), 0, header)
                                .workerId(1)
                                .registrationEpoch(2)
                                .slots(3)
                                .tenant("t")
                                .name("f")));
        samples.put(
                "invoke with more",
                bytes(
                        new InvokeWithEncoder()
                                .wrapAndApplyHeader(buffer(), 0, header)
                                .clientId(1)
                                .sequence(2)
                                .functionId(3)
                                .deadlineNs(4)
                                .payloadLength(5)
                                .requestSlot(6)
                                .priority((short) 1)
                                .zone((short) 255)
                                .homeId(7)
                                .tenantIdHigh(8)
                                .tenantIdLow(9)));
    }
}
