package io.grape.model.log;

import io.grape.model.Bm25;
import io.grape.model.TextAnalysis;
import io.grape.model.json.Input;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Reads the text analysis options in log entries. */
final class TextFormat {
    private TextFormat() {}

    static Bm25 bm25(Input in) {
        Bm25 defaults = Bm25.DEFAULT;
        TextAnalysis base = in.get("language")
                .or(
                        defaults.analysis(),
                        name -> name.is("none") ? TextAnalysis.DEFAULT : TextAnalysis.language(language(name)));
        return new Bm25(
                in.get("k").or(defaults.k(), Input::float64),
                in.get("b").or(defaults.b(), Input::float64),
                in.get("avg_len").or(defaults.averageLength(), Input::float64),
                analysis(in, base));
    }

    static TextAnalysis analysis(Input in, TextAnalysis base) {
        Input stopwords = in.get("stopwords");
        return new TextAnalysis(
                in.get("tokenizer").or(base.tokenizer(), name -> name.constant(TextAnalysis.Tokenizer.class)),
                in.get("lowercase").or(base.lowercase(), Input::bool),
                in.get("ascii_folding").or(base.asciiFolding(), Input::bool),
                in.get("min_token_len").or(base.minTokenLength(), Input::count),
                in.get("max_token_len").or(base.maxTokenLength(), Input::count),
                stopwords.or(
                        base.stopwordLanguages(),
                        set -> (set.node().isString() ? set : set.get("languages")).oneOrMany(TextFormat::language)),
                stopwords.has("custom") ? stopwords.get("custom").list(Input::string) : base.stopwords(),
                in.has("stemmer") ? stemmer(in.get("stemmer")) : base.stemmer());
    }

    private static @Nullable String stemmer(Input in) {
        Input type = in.get("type");
        type.require(type.is("snowball") || type.is("none"), "snowball or none");
        return type.is("none") ? null : language(in.get("language"));
    }

    /** Accepts an English name or a two-letter ISO 639 code. */
    private static String language(Input in) {
        String name = in.string();
        return (name.matches("[a-z]{2}") ? Locale.of(name).getDisplayLanguage(Locale.ENGLISH) : name)
                .toLowerCase(Locale.ROOT);
    }
}
