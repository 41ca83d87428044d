package io.grape.benchmarks.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class NodeLogsTest {
    private final NodeLogs logs = new NodeLogs();

    @Test
    void aNodeMayEndForWantOfRoom() {
        logs.read(1, """
                ERROR FatalHandler Fatal error, stopping node: code=STORAGE_FULL text=...
                Node exited: code=STORAGE_FULL text=...
                Node exited: code=DISK_SPACE text=...
                INFO  CheckpointRecovery Checkpoint loaded: group=1
                """.lines());

        assertThat(logs.violations()).isEmpty();
        assertThat(logs.summary()).isEqualTo("1 checkpoints loaded, 0 snapshots installed, 2 disk-full exits");
    }

    @Test
    void anyOtherEndIsAViolationAndSoIsDamageThatPeersRepaired() {
        logs.read(2, """
                ERROR FatalHandler Fatal error, stopping node: code=INTERNAL text=...
                WARN  CheckpointRecovery checkpoint given up file=...
                INFO  SnapshotReceiver Snapshot installed: index=9
                """.lines());

        assertThat(logs.violations()).hasSize(2).allMatch(line -> line.startsWith("node 2 logged: "));
    }
}
