package io.berth.proof.front;

import io.berth.config.ProcessProperties;
import io.berth.front.http.HttpServer;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ResourceLeakDetector;
import java.nio.file.Path;

/** The baseline: a Netty server with as many threads as a front end, which responds immediately. */
public final class BareServer extends SimpleChannelInboundHandler<LastHttpContent> {
    static final String PORT = "port";
    private static final byte[] BODY = {'0'};

    /** Takes the path of a properties file that sets the port. */
    public static void main(final String[] args) {
        ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.DISABLED);
        new ServerBootstrap()
                .group(
                        new MultiThreadIoEventLoopGroup(
                                HttpServer.THREADS, NioIoHandler.newFactory()))
                .channel(NioServerSocketChannel.class)
                .childHandler(
                        new ChannelInitializer<>() {
                            @Override
                            protected void initChannel(final Channel channel) {
                                channel.pipeline().addLast(new HttpServerCodec(), new BareServer());
                            }
                        })
                .bind(
                        "127.0.0.1",
                        Integer.parseInt(ProcessProperties.load(Path.of(args[0])).text(PORT)));
    }

    @Override
    protected void channelRead0(final ChannelHandlerContext context, final LastHttpContent end) {
        final HttpResponse response =
                new DefaultFullHttpResponse(
                        HttpVersion.HTTP_1_1, HttpResponseStatus.OK, Unpooled.wrappedBuffer(BODY));
        HttpUtil.setContentLength(response, BODY.length);
        context.writeAndFlush(response);
    }

    @Override
    public void exceptionCaught(final ChannelHandlerContext context, final Throwable cause) {
        context.close();
    }
}
