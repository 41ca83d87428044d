package io.grape.raft.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.platform.testing.Wait;
import io.grape.raft.journal.segment.Segment;
import io.grape.raft.journal.segment.SegmentPool;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how many segments the pool retains when a checkpoint frees many at once. */
class FreeSegmentsTest {
    private static final int FREED = 12;
    private static final Duration NEVER = Duration.ofDays(1);

    private final FaultyFiles files = new FaultyFiles();

    @TempDir
    Path directory;

    private SegmentPool pool;

    @BeforeEach
    void createPool() {
        SegmentPool.Settings settings = new SegmentPool.Settings(directory, Journals.SEGMENT_BYTES, 1, 0, 0, false);
        pool = new SegmentPool(settings, files, 0, () -> 0);
    }

    @AfterEach
    void closePool() throws IOException {
        pool.close();
    }

    private List<Segment> takeSegments() {
        return Stream.generate(pool::take).limit(FREED).toList();
    }

    private void useAndFree() {
        List<Segment> segments = takeSegments();
        Wait.until("the segment pool", () -> pool.readyCount() == 1);
        segments.forEach(pool::recycle);
    }

    private String[] fileNames() {
        return directory.toFile().list();
    }

    @Test
    void freedSegmentsAreReusedWithoutCreatingFiles() {
        pool.start(Thread::new, NEVER);
        useAndFree();
        Wait.until("the segment pool", () -> pool.readyCount() == FREED + 1);
        String[] before = fileNames();

        useAndFree();

        Wait.until("the segment pool", () -> pool.readyCount() == FREED + 1);
        assertThat(fileNames()).containsExactlyInAnyOrder(before);
    }

    @Test
    void idleSegmentsAreTrimmedToOne() {
        pool.start(Thread::new, Duration.ofMillis(1));

        useAndFree();

        Wait.until("the segment pool", () -> fileNames().length == 1 && pool.readyCount() == 1);
    }

    @Test
    void releaseSkipsRetentionUntilNextRoll() {
        pool.start(Thread::new, NEVER);
        useAndFree();

        pool.releaseFreeSegments();

        Wait.until("the segment pool", () -> fileNames().length == 1 && pool.readyCount() == 1);
        useAndFree();
        Wait.until("the segment pool", () -> pool.readyCount() == FREED + 1);
    }

    @Test
    void nearlyFullVolumeRetainsAtMostFourSegments() {
        files.usableBytes = 20L * Journals.SEGMENT_BYTES;
        pool.start(Thread::new, NEVER);

        useAndFree();

        Wait.until("the segment pool", () -> fileNames().length == 4 && pool.readyCount() == 4);
    }
}
