package io.grape.store.admission;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.model.json.Trees;
import java.nio.file.Path;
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
            assertThat(leader.submit(delete("{'points':[1],'version':7}"))).startsWith("refused MALFORMED_REQUEST");

            String repeated = new String(delete("{'filter':{'must':{'has_id':[9]},'copy':[]}}"), ISO_8859_1)
                    .replace("copy", "must");
            assertThat(leader.submit(repeated.getBytes(ISO_8859_1))).contains("refused MALFORMED_REQUEST", "Duplicate");

            assertThat(leader.submit(delete("{'filter':{'should':[]}}"))).isEqualTo("1");
        }
    }

    private static byte[] delete(String body) {
        return Trees.toCbor(Trees.fromJson(("[{'delete':" + body + "}]").replace('\'', '"')));
    }
}
