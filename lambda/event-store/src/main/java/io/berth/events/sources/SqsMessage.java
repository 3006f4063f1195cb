package io.berth.events.sources;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.events.Mapping;
import io.berth.wire.TraceHeader;
import java.util.List;
import software.amazon.awssdk.services.sqs.model.Message;

/** One delivery of a message. It belongs to the thread that has received it. */
final class SqsMessage {
    final String id;
    final String receipt;

    /** Null outside a FIFO queue. */
    final String group;

    /** The record in the event. */
    final byte[] json;

    /** When its visibility timeout was last started, on the poller's clock. */
    long hiddenAtMs = Poller.nowMs();

    /** Whether an extension of the timeout is due but has not succeeded. */
    boolean isOverdue;

    /** The chain of calls that has sent it, including the coming call. Null if it is unknown. */
    private final TraceHeader lineage;

    SqsMessage(final Message message, final Mapping mapping) {
        final Mapping.Source source = mapping.source();
        final String trace = message.attributesAsStrings().get("AWSTraceHeader");
        lineage =
                trace == null || !mapping.detectsLoops()
                        ? null
                        : TraceHeader.lineageOf(trace).enter(mapping.target().function());
        id = message.messageId();
        receipt = message.receiptHandle();
        group =
                source.queue().isFifo()
                        ? message.attributesAsStrings().get("MessageGroupId")
                        : null;
        json = recordOf(message, source).toString().getBytes(UTF_8);
    }

    private static ObjectNode recordOf(final Message message, final Mapping.Source source) {
        final ObjectNode record =
                JsonNodeFactory.instance
                        .objectNode()
                        .put("messageId", message.messageId())
                        .put("receiptHandle", message.receiptHandle())
                        .put("body", message.body());
        message.attributesAsStrings().forEach(record.putObject("attributes")::put);
        final ObjectNode attributes = record.putObject("messageAttributes");
        message.messageAttributes()
                .forEach(
                        (name, value) -> {
                            final ObjectNode attribute = attributes.putObject(name);
                            if (value.binaryValue() == null) {
                                attribute.put("stringValue", value.stringValue());
                            } else {
                                attribute.put(
                                        "binaryValue", value.binaryValue().asByteArrayUnsafe());
                            }
                            attribute.putArray("stringListValues");
                            attribute.putArray("binaryListValues");
                            attribute.put("dataType", value.dataType());
                        });
        return record.put(
                        "md5OfMessageAttributes",
                        message.messageAttributes().isEmpty()
                                ? null
                                : message.md5OfMessageAttributes())
                .put("md5OfBody", message.md5OfBody())
                .put("eventSource", "aws:sqs")
                .put("eventSourceARN", source.address())
                .put("awsRegion", source.queue().region());
    }

    static byte[] eventOf(final List<SqsMessage> messages) {
        return EventJson.join(
                "{\"Records\":[", messages.stream().map(message -> message.json).toList(), "]}");
    }

    boolean isInLoop() {
        return lineage != null && lineage.isLoop();
    }

    /**
     * Returns the trace ID for a batch, or an empty one to start a chain. It continues the shortest
     * chain, because whatever the call sends inherits it. The longest would grow from batch to
     * batch even without a loop.
     */
    static String traceOf(final List<SqsMessage> messages) {
        if (messages.stream().anyMatch(message -> message.lineage == null)) {
            return "";
        }
        final TraceHeader shortest =
                messages.stream()
                        .map(message -> message.lineage)
                        .min(TraceHeader::compareRuns)
                        .orElseThrow();
        // The other functions in an allowed loop are held to their own settings.
        return (shortest.isLoop() ? shortest.handOver() : shortest).toString();
    }
}
