package io.grape.engine.index;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.EOFException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.IntBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.apache.lucene.index.CorruptIndexException;
import org.apache.lucene.store.IOContext;
import org.apache.lucene.store.IndexInput;
import org.apache.lucene.store.IndexOutput;
import org.apache.lucene.store.MMapDirectory;
import org.apache.lucene.store.RandomAccessInput;
import org.apache.lucene.util.IOUtils;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ChecksummedDirectoryTest {
    private final byte[] data = new byte[2_600];
    private Path path;
    private ChecksummedDirectory directory;
    private IndexInput file;

    @BeforeEach
    void write(@TempDir Path parent) throws IOException {
        new Random(1).nextBytes(data);
        path = parent.resolve("f");
        directory = new ChecksummedDirectory(new MMapDirectory(parent));
        try (IndexOutput output = directory.createOutput("f", IOContext.DEFAULT)) {
            output.writeBytes(data, data.length);
        }
        file = directory.openInput("f", IOContext.DEFAULT);
    }

    @AfterEach
    void close() throws IOException {
        IOUtils.close(file, directory);
    }

    @Test
    void slicesAndClonesReadAcrossBlocksAtEveryAlignment() throws IOException {
        for (int start = 0; start <= 600; start++) {
            compare(
                    file.slice("", start, 2_000),
                    ByteBuffer.wrap(data).slice(start, 2_000).order(ByteOrder.LITTLE_ENDIAN));
        }
    }

    @Test
    void variableLengthIntegersAreReadAtEveryAlignment() throws IOException {
        Random random = new Random(2);
        int[] values = random.ints(5_000)
                .map(value -> value >>> random.nextInt(Integer.SIZE))
                .toArray();
        try (IndexOutput output = directory.createOutput("vints", IOContext.DEFAULT)) {
            for (int value : values) {
                output.writeVInt(value);
            }
        }
        try (IndexInput input = directory.openInput("vints", IOContext.DEFAULT)) {
            for (int value : values) {
                assertThat(input.readVInt()).isEqualTo(value);
            }
            assertThatThrownBy(input::readVInt).isInstanceOf(EOFException.class);
        }
    }

    @Test
    void everyKindOfReadRejectsADamagedBlock() throws IOException {
        damageSecondBlock();
        RandomAccessInput random = file.randomAccessSlice(0, data.length);

        assertThat(random.readByte(511)).isEqualTo(data[511]);
        assertThat(List.<ThrowingCallable>of(
                        () -> random.readByte(512),
                        () -> random.readShort(511),
                        () -> random.readInt(509),
                        () -> random.readLong(505),
                        () -> random.readLong(1_020),
                        () -> file.clone().readBytes(new byte[513], 0, 513),
                        () -> file.clone().readInts(new int[129], 0, 129),
                        () -> file.clone().readLongs(new long[65], 0, 65)))
                .allSatisfy(read -> assertThatThrownBy(read).isInstanceOf(CorruptIndexException.class));
    }

    @Test
    void cloneDoesNotTrustWhatItsOriginalVerified() throws IOException {
        file.seek(600);
        assertThat(file.readByte()).isEqualTo(data[600]);
        damageSecondBlock();

        assertThatThrownBy(file.clone()::readByte).isInstanceOf(CorruptIndexException.class);
    }

    @Test
    void scrubVerifiesBlocksAgainUntilTheFileIsClosed() throws IOException {
        file.readBytes(new byte[data.length], 0, data.length);
        for (int pass = 2; pass <= 3; pass++) {
            assertThat(directory.scrub(2_000)).isEqualTo(4 * 516);
            assertThat(directory.scrub(2_000)).isEqualTo(2 * 516);
            assertThat(directory.scrub(2_000)).isZero();
        }
        damageSecondBlock();
        assertThatThrownBy(() -> directory.scrub(2_000)).isInstanceOf(CorruptIndexException.class);

        file.close();
        assertThat(directory.scrub(2_000)).isZero();
    }

    private void damageSecondBlock() throws IOException {
        try (var raw = new RandomAccessFile(path.toFile(), "rw")) {
            raw.seek(516 + 100);
            raw.write(~data[512 + 100]);
        }
    }

    private static void compare(IndexInput slice, ByteBuffer expected) throws IOException {
        assertThat(slice.readLong()).isEqualTo(expected.getLong());
        RandomAccessInput random = slice.randomAccessSlice(0, slice.length());
        assertThat(random.readShort(600)).isEqualTo(expected.getShort(600));
        assertThatThrownBy(() -> random.readLong(1_993)).isInstanceOf(EOFException.class);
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
