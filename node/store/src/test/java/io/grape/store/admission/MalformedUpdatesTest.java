package io.grape.store.admission;

import static io.grape.platform.testing.TestScale.scaled;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.model.filter.Filter;
import io.grape.model.json.Trees;
import io.grape.model.json.UpdateRequests;
import io.grape.model.log.LogDecoder;
import io.grape.model.log.UpdateBatches;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.update.Selector;
import io.grape.model.update.Update;
import io.grape.platform.testing.GoldenFiles;
import io.grape.store.apply.GoldenLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sends operations as a native client without checks of its own could encode them. */
class MalformedUpdatesTest {
    @Test
    void leaderRefusesWhatWouldWidenADelete(@TempDir Path directory) {
        try (LeaderFixture leader = new LeaderFixture(directory)) {
            leader.store(1, "{\"title\":\"kettle\",\"stemmed\":\"bezahlt\"}");

            assertThat(leader.submit(delete("{'filter':{'must':{'key':'title','match':{'text':''}}}}")))
                    .startsWith("refused VALIDATION_FAILED");
            assertThat(leader.submit(delete("{'filter':{'must':{'key':'stemmed','match':{'text':'nicht bezahlt'}}}}")))
                    .startsWith("refused FILTER_TOO_WIDE");
            byte[] valid = delete("{'points':[1]}");
            assertThat(leader.submit(Arrays.copyOf(valid, valid.length + 1))).startsWith("refused MALFORMED_REQUEST");
            assertThat(leader.submit(Update.delete(Selector.where(Filter.anyOf()))))
                    .isEqualTo("0");

            assertThat(leader.submit(delete("{'filter':{'should':[]}}"))).isEqualTo("1");
        }
    }

    /** Apply trusts the leader, so nothing that the leader accepts may make it throw. */
    @Test
    @Tag("fuzz")
    @Tag("extended")
    void mutatedGoldenEntriesAreRefusedOrApplied(@TempDir Path directory) throws IOException {
        long seed = Long.getLong("grape.test.seed", 1);
        Random random = new Random(seed);
        List<byte[]> bodies = GoldenLog.updateBodies("log-writes.tsv").stream()
                .filter(body -> body.length > 0 && body.length < 4_000)
                .toList();
        String create = GoldenFiles.lines("log-writes.tsv").get(1);
        CollectionSchema schema =
                LogDecoder.schema(LogDecoder.catalogBody(create.substring(create.indexOf('{'), create.indexOf('\t'))));
        int applied = 0;
        try (LeaderFixture leader = new LeaderFixture(directory, schema)) {
            for (int i = 0; i < scaled(4_000); i++) {
                byte[] body = bodies.get(i % bodies.size()).clone();
                // The first entries restore the points.
                if (i % bodies.size() > 1) {
                    body[random.nextInt(body.length)] = (byte) random.nextInt(random.nextBoolean() ? 14 : 256);
                }
                String outcome = leader.submit(body);
                assertThat(outcome).as("seed %d, input %d", seed, i).doesNotContain("INTERNAL");
                applied += outcome.startsWith("refused") ? 0 : 1;
            }
        }
        assertThat(applied).isGreaterThan(400);
    }

    private static byte[] delete(String body) {
        return UpdateBatches.encode(List.of(UpdateRequests.decode("delete", Trees.fromJson(body.replace('\'', '"')))));
    }
}
