package io.grape.testbed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.platform.file.JournalFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
class FaultyFilesTest {
    private static final int SECTORS = 64;
    private static final int LENGTH = SECTORS * 512;

    @TempDir
    private Path directory;

    private final RandomGenerator random =
            RandomGeneratorFactory.of("L64X128MixRandom").create(7);
    private NodeFaults controllerFaults;
    private NodeFaults nodeFaults;
    private FaultyFiles files;
    private Path unsyncedDirectory;
    private Path file;

    @BeforeEach
    void setUp() throws IOException {
        controllerFaults = NodeFaults.open(directory);
        nodeFaults = NodeFaults.open(directory);
        unsyncedDirectory = directory.resolve("unforced");
        files = new FaultyFiles(nodeFaults, unsyncedDirectory);
        file = directory.resolve("0.journal");
    }

    private static ByteBuffer ones(int length) {
        byte[] bytes = new byte[length];
        Arrays.fill(bytes, (byte) 1);
        return ByteBuffer.wrap(bytes);
    }

    @Test
    void powerCutLosesOnlyUnsyncedSectors() throws IOException {
        try (JournalFile journal = files.create(file)) {
            journal.write(ones(LENGTH), 0);
            journal.sync();
            journal.write(ones(LENGTH), LENGTH);
        }

        int lostSectors = UnsyncedWrites.cutPower(unsyncedDirectory, true, random);

        assertThat(lostSectors).isBetween(1, SECTORS - 1);
        byte[] contents = Files.readAllBytes(file);
        assertThat(Arrays.copyOf(contents, LENGTH)).containsOnly(1);
        assertThat(Arrays.copyOfRange(contents, LENGTH, 2 * LENGTH)).contains(0, 1);
        assertThat(UnsyncedWrites.cutPower(unsyncedDirectory, true, random)).isZero();
    }

    /** A zeroed header would be corruption, which a real power cut does not cause. */
    @Test
    void unsyncedHeaderRevertsToPreviousHeader() throws IOException {
        try (JournalFile journal = files.create(file)) {
            journal.write(ones(LENGTH), 0);
            journal.sync();
            journal.write(ByteBuffer.wrap(new byte[] {2, 2, 2}), 0);
        }

        assertThat(UnsyncedWrites.cutPower(unsyncedDirectory, false, random)).isOne();

        assertThat(Files.readAllBytes(file)).containsOnly(1);
    }

    @Test
    void tracksWritesToReopenedFile() throws IOException {
        files.create(file).close();
        try (JournalFile journal = files.open(file, false)) {
            journal.write(ones(LENGTH), 0);
        }

        assertThat(UnsyncedWrites.cutPower(unsyncedDirectory, true, random)).isPositive();
    }

    @Test
    void nodeObservesInjectedDiskFull() throws IOException {
        controllerFaults.diskFull(true);

        assertThat(files.usableBytes(directory)).isZero();
        assertThatThrownBy(() -> files.create(file)).hasMessageContaining("No space");

        controllerFaults.heal();
        assertThat(files.usableBytes(directory)).isPositive();
    }

    @Test
    void nodeObservesInjectedLinkFaultsAndSyncDelay() {
        FaultyLinks links = new FaultyLinks(nodeFaults, 1);
        controllerFaults.setBlocked(2, true);
        assertThat(links.copies(2)).isZero();
        assertThat(links.copies(3)).isOne();

        controllerFaults.setMessageFaults(0, 1000, 1000, 500);
        controllerFaults.setBlocked(2, false);
        assertThat(links.copies(2)).isEqualTo(2);
        assertThat(links.delayNs(2)).isBetween(1L, 500_000L);
        controllerFaults.syncDelayUs(250);
        assertThat(nodeFaults.syncDelayUs()).isEqualTo(250);
    }
}
