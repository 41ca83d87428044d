package io.grape.gateway.grpc;

import io.grape.gateway.core.ConnectionLimit;
import io.grape.gateway.core.ConnectionLimit.State;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import java.net.SocketAddress;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Tracks the connections that the server socket accepts, and reports them to the limit. Thread-safe. */
@SuppressWarnings("FutureReturnValueIgnored") // Nothing depends on the completion of a close.
final class Connections extends ChannelInboundHandlerAdapter {
    private final Map<SocketAddress, Client> open = new ConcurrentHashMap<>();
    private final ConnectionLimit limit;

    Connections(ConnectionLimit limit) {
        this.limit = limit;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object accepted) {
        Channel channel = (Channel) accepted;
        SocketAddress address = channel.remoteAddress();
        Client client = new Client(channel);
        open.put(address, client);
        context.fireChannelRead(channel);
        // Only now does the channel have the event loop that closing needs.
        client.onCall(State.IDLE, State.IDLE);
        channel.closeFuture().addListener(_ -> {
            open.remove(address, client);
            client.slot.release();
        });
    }

    /** Returns the connection from an address, or null if it has closed. */
    @Nullable
    Client find(@Nullable SocketAddress address) {
        return address == null ? null : open.get(address);
    }

    /** One connection, which is as busy as the busiest of its calls. */
    @SuppressWarnings("EnumOrdinal") // indexes a private array
    final class Client {
        private final ConnectionLimit.Slot slot = limit.newSlot(this::close);
        private final Channel channel;
        private final int[] callsByState = new int[State.values().length];

        Client(Channel channel) {
            this.channel = channel;
        }

        /** Records the progress of a call, which is idle before its start and after its end. */
        synchronized void onCall(State from, State to) {
            callsByState[from.ordinal()]--;
            callsByState[to.ordinal()]++;
            if (callsByState[State.EXECUTING.ordinal()] > 0) {
                slot.set(State.EXECUTING);
            } else {
                slot.set(callsByState[State.TRANSFERRING.ordinal()] > 0 ? State.TRANSFERRING : State.IDLE);
            }
        }

        /** Closes the connection without waiting for its calls. */
        void close() {
            channel.eventLoop().execute(() -> {
                ChannelHandlerContext first = channel.pipeline().firstContext();
                if (first != null) {
                    first.close(); // Bypasses the graceful shutdown of HTTP/2.
                }
            });
        }
    }
}
