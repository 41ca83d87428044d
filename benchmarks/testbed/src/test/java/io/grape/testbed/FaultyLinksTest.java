package io.grape.testbed;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.sbe.AppendEntriesEncoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import java.io.IOException;
import java.nio.file.Path;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
class FaultyLinksTest {
    private static final long TERM = 4;

    @Test
    void droppingCurrentTermEntriesAllowsProbesAndOlderEntries(@TempDir Path directory) throws IOException {
        try (NodeFaults faults = NodeFaults.open(directory)) {
            FaultyLinks links = new FaultyLinks(faults, 1);
            faults.dropCurrentTermEntries();

            assertThat(copies(links)).isOne();
            assertThat(copies(links, 2, 2)).isOne();
            assertThat(copies(links, 2, TERM)).isZero();

            faults.heal();
            assertThat(copies(links, 2, TERM)).isOne();
        }
    }

    private static int copies(FaultyLinks links, long... terms) {
        ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        AppendEntriesEncoder append = new AppendEntriesEncoder()
                .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .term(TERM);
        AppendEntriesEncoder.EntriesEncoder entries = append.entriesCount(terms.length);
        for (long term : terms) {
            entries.next().term(term);
        }
        return links.copies(1, buffer, 0, append.limit());
    }
}
