package io.grape.vectors.id;

import net.openhft.chronicle.bytes.Bytes;
import net.openhft.chronicle.core.util.ReadResolvable;
import net.openhft.chronicle.hash.serialization.SizedReader;
import net.openhft.chronicle.wire.WireIn;
import net.openhft.chronicle.wire.WireOut;
import org.jspecify.annotations.Nullable;

/** Deserializes a {@link RowEntry} written by {@link RowEntryAccess}. */
@SuppressWarnings("rawtypes") // Chronicle's API uses raw types
final class RowEntryCodec implements SizedReader<RowEntry>, ReadResolvable<RowEntryCodec> {
    static final RowEntryCodec INSTANCE = new RowEntryCodec();

    @Override
    public RowEntry read(Bytes in, long size, @Nullable RowEntry using) {
        RowEntry entry = using == null ? new RowEntry() : using;
        long rows = in.readLong();
        return entry.set((int) (rows >> Integer.SIZE), (int) rows);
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
    public RowEntryCodec readResolve() {
        return INSTANCE;
    }
}
