package io.berth.front.http;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.berth.config.LocalUsers;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.util.ReferenceCountUtil;
import java.util.concurrent.TimeUnit;

/** Responds to a user who is not served, without parsing what that user sends. */
final class StrangerRefusal extends ChannelInboundHandlerAdapter {
    private static final long LINGER_S = 2;
    private static final String REASON =
            LocalUsers.OF_PROCESS.isRestricted()
                    ? LocalUsers.REFUSAL
                    : "this front end does not serve your user: an operator can add its ID to berth.front.allowed.users";
    private static final String BODY = "{\"Type\":\"User\",\"message\":\"" + REASON + "\"}\n";
    private static final byte[] RESPONSE =
            String.join(
                            "\r\n",
                            "HTTP/1.1 403 Forbidden",
                            "Content-Type: application/json",
                            "X-Amzn-ErrorType: AccessDeniedException",
                            "Content-Length: " + BODY.length(),
                            "Connection: close",
                            "",
                            BODY)
                    .getBytes(US_ASCII);

    private boolean hasResponded;

    /** Closing at once would reset the connection before the client has read the reason. */
    @Override
    public void handlerAdded(final ChannelHandlerContext context) {
        context.channel().config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, false);
        context.executor().schedule(() -> context.close(), LINGER_S, TimeUnit.SECONDS);
    }

    @Override
    public void channelRead(final ChannelHandlerContext context, final Object bytes) {
        ReferenceCountUtil.release(bytes);
        if (!hasResponded) {
            hasResponded = true;
            context.writeAndFlush(Unpooled.wrappedBuffer(RESPONSE));
        }
    }

    @Override
    public void exceptionCaught(final ChannelHandlerContext context, final Throwable cause) {
        context.close();
    }
}
