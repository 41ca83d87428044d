package io.grape.model.json;

import io.grape.model.Bm25;
import io.grape.model.Checks;
import io.grape.model.ModelException;
import io.grape.model.TextAnalysis;
import io.grape.model.legacy.Bm25Markers;
import io.grape.model.rules.ValueRules;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/** The syntax of text analysis options, which text indexes and BM25 share. */
final class TextCodec {
    /** Qdrant accepts these languages. They have no stemmer, and stop words do not apply to pairs of characters. */
    private static final Set<String> LANGUAGES_WITHOUT_RULES = Set.of("chinese", "japanese");

    private TextCodec() {}

    static ObjectNode encodeBm25(Bm25 options) {
        return encode(options.analysis())
                .put("k", options.k())
                .put("b", options.b())
                .put("avg_len", options.averageLength())
                .put("language", "none");
    }

    static Bm25 bm25(Input in) {
        return in.having(
                        "language",
                        "tokenizer",
                        "lowercase",
                        "ascii_folding",
                        SchemaCodec.EXTENDED_FOLDING,
                        "stopwords",
                        "stemmer",
                        "min_token_len",
                        "max_token_len",
                        "k",
                        "b",
                        "avg_len")
                .whole(TextCodec::bm25Members);
    }

    private static Bm25 bm25Members(Input in) {
        Bm25 defaults = Bm25.DEFAULT;
        TextAnalysis analysis = analysis(in, in.get("language").or(defaults.analysis(), TextCodec::bm25Language));
        String name = in.get("language").or("", Input::string);
        return ValueRules.check(new Bm25(
                in.get("k").or(defaults.k(), Input::float64),
                in.get("b").or(defaults.b(), Input::float64),
                in.get("avg_len").or(defaults.averageLength(), Input::float64),
                Bm25Markers.add(analysis, name, in.has("stemmer"), in.has("stopwords"))));
    }

    private static TextAnalysis bm25Language(Input name) {
        String language = language(name);
        if (language.equals("none") || LANGUAGES_WITHOUT_RULES.contains(language)) {
            return TextAnalysis.DEFAULT;
        }
        if (!TextAnalysis.LANGUAGES.contains(language)) {
            throw ModelException.badRequest("language " + Checks.quote(name.string())
                    + " is not supported; use \"none\" for no stop words and no stemmer, or one of "
                    + TextAnalysis.LANGUAGES);
        }
        return TextAnalysis.language(language);
    }

    static ObjectNode encode(TextAnalysis analysis) {
        ObjectNode tree = Trees.object("tokenizer", Trees.scalar(analysis.tokenizer()))
                .put("lowercase", analysis.lowercase())
                .put("ascii_folding", analysis.asciiFolding());
        if (analysis.extendedFolding()) {
            tree.put(SchemaCodec.EXTENDED_FOLDING, true);
        }
        if (analysis.minTokenLength() > 0) {
            tree.put("min_token_len", analysis.minTokenLength());
        }
        if (analysis.maxTokenLength() < Integer.MAX_VALUE) {
            tree.put("max_token_len", analysis.maxTokenLength());
        }
        if (!analysis.stopwordLanguages().isEmpty() || !analysis.stopwords().isEmpty()) {
            tree.putObject("stopwords")
                    .set("languages", Trees.array(analysis.stopwordLanguages(), Trees::scalar))
                    .set("custom", Trees.array(analysis.stopwords(), Trees::scalar));
        }
        if (analysis.stemmer() != null) {
            tree.putObject("stemmer").put("type", "snowball").put("language", analysis.stemmer());
        }
        return tree;
    }

    static TextAnalysis analysis(Input in, TextAnalysis base) {
        Input stopwords = in.get("stopwords");
        var analysis = new TextAnalysis(
                in.get("tokenizer").or(base.tokenizer(), name -> name.constant(TextAnalysis.Tokenizer.class)),
                in.get("lowercase").or(base.lowercase(), Input::bool),
                in.get("ascii_folding").or(base.asciiFolding(), Input::bool),
                in.get("min_token_len").or(base.minTokenLength(), Input::count),
                in.get("max_token_len").or(base.maxTokenLength(), Input::count),
                stopwords.or(base.stopwordLanguages(), TextCodec::stopwordLanguages),
                stopwords.has("custom") ? stopwords.get("custom").list(Input::string) : base.stopwords(),
                in.has("stemmer") ? stemmer(in.get("stemmer")) : base.stemmer(),
                in.get(SchemaCodec.EXTENDED_FOLDING).or(false, Input::bool));
        return in.checked(analysis, ValueRules::check);
    }

    private static List<String> stopwordLanguages(Input in) {
        Input names = in.node().isString() ? in : in.get("languages");
        return names.oneOrMany(TextCodec::language).stream()
                .filter(name -> !LANGUAGES_WITHOUT_RULES.contains(name))
                .toList();
    }

    private static @Nullable String stemmer(Input in) {
        Input type = in.get("type");
        type.require(type.is("snowball") || type.is("none"), "snowball or none");
        return type.is("none") ? null : language(in.get("language"));
    }

    /** Accepts an English name or a two-letter ISO 639 code, in any case. */
    private static String language(Input in) {
        String name = in.string().toLowerCase(Locale.ROOT);
        return (name.matches("[a-z]{2}") ? Locale.of(name).getDisplayLanguage(Locale.ENGLISH) : name)
                .toLowerCase(Locale.ROOT);
    }
}
