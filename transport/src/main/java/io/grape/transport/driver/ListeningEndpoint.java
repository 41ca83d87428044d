package io.grape.transport.driver;

import io.aeron.driver.DataPacketDispatcher;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.media.ImageConnection;
import io.aeron.driver.media.ReceiveChannelEndpoint;
import io.aeron.driver.media.UdpChannel;
import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.logbuffer.LogBufferDescriptor;
import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.NakFlyweight;
import io.aeron.protocol.ResponseSetupFlyweight;
import io.aeron.protocol.SetupFlyweight;
import io.aeron.protocol.StatusMessageFlyweight;
import io.grape.platform.HotPath;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import org.agrona.BitUtil;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.AtomicCounter;
import org.jspecify.annotations.Nullable;

/**
 * A receive socket that applies {@link StreamGate}, and passes the control frames of response streams to the
 * {@link ResponseEndpoint} that shares its port. Called by the driver's receiver.
 */
class ListeningEndpoint extends ReceiveChannelEndpoint implements SocketDrain.Source {
    private static final int MALFORMED = -1;

    private final StreamGate gate;
    private final SharedPorts.Port port;
    private final NanoClock cachedClock;
    private final SocketDrain drain = new SocketDrain();
    private final DataHeaderFlyweight dataHeader = new DataHeaderFlyweight();

    ListeningEndpoint(
            SharedPorts ports,
            UdpChannel channel,
            DataPacketDispatcher dispatcher,
            AtomicCounter statusIndicator,
            MediaDriver.Context context) {
        super(channel, dispatcher, statusIndicator, context);
        this.gate = ports.gate();
        this.port = ports.at(channel.remoteData());
        this.cachedClock = context.receiverCachedNanoClock();
    }

    @Override
    public void openChannel() {
        super.openChannel();
        port.listener = this;
    }

    @Override
    @HotPath
    public final @Nullable InetSocketAddress receive(ByteBuffer buffer) {
        return drain.receive(this, buffer);
    }

    @Override
    @HotPath
    public @Nullable InetSocketAddress read(ByteBuffer buffer) {
        return super.receive(buffer);
    }

    @Override
    @HotPath
    public final boolean tryHandle(UnsafeBuffer frame, int length, InetSocketAddress source) {
        int type = FrameDescriptor.frameType(frame, 0);
        boolean isData = type == HeaderFlyweight.HDR_TYPE_DATA;
        if (!(isData || type == HeaderFlyweight.HDR_TYPE_SM) || !isValidFrame(frame, length)) {
            return false;
        }
        if (isData) {
            dataHeader.wrap(frame);
            onDataPacket(dataHeader, frame, length, source, 0);
        } else {
            receiveHook(frame, length, source);
        }
        return true;
    }

    @Override
    @HotPath
    public void receiveHook(UnsafeBuffer frame, int length, InetSocketAddress source) {
        int type = FrameDescriptor.frameType(frame, 0);
        if (type == HeaderFlyweight.HDR_TYPE_SM || type == HeaderFlyweight.HDR_TYPE_NAK) {
            ResponseEndpoint responses = port.responses;
            if (responses != null) {
                responses.relay(frame, length, source);
            }
        }
    }

    /** Aeron checks only the common header, and would read the rest of a short frame from the previous datagram. */
    @Override
    @HotPath
    public boolean isValidFrame(UnsafeBuffer frame, int length) {
        int minLength = switch (FrameDescriptor.frameType(frame, 0)) {
            case HeaderFlyweight.HDR_TYPE_DATA, HeaderFlyweight.HDR_TYPE_PAD -> DataHeaderFlyweight.HEADER_LENGTH;
            case HeaderFlyweight.HDR_TYPE_NAK -> NakFlyweight.HEADER_LENGTH;
            case HeaderFlyweight.HDR_TYPE_SM -> StatusMessageFlyweight.HEADER_LENGTH;
            default -> SetupFlyweight.HEADER_LENGTH;
        };
        return super.isValidFrame(frame, length) && length >= minLength;
    }

    @Override
    public void onSetupMessage(
            SetupFlyweight setup, UnsafeBuffer frame, int length, InetSocketAddress source, int transportIndex) {
        Refusal refusal = gate.onSetup(setup, source, cachedClock.nanoTime());
        if (refusal == null) {
            super.onSetupMessage(setup, frame, length, source, transportIndex);
        } else if (refusal != Refusal.BUSY && refusal != Refusal.NOT_A_MEMBER) {
            refuse(source, setup.sessionId(), setup.streamId(), setup.activeTermId(), setup.termOffset(), refusal);
        }
    }

    @Override
    @HotPath
    public int onDataPacket(
            DataHeaderFlyweight data, UnsafeBuffer frame, int length, InetSocketAddress source, int transportIndex) {
        int termBytes = termBytes(frame, length, data.termOffset());
        if (termBytes == MALFORMED) {
            return 0;
        }
        Refusal refusal = gate.onFrame(data.streamId(), data.sessionId(), length, cachedClock.nanoTime());
        if (refusal != null) {
            refuse(source, data.sessionId(), data.streamId(), data.termId(), data.termOffset(), refusal);
            if (!DataHeaderFlyweight.isHeartbeat(frame, length) || !DataHeaderFlyweight.isEndOfStream(frame)) {
                return 0;
            }
            // The end of a stream frees its image early. It is marked as revoked because refused frames left gaps.
            data.flags(DataHeaderFlyweight.BEGIN_END_EOS_AND_REVOKED_FLAGS);
        }
        return termBytes == 0 || gate.tryInsert(data, termBytes)
                ? super.onDataPacket(data, frame, length, source, transportIndex)
                : 0;
    }

    /**
     * Returns how much of a term a datagram covers, or {@link #MALFORMED}. Aeron trusts frame lengths, and one that
     * overflows makes every later duty cycle of its conductor fail.
     */
    @HotPath
    private static int termBytes(UnsafeBuffer datagram, int length, int termOffset) {
        if (termOffset < 0
                || termOffset > LogBufferDescriptor.TERM_MAX_LENGTH
                || (termOffset | length) % FrameDescriptor.FRAME_ALIGNMENT != 0) {
            return MALFORMED;
        }
        if (DataHeaderFlyweight.isHeartbeat(datagram, length)) {
            return 0;
        }
        int offset = 0;
        while (offset < length) {
            int frameLength = FrameDescriptor.frameLength(datagram, offset);
            // Only the header of a padding frame is sent.
            int limit = FrameDescriptor.isPaddingFrame(datagram, offset)
                    ? LogBufferDescriptor.TERM_MAX_LENGTH - termOffset
                    : length;
            if (frameLength < DataHeaderFlyweight.HEADER_LENGTH || frameLength > limit - offset) {
                return MALFORMED;
            }
            offset += BitUtil.align(frameLength, FrameDescriptor.FRAME_ALIGNMENT);
        }
        return offset;
    }

    /** A publication ignores errors from unknown receivers, so a status message with an empty window comes first. */
    private void refuse(
            InetSocketAddress source, int sessionId, int streamId, int termId, int termOffset, Refusal refusal) {
        ImageConnection[] sender = {new ImageConnection(0, source)};
        super.sendStatusMessage(sender, sessionId, streamId, termId, termOffset, 0, (short) 0);
        sendErrorFrame(sender, sessionId, streamId, io.aeron.ErrorCode.IMAGE_REJECTED.value(), refusal.name());
    }

    @Override
    @HotPath
    public void sendStatusMessage(
            ImageConnection[] senders,
            int sessionId,
            int streamId,
            int termId,
            int termOffset,
            int window,
            short flags) {
        if (gate.trySend(streamId, sessionId, StatusMessageFlyweight.HEADER_LENGTH)) {
            super.sendStatusMessage(senders, sessionId, streamId, termId, termOffset, window, flags);
        }
    }

    @Override
    @HotPath
    public void sendNakMessage(
            ImageConnection[] senders, int sessionId, int streamId, int termId, int termOffset, int length) {
        if (gate.trySend(streamId, sessionId, NakFlyweight.HEADER_LENGTH)) {
            super.sendNakMessage(senders, sessionId, streamId, termId, termOffset, length);
        }
    }

    @Override
    public void sendResponseSetup(ImageConnection[] senders, int sessionId, int streamId, int responseSessionId) {
        if (gate.trySend(streamId, sessionId, ResponseSetupFlyweight.HEADER_LENGTH)) {
            super.sendResponseSetup(senders, sessionId, streamId, responseSessionId);
        }
    }
}
