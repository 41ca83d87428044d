package io.grape.engine.filter;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.engine.text.Bm25Embedder;
import io.grape.engine.text.TextAnalyzer;
import io.grape.model.Bm25;
import io.grape.model.PayloadPath;
import io.grape.model.TextAnalysis;
import io.grape.model.TextAnalysis.Tokenizer;
import io.grape.model.Vector;
import io.grape.model.filter.Filter;
import io.grape.model.schema.Bm25Tokens;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExtendedFoldingTest {
    @ParameterizedTest
    @CsvSource({
        "spanish, devolución rápida, devoluciones rápidas",
        "spanish, devolución rápida, devolucion rapida",
        "french, sécurité créée, sécurités créés",
        "french, sécurité créée, securite creee",
        "portuguese, informações rápidas, informações rápida",
        "portuguese, estudarão, estudou",
        "turkish, KİTAPLARI gözlükler, kitap gözlük",
        "turkish, çocukların, cocuklarin",
        "arabic, الکتاب, كتاب",
        ", کتاب ۱۴۰۳, كتاب 1403",
        ", خانۀ علی, خانه علي"
    })
    void eitherSpellingFindsTheOther(String language, String first, String second) {
        for (Tokenizer tokenizer : Tokenizer.values()) {
            TextAnalysis analysis = TextAnalysis.DEFAULT
                    .tokenizer(tokenizer)
                    .stemmer(language)
                    .asciiFolding(true)
                    .extendedFolding(true);
            for (Filter.TextMode mode : Filter.TextMode.values()) {
                assertThat(matches(analysis, mode, first, second))
                        .as("%s %s", tokenizer, mode)
                        .isTrue();
                assertThat(matches(analysis, mode, second, first))
                        .as("%s %s", tokenizer, mode)
                        .isTrue();
                assertThat(matches(analysis, mode, first, "zebra")).isFalse();
            }
            Bm25 options = Bm25.DEFAULT.analysis(analysis);
            assertThat(Bm25Embedder.document(new Vector.Text(first, options), Bm25Tokens.QDRANT)
                            .indices())
                    .containsAnyOf(Bm25Embedder.query(new Vector.Text(second, options), Bm25Tokens.QDRANT)
                            .indices());
        }
    }

    @Test
    void phraseStillNeedsItsOrder() {
        TextAnalysis analysis =
                TextAnalysis.language("spanish").asciiFolding(true).extendedFolding(true);

        assertThat(matches(analysis, Filter.TextMode.PHRASE, "devolución rápida", "rápida devolución"))
                .isFalse();
    }

    private static boolean matches(TextAnalysis analysis, Filter.TextMode mode, String stored, String query) {
        var condition = new Filter.MatchText(PayloadPath.parse("t"), query, mode);
        return TextConditions.tokens(condition, new TextAnalyzer(analysis), _ -> {})
                .get()
                .test(stored);
    }
}
