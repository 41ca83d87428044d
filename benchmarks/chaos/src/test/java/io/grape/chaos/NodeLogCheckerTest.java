package io.grape.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class NodeLogCheckerTest {
    private static final Set<String> JVM_MESSAGES = Set.of("Exception in thread", "A fatal error has been detected");
    private static final List<String> NODE_SOURCES = List.of(
            "../../raft/src/main/java",
            "../../node/store/src/main/java",
            "../../node/durability/src/main/java",
            "../../node/reads/src/main/java",
            "../../node/cluster/src/main/java",
            "../../node/server/src/main/java",
            "../../node/runtime/src/main/java",
            "../testbed/src/main/java");

    private final NodeLogChecker checker = new NodeLogChecker();

    /** Rewording a log message would otherwise disable its check silently. */
    @Test
    void everyMatchedMessageOccursInNodeSources() throws IOException {
        Set<String> missing = new HashSet<>(NodeLogChecker.FORBIDDEN_MESSAGES);
        missing.removeAll(JVM_MESSAGES);
        missing.add(NodeLogChecker.CHECKPOINT_LOADED);
        missing.add(NodeLogChecker.SNAPSHOT_INSTALLED);
        for (String directory : NODE_SOURCES) {
            try (Stream<Path> files = Files.walk(Path.of(directory))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    Files.readAllLines(file).stream()
                            .filter(line -> line.contains("\""))
                            .forEach(line -> missing.removeIf(line::contains));
                }
            }
        }

        assertThat(missing).as("messages that no node logs").isEmpty();
    }

    @Test
    void reportsAnExceptionWithItsStackTrace() {
        String trace = """
                Exception in thread "main" java.lang.IllegalStateException: cannot start
                \tat io.grape.node.GrapeNode.start(GrapeNode.java:1)
                Caused by: java.lang.IndexOutOfBoundsException
                \t... 1 more""";

        checker.scan(3, (trace + "\nWARN  Unrelated\n\tat another.Trace").lines());

        assertThat(checker.violations()).containsExactly("node 3 logged: " + trace);
    }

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
                WARN  CheckpointRecovery Checkpoint discarded: file=...
                INFO  SnapshotReceiver Snapshot installed: index=9
                """.lines());

        assertThat(checker.violations()).hasSize(2).allMatch(line -> line.startsWith("node 2 logged: "));
    }
}
