package io.grape.raft.journal;

import static io.grape.platform.file.JournalFile.PAGE_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.agrona.BitUtil;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the first write to a page covers all of it, so that the kernel need not read the page from disk. */
class PagePaddingTest {
    private static final int BATCHES = 100;

    @Test
    void onlyFirstBatchInPageIsZeroPadded(@TempDir Path directory) throws IOException {
        FaultyFiles files = new FaultyFiles();
        JournalConfig config =
                Journals.smallConfig(directory, JournalBackEnd.WRITE).withSizes(1 << 18, 1 << 14, 1 << 13);
        try (Journal journal = Journal.open(config, files)) {
            Path segment = Journals.segments(directory).getFirst();
            int covered = PAGE_BYTES;
            for (int index = 1; index <= BATCHES; index++) {
                Journals.append(journal.group(1), 1, lengthOf(index));
                int end = (int) journal.flush();
                int pageEnd = BitUtil.align(end, PAGE_BYTES);

                assertThat(files.lastWriteEnd).as("batch %d", index).isEqualTo(pageEnd > covered ? pageEnd : end);
                assertThat(Arrays.copyOfRange(Files.readAllBytes(segment), end, pageEnd))
                        .as("padding contains no bytes of an earlier batch")
                        .isEqualTo(new byte[pageEnd - end]);
                covered = pageEnd;
            }
        }
        try (Journal journal = Journal.open(config, files)) {
            for (int index = 1; index <= BATCHES; index++) {
                Journals.assertEntry(journal.group(1), index, 1, lengthOf(index));
            }
        }
    }

    private static int lengthOf(int index) {
        return index % 10 == 0 ? 2 * PAGE_BYTES : index * 37 % 1_500;
    }
}
