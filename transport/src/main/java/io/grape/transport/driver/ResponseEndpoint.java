package io.grape.transport.driver;

import io.aeron.Publication;
import io.aeron.driver.DriverConductorProxy;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.NetworkPublication;
import io.aeron.driver.media.UdpChannel;
import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.SetupFlyweight;
import io.aeron.protocol.StatusMessageFlyweight;
import io.grape.platform.HotPath;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.collections.IntHashSet;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.AtomicCounter;
import org.jspecify.annotations.Nullable;

/**
 * Sends response streams through the socket of a {@link ListeningEndpoint}.
 *
 * <p>Their status messages and NAKs arrive on that socket too, possibly on another thread. They are relayed through
 * this endpoint's own socket, which is on loopback and connected to itself, because Aeron polls an endpoint only when
 * its socket is readable. A relayed setup request is followed by its source: a port of 2 bytes and the IP address.
 *
 * <p>Called by the driver's sender, except where noted.
 */
class ResponseEndpoint extends DrainingSendEndpoint {
    private static final int CONTROL_FRAME_BYTES = StatusMessageFlyweight.HEADER_LENGTH;

    private final SharedPorts.Port port;
    private final ByteBuffer relayBuffer = ByteBuffer.allocateDirect(2 * CONTROL_FRAME_BYTES);
    private final AtomicLong unreadFrames = new AtomicLong();
    private final Map<Integer, ByteBuffer> preparedSetups = new ConcurrentHashMap<>();
    private final IntHashSet sessionIds = new IntHashSet();
    private final IntHashSet requestedSetups = new IntHashSet();
    private final SetupFlyweight outgoing = new SetupFlyweight();

    ResponseEndpoint(
            SharedPorts ports, UdpChannel channel, AtomicCounter statusIndicator, MediaDriver.Context context) {
        super(channel, statusIndicator, context);
        this.port = ports.at(channel.localControl());
    }

    @Override
    public void openChannel() {
        super.openChannel();
        try {
            sendDatagramChannel.connect(sendDatagramChannel.getLocalAddress());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        port.responses = this;
    }

    /** Passes a status message or NAK to the sender. Called by the receiver. */
    @HotPath
    void relay(UnsafeBuffer frame, int length, InetSocketAddress source) {
        frame.getBytes(0, relayBuffer.clear(), Math.min(length, CONTROL_FRAME_BYTES));
        if (FrameDescriptor.frameType(frame, 0) == HeaderFlyweight.HDR_TYPE_SM
                && (FrameDescriptor.frameFlags(frame, 0) & StatusMessageFlyweight.SEND_SETUP_FLAG) != 0) {
            // Every response subscription sends one request per second that names no session and no stream.
            if (frame.getLong(HeaderFlyweight.MIN_HEADER_LENGTH) == 0) {
                return;
            }
            relayBuffer
                    .putShort((short) source.getPort())
                    .put(source.getAddress().getAddress());
        }
        try {
            if (sendDatagramChannel.isOpen() && sendDatagramChannel.write(relayBuffer.flip()) > 0) {
                unreadFrames.incrementAndGet();
            }
        } catch (IOException e) {
            errorHandler.onError(e);
        }
    }

    @Override
    @HotPath
    public @Nullable InetSocketAddress read(ByteBuffer buffer) {
        InetSocketAddress self = unreadFrames.get() == 0 ? null : super.read(buffer);
        if (self == null) {
            return null;
        }
        unreadFrames.decrementAndGet();
        return buffer.position() > CONTROL_FRAME_BYTES ? removeSource(buffer) : self;
    }

    private static InetSocketAddress removeSource(ByteBuffer buffer) {
        ByteBuffer source = buffer.slice(CONTROL_FRAME_BYTES, buffer.position() - CONTROL_FRAME_BYTES);
        buffer.position(CONTROL_FRAME_BYTES);
        int sourcePort = Short.toUnsignedInt(source.getShort());
        byte[] host = new byte[source.remaining()];
        source.get(host);
        try {
            return new InetSocketAddress(InetAddress.getByAddress(host), sourcePort);
        } catch (UnknownHostException e) {
            throw new IllegalStateException("relayed an address of " + host.length + " bytes", e);
        }
    }

    /** Encodes the answer to the first setup request for an unused publication. Thread-safe. */
    void prepareSetup(Publication publication) {
        ByteBuffer frame = ByteBuffer.allocate(SetupFlyweight.HEADER_LENGTH);
        new SetupFlyweight(frame)
                .sessionId(publication.sessionId())
                .streamId(publication.streamId())
                .initialTermId(publication.initialTermId())
                .activeTermId(publication.initialTermId())
                .termLength(publication.termBufferLength())
                .mtuLength(publication.maxPayloadLength() + DataHeaderFlyweight.HEADER_LENGTH)
                .headerType(HeaderFlyweight.HDR_TYPE_SETUP)
                .frameLength(frame.capacity());
        preparedSetups.put(publication.sessionId(), frame);
    }

    @Override
    public void registerForSend(NetworkPublication publication) {
        super.registerForSend(publication);
        sessionIds.add(publication.sessionId());
    }

    @Override
    public void unregisterForSend(NetworkPublication publication) {
        super.unregisterForSend(publication);
        sessionIds.remove(publication.sessionId());
        requestedSetups.remove(publication.sessionId());
        preparedSetups.remove(publication.sessionId());
    }

    @Override
    public void onStatusMessage(
            StatusMessageFlyweight status,
            UnsafeBuffer frame,
            int length,
            InetSocketAddress source,
            DriverConductorProxy conductor) {
        // The relay drops the optional group tag.
        status.frameLength(CONTROL_FRAME_BYTES);
        super.onStatusMessage(status, frame, length, source, conductor);
        if ((status.flags() & StatusMessageFlyweight.SEND_SETUP_FLAG) != 0 && sessionIds.contains(status.sessionId())) {
            requestedSetups.add(status.sessionId());
            ByteBuffer setup = preparedSetups.remove(status.sessionId());
            if (setup != null) {
                send(setup, source);
            }
        }
    }

    @Override
    @HotPath
    public int send(ByteBuffer datagram, InetSocketAddress destination) {
        int length = datagram.remaining();
        outgoing.wrap(datagram, datagram.position(), length);
        // Aeron repeats a setup frame until it is answered, but the request for it may have had a forged source.
        if (outgoing.headerType() == HeaderFlyweight.HDR_TYPE_SETUP && !requestedSetups.remove(outgoing.sessionId())) {
            return length;
        }
        return transmit(datagram, destination);
    }

    /** Returns the listener's socket, or null if there is no listener yet. */
    @HotPath
    final @Nullable DatagramChannel sharedSocket() {
        ListeningEndpoint listener = port.listener;
        return listener == null ? null : listener.receiveDatagramChannel();
    }

    /** Returns the datagram's length, or 0 if it must be retried. */
    @HotPath
    int transmit(ByteBuffer datagram, InetSocketAddress destination) {
        int length = datagram.remaining();
        DatagramChannel socket = sharedSocket();
        try {
            return socket != null && socket.isOpen() ? socket.send(datagram, destination) : length;
        } catch (IOException e) {
            // An unroutable datagram counts as lost. Otherwise Aeron would retry it on every duty cycle.
            onSendError(e, destination, errorHandler);
            return length;
        }
    }
}
