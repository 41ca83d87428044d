package io.grape.model.json;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.AbstractList;
import java.util.List;
import java.util.function.IntFunction;
import org.agrona.MutableDirectBuffer;
import org.agrona.io.ExpandableDirectBufferOutputStream;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.FloatNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.LongNode;
import tools.jackson.dataformat.cbor.CBORGenerator;

/**
 * An unmodifiable array node that wraps the primitive array of a vector without copying it. It is written as numbers in
 * JSON, and as one byte string of little-endian 4-byte elements in CBOR. Thread-safe.
 */
@SuppressWarnings("serial") // Jackson serializes every node as its JSON text.
public abstract sealed class PackedArray extends ArrayNode {
    private static final int TEXT_BYTES = 4 << 10;

    /** The major type in the first byte of a byte string; see RFC 8949, section 3.1. */
    private static final int CBOR_BYTE_STRING = 2 << 5;

    private PackedArray(int size, IntFunction<JsonNode> element) {
        super(JsonNodeFactory.instance, view(size, element));
    }

    private static List<JsonNode> view(int size, IntFunction<JsonNode> element) {
        return new AbstractList<>() {
            @Override
            public JsonNode get(int index) {
                return element.apply(index);
            }

            @Override
            public int size() {
                return size;
            }
        };
    }

    @Override
    public void serialize(JsonGenerator generator, SerializationContext context) {
        if (generator instanceof CBORGenerator) {
            writeBytes(generator, size() * Integer.BYTES);
        } else if (generator.streamWriteOutputTarget() instanceof OutputStream out
                && generator.getPrettyPrinter() == null) {
            generator.writeStartArray();
            generator.flush();
            writeNumbers(scratch(context), out);
            generator.writeEndArray();
        } else {
            super.serialize(generator, context);
        }
    }

    private void writeBytes(JsonGenerator generator, int length) {
        if (!(generator.streamWriteOutputTarget() instanceof ExpandableDirectBufferOutputStream out)) {
            ByteBuffer bytes = ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN);
            copyTo(bytes);
            generator.writeBinary(bytes.array());
            return;
        }
        // A frame receives the elements directly, which saves two copies. The generator must still count one value, so
        // it writes the length as an integer, which differs from the head of a byte string only in its major type.
        generator.flush();
        int head = out.offset() + out.position();
        generator.writeNumber(length).flush();
        int start = out.offset() + out.position();
        MutableDirectBuffer frame = out.buffer();
        frame.putByte(head, (byte) (frame.getByte(head) | CBOR_BYTE_STRING));
        frame.checkLimit(start + length);
        copyTo(ByteBuffer.wrap(frame.byteArray(), start, length).order(ByteOrder.LITTLE_ENDIAN));
        out.wrap(frame, start + length);
    }

    /** Bypasses the generator, which must have been flushed. */
    private void writeNumbers(byte[] text, OutputStream out) {
        try {
            int at = 0;
            for (int i = 0, size = size(); i < size; i++) {
                if (at >= text.length - Decimals.MAX_BYTES) {
                    out.write(text, 0, at);
                    at = 0;
                }
                at = writeNumber(i, text, at);
                text[at++] = ',';
            }
            out.write(text, 0, Math.max(0, at - 1));
        } catch (IOException ex) {
            throw JacksonIOException.construct(ex);
        }
    }

    /** Returns a buffer that all the vectors of one document share. */
    private static byte[] scratch(SerializationContext context) {
        if (context.getAttribute(PackedArray.class) instanceof byte[] shared) {
            return shared;
        }
        byte[] text = new byte[TEXT_BYTES];
        context.setAttribute(PackedArray.class, text);
        return text;
    }

    abstract void copyTo(ByteBuffer target);

    /** Writes one element as text, and returns the position after it. */
    abstract int writeNumber(int index, byte[] text, int at);

    /** The float32 components of a vector. */
    public static final class Components extends PackedArray {
        private final float[] array;

        /** Wraps the components, which need not be valid. */
        public Components(float[] array) {
            super(array.length, index -> FloatNode.valueOf(array[index]));
            this.array = array;
        }

        /** Returns the wrapped array. */
        public float[] array() {
            return array;
        }

        @Override
        void copyTo(ByteBuffer target) {
            target.asFloatBuffer().put(array);
        }

        @Override
        int writeNumber(int index, byte[] text, int at) {
            return Decimals.writeFloat(array[index], text, at);
        }
    }

    /** The unsigned 32-bit indices of a sparse vector. */
    public static final class Indices extends PackedArray {
        private final int[] array;

        /** Wraps the indices, which need not be sorted or distinct. */
        public Indices(int[] array) {
            super(array.length, index -> LongNode.valueOf(Integer.toUnsignedLong(array[index])));
            this.array = array;
        }

        /** Returns the wrapped array. */
        public int[] array() {
            return array;
        }

        @Override
        void copyTo(ByteBuffer target) {
            target.asIntBuffer().put(array);
        }

        @Override
        int writeNumber(int index, byte[] text, int at) {
            return Decimals.writeInteger(Integer.toUnsignedLong(array[index]), text, at);
        }
    }
}
