package io.grape.benchmarks.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class NodeLogCheckerTest {
    private final NodeLogChecker checker = new NodeLogChecker();

    @Test
    void allowsExitOnFullDisk() {
        checker.scan(1, """
                ERROR FatalHandler Fatal error, stopping node: code=STORAGE_FULL text=...
                Node exited: code=STORAGE_FULL text=...
                Node exited: code=DISK_SPACE text=...
                INFO  CheckpointRecovery Checkpoint loaded: group=1
                """.lines());

        assertThat(checker.violations()).isEmpty();
        assertThat(checker.summary()).isEqualTo("1 checkpoints loaded, 0 snapshots installed, 2 disk-full exits");
    }

    @Test
    void reportsOtherExitsAndRepairedCorruption() {
        checker.scan(2, """
                ERROR FatalHandler Fatal error, stopping node: code=INTERNAL text=...
                WARN  CheckpointRecovery checkpoint given up file=...
                INFO  SnapshotReceiver Snapshot installed: index=9
                """.lines());

        assertThat(checker.violations()).hasSize(2).allMatch(line -> line.startsWith("node 2 logged: "));
    }
}
