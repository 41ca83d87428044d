package io.grape.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.vectors.model.Reason;
import io.grape.vectors.model.VectorsException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

class FatalHandlerTest {
    private static final long AMPLE_FREE_BYTES = 1L << 40;

    private final InternalError mmapFault = new InternalError("a fault occurred in an unsafe memory access operation");

    @Test
    void classifiesEveryKindOfDiskFullFailure() {
        for (Throwable failure : List.of(
                new VectorsException(Reason.DISK_FULL, "no segment"),
                new VectorsException(Reason.IO_FAILED, "no file", new IOException("No space left on device")),
                mmapFault)) {
            assertThat(reportedFailure(failure, 0))
                    .hasMessageContainingAll("/data", "free disk space", failure.getMessage())
                    .isInstanceOfSatisfying(
                            GrapeException.class, ex -> assertThat(ex.code()).isEqualTo(ErrorCode.STORAGE_FULL));
        }
    }

    @Test
    void includesUnderlyingIoError() {
        Throwable failure = new VectorsException(Reason.DISK_FULL, "disk full?", new IOException("Input/output error"));

        assertThat(reportedFailure(failure, AMPLE_FREE_BYTES)).hasMessageContaining("Input/output error");
    }

    @Test
    void doesNotClassifyOtherFailuresAsDiskFull() {
        Throwable bug = new IllegalStateException();

        assertThat(reportedFailure(bug, 0)).isSameAs(bug);
    }

    @Test
    void faultOnAMappedFileIsAnIoFailureWithARemedy() {
        assertThat(reportedFailure(mmapFault, AMPLE_FREE_BYTES))
                .hasMessageContainingAll("/data", "grape recover")
                .isInstanceOfSatisfying(
                        GrapeException.class, ex -> assertThat(ex.code()).isEqualTo(ErrorCode.IO_FAILURE));
    }

    /** Any thread may be the first to miss a file. */
    @Test
    void missingFileOfTheDataDirectoryIsExplainedWhoeverMissesIt() {
        Throwable lost =
                new VectorsException(Reason.IO_FAILED, "cannot sync", new NoSuchFileException("/data/collections/0"));
        Throwable elsewhere =
                new VectorsException(Reason.IO_FAILED, "cannot read", new NoSuchFileException("/database"));

        assertThat(reportedFailure(lost, AMPLE_FREE_BYTES))
                .hasMessageContainingAll("/data/collections/0", "deleted, moved or replaced", "put the directory back")
                .hasCause(lost);
        assertThat(reportedFailure(elsewhere, AMPLE_FREE_BYTES)).isSameAs(elsewhere);
    }

    private static Throwable reportedFailure(Throwable failure, long freeBytes) {
        return new FatalHandler(new CountDownLatch(1), new DiskFullClassifier(Path.of("/data"), () -> freeBytes))
                .stop(failure);
    }
}
