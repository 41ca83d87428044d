package io.grape.ingest.format;

import static io.grape.platform.testing.TestScale.scaled;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Fuzzes the file readers. Every input must either produce rows or be rejected with an error that names the file; any
 * other exception or a hang is a bug.
 */
@Tag("fuzz")
class ReaderFuzzTest {
    private static final Set<ErrorCode> ALLOWED_ERRORS =
            Set.of(ErrorCode.DATA_CORRUPT, ErrorCode.DATA_FORMAT_UNSUPPORTED, ErrorCode.INVALID_CONFIGURATION);

    @Test
    @Tag("extended")
    void randomBytesAreParsedOrRejected() throws IOException {
        for (long seed = 1; seed <= scaled(300); seed++) {
            randomBytesAreParsedOrRejected(seed);
        }
    }

    private static void randomBytesAreParsedOrRejected(long seed) throws IOException {
        Random random = new Random(seed);
        byte[] bytes = new byte[random.nextInt(400)];
        random.nextBytes(bytes);
        for (InputFormat format : InputFormat.values()) {
            read(bytes, format, seed);
        }
    }

    @Test
    void corruptFilesAreParsedOrRejected() throws IOException {
        for (long seed = 1; seed <= scaled(400); seed++) {
            corruptFilesAreParsedOrRejected(seed);
        }
    }

    private static void corruptFilesAreParsedOrRejected(long seed) throws IOException {
        Random random = new Random(seed);
        InputFormat format = InputFormat.values()[random.nextInt(InputFormat.values().length)];
        byte[] bytes = validFile(format);
        int corruptions = 1 + random.nextInt(4);
        for (int i = 0; i < corruptions; i++) {
            bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
        }
        if (random.nextBoolean()) {
            bytes = java.util.Arrays.copyOf(bytes, random.nextInt(bytes.length + 20));
        }
        read(bytes, format, seed);
    }

    private static byte[] validFile(InputFormat format) throws IOException {
        return switch (format) {
            case FVECS -> InputFiles.fvecs(new float[][] {{1, 2, 3}, {4, 5, 6}});
            case BVECS -> InputFiles.bvecs(1, 2, 3, 4, 5);
            case IVECS -> InputFiles.ivecs(1, 2, 3, 4, 5);
            case NPY -> InputFiles.npy(1, "<f4", "2, 2", new byte[16]);
            case CSV -> "id,x,y\n1,\"2\",3\n4,5,6\n".getBytes(StandardCharsets.UTF_8);
            case TSV -> "1\t2\n3\t4\n".getBytes(StandardCharsets.UTF_8);
            case JSONL ->
                "{\"id\":1,\"vector\":[1,2.5],\"payload\":{\"a\":[]}}\n[1,2]\n".getBytes(StandardCharsets.UTF_8);
            case FBIN -> Files.readAllBytes(Path.of("src/test/resources/import/base.fbin"));
            case U8BIN, I8BIN -> new byte[] {2, 0, 0, 0, 2, 0, 0, 0, 1, 2, 3, 4};
            case NPZ -> Files.readAllBytes(Path.of("src/test/resources/import/embeddings.npz"));
            case JSON -> "{\"data\":[{\"id\":1,\"vector\":[1,2.5]}]}".getBytes(StandardCharsets.UTF_8);
            case WORD2VEC -> "2 2\na \0\0\0?\0\0\0@\nb \0\0\0@\0\0@@\n".getBytes(StandardCharsets.UTF_8);
            case GLOVE -> "2 2\na 0.5 1\nb 2 3\n".getBytes(StandardCharsets.UTF_8);
            case GVEC -> InputFiles.gvec();
            case FAISS -> Files.readAllBytes(Path.of("src/test/resources/writers/id-map.faiss"));
            case HDF5 -> InputFiles.hdf5();
            case PARQUET -> InputFiles.parquet("lists-snappy.parquet");
        };
    }

    private static void read(byte[] bytes, InputFormat format, long seed) throws IOException {
        Path file = Files.createTempFile("grape-fuzz", ".bin");
        try {
            Files.write(file, bytes);
            Rows.read(file, Rows.options(format, null, null, null, null, 0));
        } catch (GrapeException rejection) {
            assertThat(ALLOWED_ERRORS).as("%s, seed %d", format, seed).contains(rejection.code());
            assertThat(rejection).as("%s, seed %d", format, seed).hasMessageContaining(file.toString());
        } finally {
            Files.delete(file);
        }
    }
}
