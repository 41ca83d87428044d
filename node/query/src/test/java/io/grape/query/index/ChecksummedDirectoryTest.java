package io.grape.query.index;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.IntBuffer;
import java.util.Random;
import org.apache.lucene.store.ByteBuffersDirectory;
import org.apache.lucene.store.Directory;
import org.apache.lucene.store.IOContext;
import org.apache.lucene.store.IndexInput;
import org.apache.lucene.store.IndexOutput;
import org.junit.jupiter.api.Test;

class ChecksummedDirectoryTest {
    @Test
    void slicesAndClonesReadAcrossBlocksAtEveryAlignment() throws IOException {
        byte[] data = new byte[2_600];
        new Random(1).nextBytes(data);
        try (Directory directory = new ChecksummedDirectory(new ByteBuffersDirectory())) {
            try (IndexOutput output = directory.createOutput("f", IOContext.DEFAULT)) {
                output.writeBytes(data, data.length);
            }
            try (IndexInput file = directory.openInput("f", IOContext.DEFAULT)) {
                for (int start = 0; start <= 600; start++) {
                    compare(
                            file.slice("", start, 2_000),
                            ByteBuffer.wrap(data).slice(start, 2_000).order(ByteOrder.LITTLE_ENDIAN));
                }
            }
        }
    }

    private static void compare(IndexInput slice, ByteBuffer expected) throws IOException {
        assertThat(slice.readLong()).isEqualTo(expected.getLong());
        IndexInput clone = slice.clone();
        int[] ints = new int[300];
        clone.readInts(ints, 0, ints.length);
        assertThat(IntBuffer.wrap(ints)).isEqualTo(expected.asIntBuffer().limit(ints.length));
        byte[] rest = new byte[expected.remaining()];
        slice.readBytes(rest, 0, rest.length);
        assertThat(ByteBuffer.wrap(rest)).isEqualTo(expected);
        assertThatThrownBy(slice::readByte).isInstanceOf(EOFException.class);
        slice.seek(1_900);
        assertThat(slice.readInt()).isEqualTo(expected.getInt(1_900));
        assertThat(slice.getFilePointer()).isEqualTo(1_904);
    }
}
