package io.grape.durability.checkpoint;

import static io.grape.platform.testing.TestScale.scaled;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.FaultException;
import io.grape.platform.Checksums;
import io.grape.vectors.model.Column;
import io.grape.vectors.model.Metric;
import io.grape.vectors.segment.StoreManifest;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Decodes mutated manifests, half of them with recomputed checksums. Each must decode or fail with a clear error,
 * without exhausting memory.
 *
 * <p>Use {@code -Dgrape.fuzz.first=N} to set the first seed.
 */
@Tag("fuzz")
class ManifestFuzzScenario {
    private static final Path PATH = Path.of("fuzzed.checkpoint");

    private static byte[] build() {

        StoreManifest store = new StoreManifest(
                77,
                300,
                12,
                5,
                new StoreManifest.Sizes(128, 1 << 19, Integer.MAX_VALUE),
                new StoreManifest.Counts(200, 10, 3, 195, 70_000, 9, 0),
                List.of(new StoreManifest.ColumnState(Column.dense(0, 3, Metric.DOT), 0, 7, 0)));
        int[][] checksums = {{1}, {2}, {3}, {4}, {5}, {6}, {7}};
        return new CheckpointManifest(
                        1,
                        77,
                        3,
                        new byte[] {1, 2, 3, 4, 5},
                        new byte[64],
                        List.of(new StoreSection(1, 0, store, checksums), new StoreSection(2, 70, store, checksums)))
                .encode();
    }

    @Test
    void mutatedManifestDecodesOrFailsWithClearError() {
        byte[] intact = build();
        assertThat(CheckpointManifest.decode(intact, PATH).encode()).isEqualTo(intact);
        int innerOffset = new String(intact, java.nio.charset.StandardCharsets.ISO_8859_1).indexOf("GRAPEMAN");
        int innerBytes = ByteBuffer.wrap(intact).order(ByteOrder.LITTLE_ENDIAN).getInt(innerOffset - 12);
        int cases = scaled(20_000);
        int firstSeed = Integer.getInteger("grape.fuzz.first", 0);
        int rejected = 0;
        for (int seed = firstSeed; seed < firstSeed + cases; seed++) {
            Random random = new Random(seed);
            byte[] mutated = mutate(intact, random);
            if (seed % 2 == 0 && mutated.length > innerOffset + innerBytes + Integer.BYTES) {
                ByteBuffer bytes = ByteBuffer.wrap(mutated).order(ByteOrder.LITTLE_ENDIAN);
                byte[] inner = Arrays.copyOfRange(mutated, innerOffset, innerOffset + innerBytes - Integer.BYTES);
                bytes.putInt(innerOffset + inner.length, Checksums.of(inner));
                int crcOffset = mutated.length - Integer.BYTES;
                bytes.putInt(crcOffset, Checksums.of(mutated, 0, crcOffset));
            }
            try {
                CheckpointManifest decoded = CheckpointManifest.decode(mutated, PATH);
                assertThat(decoded.encode()).as("seed %d", seed).hasSize(mutated.length);
            } catch (FaultException ex) {
                rejected++;
                assertThat(ex.code())
                        .as("seed %d: %s", seed, ex.getMessage())
                        .isIn(ErrorCode.DATA_CORRUPT, ErrorCode.DATA_FORMAT_UNSUPPORTED);
                assertThat(ex).hasMessageContaining(PATH.toString());
            } catch (RuntimeException | OutOfMemoryError ex) {
                throw new AssertionError("seed " + seed, ex);
            }
        }
        assertThat(rejected).isGreaterThan(cases / 2);
    }

    private static byte[] mutate(byte[] intact, Random random) {
        byte[] mutated = random.nextInt(8) == 0 ? Arrays.copyOf(intact, random.nextInt(intact.length)) : intact.clone();
        for (int mutations = 1 + random.nextInt(3); mutations > 0 && mutated.length > Long.BYTES; mutations--) {
            int position = random.nextInt(mutated.length - Integer.BYTES);
            switch (random.nextInt(3)) {
                case 0 -> mutated[position] ^= (byte) (1 << random.nextInt(Byte.SIZE));
                case 1 -> ByteBuffer.wrap(mutated).putInt(position, random.nextInt());
                default ->
                    Arrays.fill(mutated, position, Math.min(mutated.length, position + 1 + random.nextInt(16)), (byte)
                            (random.nextBoolean() ? -1 : 0));
            }
        }
        return mutated;
    }
}
