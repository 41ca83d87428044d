package io.grape.model.json;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.AbstractList;
import java.util.List;
import java.util.function.IntFunction;
import tools.jackson.core.JsonGenerator;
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
            int length = size() * Integer.BYTES;
            ByteBuffer bytes = scratch(context, length);
            copyTo(bytes);
            generator.writeBinary(bytes.array(), bytes.arrayOffset(), length);
        } else {
            generator.writeStartArray();
            writeNumbers(generator);
            generator.writeEndArray();
        }
    }

    /** Returns a buffer that all the vectors of one document share. */
    private static ByteBuffer scratch(SerializationContext context, int length) {
        if (context.getAttribute(PackedArray.class) instanceof ByteBuffer shared && shared.capacity() >= length) {
            return shared;
        }
        ByteBuffer larger = ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN);
        context.setAttribute(PackedArray.class, larger);
        return larger;
    }

    abstract void copyTo(ByteBuffer target);

    abstract void writeNumbers(JsonGenerator generator);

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
        void writeNumbers(JsonGenerator generator) {
            for (float component : array) {
                generator.writeNumber(component);
            }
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
        void writeNumbers(JsonGenerator generator) {
            for (int index : array) {
                generator.writeNumber(Integer.toUnsignedLong(index));
            }
        }
    }
}
