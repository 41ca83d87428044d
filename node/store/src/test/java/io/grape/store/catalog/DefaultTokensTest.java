package io.grape.store.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.model.schema.Bm25Tokens;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.VectorSpec;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DefaultTokensTest {
    @ParameterizedTest
    @CsvSource({
        "4, films, , false",
        "4, films, LEGACY, false",
        "5, films, , true",
        "5, films, LEGACY, false",
        "5, _restoring-0123456789abcdef, , false",
        "5, _restoring-@films, , false",
        "5, _restoring-@films, QDRANT, true"
    })
    void onlyNewVectorsOfAnUpgradedClusterGetQdrantsTokens(
            int featureVersion, String name, Bm25Tokens chosen, boolean isLikeQdrant) {
        VectorSpec requested = chosen == null ? VectorSpec.bm25() : chosen.asDefaultFor(VectorSpec.bm25());
        var editor = new CatalogEditor(Catalog.empty(), 1, 10, featureVersion);
        editor.create(name, CollectionSchema.empty().withVector("words", requested), true);

        assertThat(editor.finish().changed().getFirst().schema().column("words").spec())
                .isEqualTo(isLikeQdrant ? Bm25Tokens.QDRANT.asDefaultFor(VectorSpec.bm25()) : VectorSpec.bm25());
    }
}
