package io.grape.vectors.id;

import net.openhft.chronicle.bytes.Bytes;
import net.openhft.chronicle.core.util.ReadResolvable;
import net.openhft.chronicle.hash.serialization.SizedReader;
import net.openhft.chronicle.wire.WireIn;
import net.openhft.chronicle.wire.WireOut;
import org.jspecify.annotations.Nullable;

/**
 * Deserializes a {@link PointKey}. Written by hand, because Chronicle's generated value types invoke the Java
 * compiler at run time and slow down startup.
 */
@SuppressWarnings("rawtypes") // Chronicle's API uses raw types
final class PointKeyCodec implements SizedReader<PointKey>, ReadResolvable<PointKeyCodec> {
    static final PointKeyCodec INSTANCE = new PointKeyCodec();

    @Override
    public PointKey read(Bytes in, long size, @Nullable PointKey using) {
        PointKey key = using == null ? new PointKey() : using;
        long idHigh = in.readLong();
        return key.set(idHigh, in.readLong());
    }

    @Override
    public void readMarshallable(WireIn wire) {
        // No state.
    }

    @Override
    public void writeMarshallable(WireOut wire) {
        // No state.
    }

    @Override
    public PointKeyCodec readResolve() {
        return INSTANCE;
    }
}
