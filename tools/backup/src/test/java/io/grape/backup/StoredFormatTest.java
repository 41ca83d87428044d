package io.grape.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.client.bulk.EncodedRow;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Reads the backups that release 0.2.0 wrote. The tests that need a cluster are in node/cli. */
class StoredFormatTest {
    private final BackupRepository repository = BackupRepository.open(Path.of("src/test/resources/backup-v1"));

    @Test
    void checksumsWrittenByNodesAreReproduced() {
        assertThat(repository.verify(null))
                .extracting(BackupStatus::state)
                .containsExactly(BackupStatus.State.VERIFIED, BackupStatus.State.VERIFIED);
        assertThat(repository.list().getLast().info().collections()).isEqualTo(Map.of("films", 11L, "empty", 0L));
    }

    @Test
    void everyFlippedBitOfARowIsDetected() {
        Manifest.Range range = repository.latest().ranges().findFirst().orElseThrow();
        byte[] row = EncodedRow.join(repository.read(range).subList(0, 1));
        for (int bit = 0; bit < row.length * Byte.SIZE; bit++) {
            byte[] damaged = row.clone();
            damaged[bit / Byte.SIZE] ^= (byte) (1 << bit % Byte.SIZE);
            assertThatThrownBy(() -> Rows.verify(EncodedRow.split(ByteBuffer.wrap(damaged))), "bit %d", bit)
                    .isInstanceOfSatisfying(
                            GrapeException.class,
                            failure -> assertThat(failure.code()).isEqualTo(ErrorCode.DATA_CORRUPT));
        }
    }
}
