package io.berth.client;

import io.berth.migration.LevelRule;
import io.berth.schemas.protocol.AdminResultDecoder;
import io.berth.schemas.protocol.MessageHeaderDecoder;
import io.berth.schemas.protocol.MessageHeaderEncoder;
import io.berth.schemas.protocol.QueryStatusEncoder;
import io.berth.schemas.protocol.RejectReason;
import io.berth.schemas.protocol.SetFeatureLevelDecoder;
import io.berth.schemas.protocol.StatusReplyDecoder;
import io.berth.wire.Downgrade;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.sbe.MessageEncoderFlyweight;

/** Encodes and sends the requests of an {@link AdminClient}, one at a time. */
final class AdminQuestions implements AutoCloseable {
    final AdminAnswers answers = new AdminAnswers();
    final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer(1024);
    private final AdminChannel link;
    private final long timeoutNs;

    AdminQuestions(final Function<AdminAnswers, AdminChannel> channel, final Duration timeout) {
        timeoutNs = timeout.toNanos();
        link = channel.apply(answers);
    }

    /** Starts encoding a request in the shared buffer. Send it before starting another. */
    <E extends MessageEncoderFlyweight> E begin(final E message) {
        new MessageHeaderEncoder()
                .wrap(buffer, 0)
                .blockLength(message.sbeBlockLength())
                .templateId(message.sbeTemplateId())
                .schemaId(message.sbeSchemaId())
                .version(message.sbeSchemaVersion());
        message.wrap(buffer, MessageHeaderEncoder.ENCODED_LENGTH);
        return message;
    }

    AdminReply command(final String what, final MessageEncoderFlyweight message) {
        return (AdminReply) ask(what, message, AdminResultDecoder.TEMPLATE_ID);
    }

    <T> T info(final String what, final MessageEncoderFlyweight message, final int templateId) {
        return accepted(what, ask(what, message, templateId));
    }

    <T> List<T> pages(
            final String what,
            final LongFunction<MessageEncoderFlyweight> questionFrom,
            final int templateId) {
        final List<T> all = new ArrayList<>();
        long cursor = 0;
        do {
            final AdminAnswers.Page<T> page = info(what, questionFrom.apply(cursor), templateId);
            all.addAll(page.items());
            if (page.nextCursor() <= cursor) {
                throw new AdminException(what + ": the pages do not advance at " + cursor);
            }
            cursor = page.nextCursor();
        } while (cursor != AdminAnswers.NO_MORE);
        return all;
    }

    /** Sends the request and returns its response, or an {@link AdminReply} that rejects it. */
    Object ask(final String what, final MessageEncoderFlyweight message, final int templateId) {
        return ask(what, message.limit(), templateId);
    }

    /** Sends the first {@code length} bytes of the buffer as a request and returns the response. */
    Object ask(final String what, final int length, final int templateId) {
        final int version = Downgrade.versionOf(buffer);
        final boolean raisesLevel =
                new MessageHeaderDecoder().wrap(buffer, 0).templateId()
                        == SetFeatureLevelDecoder.TEMPLATE_ID;
        // The nodes would not respond to a message of a schema version above their feature level.
        if (raisesLevel || version <= answers.featureLevel || version <= featureLevel()) {
            return link.ask(what, buffer, length, timeoutNs, templateId);
        }
        if (LevelRule.isOld(answers.featureLevel)) {
            throw new AdminException(
                    what
                            + ": the cluster is at feature level "
                            + answers.featureLevel
                            + ": restart its nodes with this release, which raises the level ('berth cluster rolling-restart --nodes-only')");
        }
        return new AdminReply(0, 0, RejectReason.UNSUPPORTED_VERSION);
    }

    /** Asks for the feature level in force, without using the shared buffer. */
    int featureLevel() {
        final ExpandableArrayBuffer query = new ExpandableArrayBuffer();
        final int length =
                new QueryStatusEncoder()
                        .wrapAndApplyHeader(query, 0, new MessageHeaderEncoder())
                        .limit();
        accepted(
                "status",
                link.ask("status", query, length, timeoutNs, StatusReplyDecoder.TEMPLATE_ID));
        return answers.featureLevel;
    }

    void onBehalfOf(final String accessKeyId) {
        link.onBehalfOf(accessKeyId);
    }

    /** Whether the last request was sent more than once, so its response may be to a retry. */
    boolean wasRepeated() {
        return link.copiesSent() > 1;
    }

    @SuppressWarnings("unchecked")
    static <T> T accepted(final String what, final Object answer) {
        if (answer instanceof final AdminReply refusal) {
            throw new AdminException(what + ": refused, " + refusal.reason());
        }
        return (T) answer;
    }

    void keepAlive() {
        link.keepAlive();
    }

    @Override
    public void close() {
        link.close();
    }
}
