package io.grape.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

class FatalHandlerTest {
    private static final long PLENTY = 1L << 40;

    private final InternalError mapping = new InternalError("a fault occurred in an unsafe memory access operation");

    @Test
    void aFullDiskIsNamedHoweverItWasMet() {
        for (Throwable failure : List.of(
                new VectorsException(Reason.DISK_FULL, "no segment"),
                new VectorsException(Reason.IO_FAILED, "no file", new IOException("No space left on device")),
                mapping)) {
            assertThat(lastWord(failure, 0))
                    .hasMessageContainingAll("/data", "free disk space", failure.getMessage())
                    .isInstanceOfSatisfying(
                            GrapeException.class,
                            known -> assertThat(known.code()).isEqualTo(ErrorCode.STORAGE_FULL));
        }
    }

    @Test
    void whatTheSystemSaidOfAFailedWriteIsNotHidden() {
        Throwable failure = new VectorsException(Reason.DISK_FULL, "disk full?", new IOException("Input/output error"));

        assertThat(lastWord(failure, PLENTY)).hasMessageContaining("Input/output error");
    }

    @Test
    void noDefectIsBlamedOnTheDisk() {
        Throwable defect = new IllegalStateException();

        assertThat(lastWord(defect, 0)).isSameAs(defect);
        assertThat(lastWord(mapping, PLENTY)).isSameAs(mapping);
    }

    private static Throwable lastWord(Throwable failure, long freeBytes) {
        return new FatalHandler(new CountDownLatch(1), new NoRoom(Path.of("/data"), () -> freeBytes)).stop(failure);
    }
}
