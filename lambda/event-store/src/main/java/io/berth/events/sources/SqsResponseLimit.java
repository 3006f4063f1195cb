package io.berth.events.sources;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.http.SdkHttpResponse;
import software.amazon.awssdk.services.sqs.model.ReceiveMessageRequest;

/**
 * Bounds the responses of an SQS broker, which the SDK would read into memory whatever their size.
 */
final class SqsResponseLimit implements ExecutionInterceptor {
    /** Ten messages of 1 MiB, in which JSON escapes every byte. */
    private static final int MAX_RECEIVED_BYTES = 64 << 20;

    /** The member itself makes such requests, for destinations and dead-letter queues. */
    private static final int MAX_OTHER_BYTES = 64 << 10;

    /** Its message is meant for the state of a mapping or an event. */
    static final class Exceeded extends IOException {
        Exceeded(final int limit) {
            super(
                    "Its response exceeds "
                            + (limit >> 10)
                            + " KiB. Check that its address is that of an SQS server.");
        }
    }

    /**
     * No request accepts compression, and the SDK would uncompress the body after the limit is
     * applied.
     */
    @Override
    public SdkHttpResponse modifyHttpResponse(
            final Context.ModifyHttpResponse context, final ExecutionAttributes attributes) {
        return context.httpResponse().toBuilder().removeHeader("Content-Encoding").build();
    }

    @Override
    public Optional<InputStream> modifyHttpResponseContent(
            final Context.ModifyHttpResponse context, final ExecutionAttributes attributes) {
        final int limit =
                context.request() instanceof ReceiveMessageRequest
                        ? MAX_RECEIVED_BYTES
                        : MAX_OTHER_BYTES;
        return context.responseBody().map(body -> new Bounded(body, limit));
    }

    private static final class Bounded extends FilterInputStream {
        private final int limit;
        private long count;

        Bounded(final InputStream body, final int limit) {
            super(body);
            this.limit = limit;
        }

        @Override
        public int read() throws IOException {
            count(1);
            return in.read();
        }

        @Override
        public int read(final byte[] bytes, final int offset, final int length) throws IOException {
            return count(in.read(bytes, offset, length));
        }

        private int count(final int bytes) throws Exceeded {
            count += Math.max(0, bytes);
            if (count > limit) {
                throw new Exceeded(limit);
            }
            return bytes;
        }
    }
}
