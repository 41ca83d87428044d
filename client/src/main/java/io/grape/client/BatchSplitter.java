package io.grape.client;

import io.grape.codecs.Operation;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.GroupSizeEncodingEncoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.UpsertEncoder;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Splits an encoded upsert, delete, get or search batch into frames of consecutive items. An item that exceeds the part
 * size is a part of its own. Not thread-safe.
 */
final class BatchSplitter {
    private static final ByteOrder ORDER = ByteOrder.LITTLE_ENDIAN;

    /** A repeating group or variable-length field with one value per item. Both follow a four-byte header. */
    private static final class Section {
        final int start;
        final boolean isGroup;
        final IntUnaryOperator itemLength;
        int next;

        Section(int start, boolean isGroup, IntUnaryOperator itemLength) {
            this.start = start;
            this.next = start;
            this.isGroup = isGroup;
            this.itemLength = itemLength;
        }
    }

    private final RequestView request;
    private final DirectBuffer frame;
    private final List<Section> sections = new ArrayList<>();
    private final ExpandableArrayBuffer part = new ExpandableArrayBuffer();
    private final int count;
    private final int maxItems;
    private final int maxItemBytes;
    /** Offset of the fields after the last section, which every part repeats. */
    private int tail;

    private int position;

    /** Creates a splitter for a request at offset 0, which must not change while the splitter is in use. */
    BatchSplitter(RequestView request, int dimension, int maxItems, int maxBytes) {
        this.request = request;
        this.frame = request.buffer();
        this.maxItems = maxItems;
        int vectorBytes = dimension * Float.BYTES;
        tail = MessageHeaderEncoder.ENCODED_LENGTH
                + frame.getChar(MessageHeaderEncoder.blockLengthEncodingOffset(), ORDER);
        if (request.operation() == Operation.SEARCH_BATCH) {
            count = frame.getInt(tail, ORDER) / vectorBytes;
            addData(item -> vectorBytes);
        } else {
            count = request.pointCount();
            int entryLength = frame.getChar(tail, ORDER);
            int entries = tail + GroupSizeEncodingEncoder.ENCODED_LENGTH;
            sections.add(new Section(entries, true, item -> entryLength));
            tail = entries + count * entryLength;
            if (request.operation() == Operation.UPSERT) {
                int payloadLengths = entries + UpsertEncoder.PointsEncoder.payloadLengthEncodingOffset();
                addData(item -> vectorBytes);
                addData(item -> frame.getInt(payloadLengths + item * entryLength, ORDER));
            }
        }
        maxItemBytes = maxBytes - headLength() - sections.size() * Integer.BYTES - (request.length() - tail);
    }

    private void addData(IntUnaryOperator itemLength) {
        sections.add(new Section(tail + Integer.BYTES, false, itemLength));
        tail += Integer.BYTES + frame.getInt(tail, ORDER);
    }

    private int headLength() {
        return sections.getFirst().start - Integer.BYTES;
    }

    /** Returns the number of items that are not in a part yet. */
    int remaining() {
        return count - position;
    }

    /** Returns the next part, which is valid until the next call. */
    DirectBuffer next() {
        int end = endOfPart();
        int length = headLength();
        part.putBytes(0, frame, 0, length);
        for (Section section : sections) {
            int bytes = IntStream.range(position, end).map(section.itemLength).sum();
            if (section.isGroup) {
                new GroupSizeEncodingEncoder()
                        .wrap(part, length)
                        .blockLength(bytes / (end - position))
                        .numInGroup(end - position);
            } else {
                part.putInt(length, bytes, ORDER);
            }
            part.putBytes(length + Integer.BYTES, frame, section.next, bytes);
            length += Integer.BYTES + bytes;
            section.next += bytes;
        }
        part.putBytes(length, frame, tail, request.length() - tail);
        position = end;
        return new UnsafeBuffer(part, 0, length + request.length() - tail);
    }

    private int endOfPart() {
        long bytes = 0;
        int end = position;
        for (; end < count && end - position < maxItems; end++) {
            for (Section section : sections) {
                bytes += section.itemLength.applyAsInt(end);
            }
            if (bytes > maxItemBytes && end > position) {
                break;
            }
        }
        return end;
    }
}
