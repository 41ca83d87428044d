package io.grape.benchmarks.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class NodeLogsTest {
    private final NodeLogs logs = new NodeLogs();

    @Test
    void aNodeMayEndForWantOfRoom() {
        logs.read(1, """
                ERROR FatalHandler node stops code=STORAGE_FULL text=...
                node ends code=STORAGE_FULL text=...
                node ends code=DISK_SPACE text=...
                INFO  CheckpointRecovery checkpoint loaded group=1
                """.lines());

        assertThat(logs.violations()).isEmpty();
        assertThat(logs.summary()).isEqualTo("1 checkpoints loaded, 0 snapshots installed, 2 stops for want of room");
    }

    @Test
    void anyOtherEndIsAViolationAndSoIsDamageThatPeersRepaired() {
        logs.read(2, """
                ERROR FatalHandler node stops code=INTERNAL text=...
                WARN  CheckpointRecovery checkpoint given up file=...
                INFO  SnapshotReceiver snapshot installed index=9
                """.lines());

        assertThat(logs.violations()).hasSize(2).allMatch(line -> line.startsWith("node 2 said: "));
    }
}
