package io.grape.transport.driver;

import io.aeron.driver.DriverConductorProxy;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.media.SendChannelEndpoint;
import io.aeron.driver.media.UdpChannel;
import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.StatusMessageFlyweight;
import io.grape.platform.HotPath;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.AtomicCounter;
import org.jspecify.annotations.Nullable;

/** A send endpoint that reads status messages with a {@link SocketDrain}. Called by the driver's sender. */
abstract class DrainingSendEndpoint extends SendChannelEndpoint implements SocketDrain.Source {
    private final SocketDrain drain = new SocketDrain();
    private final StatusMessageFlyweight statusMessage = new StatusMessageFlyweight();

    /** Aeron exposes this only with the first status message. */
    private @Nullable DriverConductorProxy conductorProxy;

    DrainingSendEndpoint(UdpChannel channel, AtomicCounter statusIndicator, MediaDriver.Context context) {
        super(channel, statusIndicator, context);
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
        if (conductorProxy == null
                || FrameDescriptor.frameType(frame, 0) != HeaderFlyweight.HDR_TYPE_SM
                || !isValidFrame(frame, length)) {
            return false;
        }
        statusMessage.wrap(frame);
        onStatusMessage(statusMessage, frame, length, source, conductorProxy);
        return true;
    }

    @Override
    public void onStatusMessage(
            StatusMessageFlyweight status,
            UnsafeBuffer frame,
            int length,
            InetSocketAddress source,
            DriverConductorProxy conductor) {
        conductorProxy = conductor;
        super.onStatusMessage(status, frame, length, source, conductor);
    }
}
