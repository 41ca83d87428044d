package io.grape.gateway.grpc;

import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import java.net.SocketAddress;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Tracks the connections that the server socket accepts, and closes those beyond the limit. Thread-safe. */
@SuppressWarnings("FutureReturnValueIgnored") // Nothing depends on the completion of a close.
final class Connections extends ChannelInboundHandlerAdapter {
    private final Map<SocketAddress, Channel> open = new ConcurrentHashMap<>();
    private final int maxConnections;

    Connections(int maxConnections) {
        this.maxConnections = maxConnections;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object accepted) {
        Channel channel = (Channel) accepted;
        SocketAddress client = channel.remoteAddress();
        if (open.size() >= maxConnections) {
            // The ordinary close needs an event loop, which the channel does not have yet.
            channel.unsafe().closeForcibly();
            return;
        }
        open.put(client, channel);
        context.fireChannelRead(channel);
        channel.closeFuture().addListener(_ -> open.remove(client, channel));
    }

    /** Closes a client's connection without waiting for its calls. */
    void close(SocketAddress client) {
        Channel channel = open.get(client);
        ChannelHandlerContext first =
                channel == null ? null : channel.pipeline().firstContext();
        if (first != null) {
            first.close(); // Bypasses the graceful shutdown of HTTP/2.
        }
    }
}
