package io.grape.simulation.world;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.platform.file.JournalFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class VirtualDiskTest {
    private static final Path DIRECTORY = Path.of("journal");
    private static final Path FILE = DIRECTORY.resolve("a.journal");
    private static final int SECTORS = 8;
    private static final int LENGTH = SECTORS * VirtualDisk.SECTOR_BYTES;

    private final VirtualDisk disk = new VirtualDisk(1 << 20, new SplittableRandom(7));

    @Test
    void powerLossKeepsSyncedDataAndRandomUnsyncedSectors() throws IOException {
        BitSet survivalPatterns = new BitSet();
        for (int i = 0; i < 50; i++) {
            VirtualDisk seededDisk = new VirtualDisk(1 << 20, new SplittableRandom(i));
            JournalFile file = createSyncedFile(seededDisk);
            file.write(filled(LENGTH, 2), 0);
            seededDisk.cutPower();
            ByteBuffer after = seededDisk.open(FILE, false).map(false, LENGTH);
            int survivors = 0;
            for (int sector = 0; sector < SECTORS; sector++) {
                byte first = after.get(sector * VirtualDisk.SECTOR_BYTES);
                byte last = after.get((sector + 1) * VirtualDisk.SECTOR_BYTES - 1);
                assertThat(first).as("sector writes are atomic").isEqualTo(last);
                assertThat(first).isIn((byte) 1, (byte) 2);
                survivors |= (first == 2 ? 1 : 0) << sector;
            }
            survivalPatterns.set(survivors);
        }
        assertThat(survivalPatterns.cardinality())
                .as("distinct survival patterns")
                .isGreaterThan(30);
    }

    @Test
    void processKillPreservesUnsyncedWrites() throws IOException {
        createSyncedFile(disk).write(filled(100, 9), 1000);
        disk.kill();
        assertThat(disk.open(FILE, false).map(false, LENGTH).get(1099)).isEqualTo((byte) 9);
    }

    @Test
    void failedSyncLeavesCleanPagesThatMayBeLost() throws IOException {
        int lost = 0;
        for (int i = 0; i < 40; i++) {
            VirtualDisk seededDisk = new VirtualDisk(1 << 20, new SplittableRandom(i));
            JournalFile file = createSyncedFile(seededDisk);
            file.write(filled(10, 5), 0);
            seededDisk.failNextSync();
            assertThatThrownBy(file::sync).isInstanceOf(IOException.class);
            file.sync();
            assertThat(file.map(false, LENGTH).get(0))
                    .as("page cache still contains the write")
                    .isEqualTo((byte) 5);
            seededDisk.cutPower();
            lost += seededDisk.open(FILE, false).map(false, LENGTH).get(0) == 5 ? 0 : 1;
        }
        assertThat(lost).isBetween(5, 35);
    }

    @Test
    void powerLossMayRevertUnsyncedCreatesAndDeletes() throws IOException {
        int lost = 0;
        int reappeared = 0;
        for (int i = 0; i < 40; i++) {
            VirtualDisk seededDisk = new VirtualDisk(1 << 20, new SplittableRandom(i));
            createSyncedFile(seededDisk);
            seededDisk.create(DIRECTORY.resolve("b.journal")).sync();
            seededDisk.delete(FILE);
            seededDisk.cutPower();
            lost += seededDisk.list(DIRECTORY, "b.journal").isEmpty() ? 1 : 0;
            reappeared += seededDisk.list(DIRECTORY, "a.journal").size();
        }
        assertThat(lost).isBetween(5, 35);
        assertThat(reappeared).isBetween(5, 35);
    }

    @Test
    void fullDiskRejectsGrowthButAllowsOverwrites() throws IOException {
        JournalFile file = createSyncedFile(disk);
        disk.setFull(true);
        assertThat(disk.usableBytes(DIRECTORY)).isZero();
        assertThatThrownBy(() -> file.write(filled(10, 1), LENGTH)).hasMessageContaining("No space left");
        file.write(filled(10, 3), 0);
        disk.setFull(false);
        file.write(filled(10, 1), LENGTH);
        assertThat(file.length()).isEqualTo(LENGTH + 10);
        assertThat(disk.usableBytes(DIRECTORY)).isEqualTo((1 << 20) - LENGTH - 10);
    }

    @Test
    void flippedBitIsVisibleOnlyAfterPowerLoss() throws IOException {
        JournalFile file = createSyncedFile(disk);
        JournalFile later = createSyncedFile(disk, DIRECTORY.resolve("b.journal"));
        later.write(filled(1, 7), 0);
        assertThat(disk.flipBit(".journal", content -> content.get(0)))
                .as("no bit is flipped while the following file is unsynced")
                .isFalse();
        later.sync();
        ByteBuffer before = file.map(false, LENGTH);
        assertThat(disk.flipBit(".journal", content -> content.get(0))).isTrue();
        assertThat(disk.isCorrupt()).isTrue();
        assertThat(before.equals(filled(LENGTH, 1))).isTrue();
        disk.cutPower();
        ByteBuffer after = disk.open(FILE, true).map(false, LENGTH);
        int changed = 0;
        for (int i = 0; i < LENGTH; i++) {
            changed += Integer.bitCount((after.get(i) ^ 1) & 0xFF);
        }
        assertThat(changed).isOne();
    }

    @Test
    void diskThatIgnoresSyncsLosesDataOnPowerLoss() throws IOException {
        disk.ignoreSyncs();
        createSyncedFile(disk);
        disk.cutPower();
        int persistedBytes = 0;
        if (!disk.list(DIRECTORY, ".journal").isEmpty()) {
            ByteBuffer after =
                    disk.open(FILE, true).map(false, (int) disk.open(FILE, true).length());
            while (after.hasRemaining()) {
                persistedBytes += after.get();
            }
        }
        assertThat(persistedBytes).isLessThan(LENGTH);
    }

    @Test
    void rejectsDuplicateNamesMissingFilesAndWritableMappings() throws IOException {
        createSyncedFile(disk);
        assertThatThrownBy(() -> disk.create(FILE)).hasMessageContaining("exists");
        assertThatThrownBy(() -> disk.open(DIRECTORY.resolve("c"), true)).hasMessageContaining("does not exist");
        assertThatThrownBy(() -> disk.open(FILE, false).map(true, 10))
                .isInstanceOf(UnsupportedOperationException.class);
    }

    private static JournalFile createSyncedFile(VirtualDisk target) throws IOException {
        return createSyncedFile(target, FILE);
    }

    private static JournalFile createSyncedFile(VirtualDisk target, Path path) throws IOException {
        target.createDirectories(DIRECTORY);
        JournalFile file = target.create(path);
        file.write(filled(LENGTH, 1), 0);
        file.sync();
        target.syncDirectory(DIRECTORY);
        return file;
    }

    private static ByteBuffer filled(int length, int value) {
        ByteBuffer bytes = ByteBuffer.allocate(length);
        for (int i = 0; i < length; i++) {
            bytes.put(i, (byte) value);
        }
        return bytes;
    }
}
