package io.grape.raft.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.common.FaultException;
import io.grape.platform.file.PlatformFiles;
import io.grape.raft.core.identity.IncarnationTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JournalSetTest {
    private static final int GROUPS = 6;

    @TempDir
    private Path root;

    private long minFreeBytes;

    private JournalSet open(int dataPipelines) {
        return JournalSet.open(
                root,
                new PipelineLayout(dataPipelines),
                (directory, _, id) -> JournalConfig.defaults(directory, 1, id)
                        .withSizes(16 << 10, 4 << 10, 1 << 10)
                        .withMinFreeAndSalt(minFreeBytes, 7),
                config -> Journals.openForRepair(config, new PlatformFiles()));
    }

    /** Writes logs that span several segments, with compacted prefixes, uncommitted suffixes and unfinished repairs. */
    private List<String> populate() {
        try (JournalSet set = open(0)) {
            Journal journal = set.all().getFirst();
            Random random = new Random(1);
            for (int groupId = 0; groupId < GROUPS; groupId++) {
                GroupLog log = journal.group(groupId);
                if (groupId >= 4) {
                    log.beginRepair(90);
                }
                log.recordIncarnation(2, 77, groupId + 1, IncarnationTable.EXCLUDED);
                log.hardState(9, groupId, 0);
                for (int index = 1; index <= 40 && groupId != 5; index++) {
                    byte[] payload = new byte[random.nextInt(1 << 10)];
                    random.nextBytes(payload);
                    log.append(
                            index, 1 + index / 10, (short) (index % 2), new UnsafeBuffer(payload), 0, payload.length);
                    log.hardState(9, groupId, Math.min(index, 35));
                    journal.flush();
                    journal.sync();
                }
                long compacted = Math.min(5L * groupId, log.lastIndex());
                log.compactTo(compacted, log.termAt(compacted));
                journal.flush();
            }
            set.sync();
            return contents(set);
        }
    }

    private static List<String> contents(JournalSet set) {
        List<String> lines = new ArrayList<>();
        for (int groupId = 0; groupId < GROUPS; groupId++) {
            GroupLog log = set.all().get(set.layout().pipelineOf(groupId)).group(groupId);
            IncarnationTable nodes = log.incarnations();
            lines.add(List.of(
                            log.hardState(),
                            log.isUnderRepair(),
                            log.repairThrough(),
                            log.termAt(log.firstIndex() - 1),
                            nodes.nodeId(0),
                            nodes.storageId(0),
                            nodes.incarnation(0),
                            nodes.state(0))
                    .toString());
            for (long index = log.firstIndex(); index <= log.lastIndex(); index++) {
                byte[] payload = new byte[log.payloadLengthAt(index)];
                log.copyPayload(index, new UnsafeBuffer(payload), 0);
                lines.add(List.of(index, log.termAt(index), log.entryTypeAt(index), Arrays.hashCode(payload))
                        .toString());
            }
        }
        return lines;
    }

    private void assertOpens(int wanted, int actual, List<String> expected) {
        try (JournalSet set = open(wanted)) {
            assertThat(set.layout().dataPipelines()).isEqualTo(actual);
            assertThat(contents(set)).isEqualTo(expected);
        }
    }

    @Test
    void splitKeepsAllRaftStateAndIsNeverReversed() {
        List<String> expected = populate();
        assertOpens(2, 2, expected);
        assertOpens(0, 2, expected);
        assertOpens(3, 3, expected);
        assertThat(root.toFile().list()).containsExactly("pipelines-3");
    }

    @Test
    void leftoversFromBeforeAndAfterTheCommitOfASplitAreDeleted() throws IOException {
        List<String> expected = populate();
        Path first = root.resolve("00000000.journal");
        Files.copy(
                first, Files.createDirectories(root.resolve("pipelines.tmp/0")).resolve(first.getFileName()));
        byte[] oldSegment = Files.readAllBytes(first);
        assertOpens(2, 2, expected);

        Files.write(first, oldSegment);
        Files.createDirectories(root.resolve("pipelines-1/0"));
        assertOpens(0, 2, expected);
        assertThat(root.toFile().list()).containsExactly("pipelines-2");
    }

    @Test
    void fullDiskPostponesTheSplit() {
        List<String> expected = populate();
        minFreeBytes = Long.MAX_VALUE / 2;
        assertOpens(2, 0, expected);
        assertThat(root.resolve("pipelines.tmp")).doesNotExist();
    }

    @Test
    void corruptionPostponesTheSplit() throws IOException {
        populate();
        Path first = root.resolve("00000000.journal");
        byte[] bytes = Files.readAllBytes(first);
        bytes[bytes.length / 2] ^= 1;
        Files.write(first, bytes);
        try (JournalSet set = open(2)) {
            assertThat(set.all())
                    .singleElement()
                    .matches(journal -> !journal.corruptions().isEmpty());
        }
    }

    @Test
    void missingJournalIsNotRecreated() throws IOException {
        open(2).close();
        Files.move(root.resolve("pipelines-2/1"), root.resolve("elsewhere"));
        assertThatThrownBy(() -> open(2))
                .isInstanceOf(FaultException.class)
                .hasMessageContaining("pipelines-2/1 is missing");
    }
}
