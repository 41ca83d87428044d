package io.grape.store.admission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.codecs.FeatureVersion;
import io.grape.model.Bm25;
import io.grape.model.PayloadPath;
import io.grape.model.Point;
import io.grape.model.TextAnalysis;
import io.grape.model.Vector;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.IndexType;
import io.grape.model.schema.PayloadIndex;
import io.grape.model.schema.SchemaChange;
import io.grape.model.update.Update;
import io.grape.store.request.AnalysisVersions;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AnalysisUpgradeTest {
    private static final PayloadPath PATH = PayloadPath.parse("t");
    private static final PayloadIndex TEXT = PayloadIndex.of(IndexType.TEXT);
    private static final TextAnalysis MULTILINGUAL =
            TextAnalysis.DEFAULT.tokenizer(TextAnalysis.Tokenizer.MULTILINGUAL);

    @Test
    void indexKeepsTheAnalysisOfTheFeatureVersionThatCreatedIt(@TempDir Path directory) {
        CollectionSchema schema = CollectionSchema.empty().withIndex("t", TEXT);
        try (LeaderFixture leader = new LeaderFixture(directory)) {
            leader.activate(FeatureVersion.MAINTENANCE);
            String id = leader.create("old", schema);
            leader.activate(FeatureVersion.RELEASE_0_3);
            leader.create("new", schema);

            assertThat(leader.create("old", schema)).isEqualTo(id);
            assertThat(leader.schema("new").indexes()).containsEntry(PATH, TEXT);
            CollectionSchema old = leader.schema("old");
            assertThat(old.indexes().get(PATH).analysis().version()).isEqualTo(TextAnalysis.ORIGINAL_VERSION);
            assertThat(new SchemaChange.CreateIndex(PATH, TEXT).applyTo(old)).isEqualTo(old);
            PayloadIndex folding = PayloadIndex.text(TextAnalysis.DEFAULT.asciiFolding(true));
            assertThat(new SchemaChange.CreateIndex(PATH, folding).applyTo(old).indexes())
                    .containsEntry(PATH, folding);
        }
    }

    @Test
    void multilingualTokenizerWaitsForItsFeatureVersion(@TempDir Path directory) {
        CollectionSchema schema = CollectionSchema.empty().withIndex("t", PayloadIndex.text(MULTILINGUAL));
        Update upsert =
                Update.upsert(Point.of(1).vector("s", new Vector.Text("図書館", Bm25.DEFAULT.analysis(MULTILINGUAL))));
        try (LeaderFixture leader = new LeaderFixture(directory)) {
            assertThat(leader.submit(upsert)).startsWith("refused BACK_PRESSURE");
            leader.activate(FeatureVersion.MAINTENANCE);
            assertThat(leader.submit(upsert)).startsWith("refused UNSUPPORTED_VERSION");
            assertThat(leader.create("m", schema)).isEqualTo("BAD_REQUEST");
            leader.activate(FeatureVersion.RELEASE_0_3);
            assertThat(leader.submit(upsert)).isEqualTo("1");
            assertThat(leader.create("m", schema)).isEqualTo("2");
        }
    }

    @Test
    void onlyANewClusterDelaysOtherTextIndexes() {
        assertThatThrownBy(() -> AnalysisVersions.checkIndex(TEXT, FeatureVersion.INITIAL))
                .hasMessageContaining("retry");
        AnalysisVersions.checkIndex(TEXT, FeatureVersion.MAINTENANCE);
        AnalysisVersions.checkIndex(PayloadIndex.of(IndexType.KEYWORD), FeatureVersion.INITIAL);
    }
}
