package io.grape.store.request;

import io.grape.codecs.FeatureVersion;
import io.grape.codecs.GrapeException;
import io.grape.model.TextAnalysis;
import io.grape.model.Vector;
import io.grape.model.schema.IndexType;
import io.grape.model.schema.PayloadIndex;
import io.grape.model.update.Update;
import io.grape.model.update.Updates;
import java.util.List;

/** Checks, before the log, that the active feature version has the text analysis that a write needs. Stateless. */
public final class AnalysisVersions {
    private AnalysisVersions() {}

    /**
     * Checks a new index. During an upgrade it may fall back to the original analysis. In a new cluster, which is about
     * to activate its first feature version, it must wait instead.
     *
     * @throws GrapeException with {@code BACK_PRESSURE} or {@code UNSUPPORTED_VERSION}
     */
    public static void checkIndex(PayloadIndex index, int featureVersion) {
        boolean isUnicode =
                index.type() == IndexType.TEXT && index.analysis().version() == TextAnalysis.UNICODE_VERSION;
        if (isUnicode && featureVersion == FeatureVersion.INITIAL) {
            throw Rejections.inactiveFeature("a new text index", featureVersion);
        }
        checkTokenizer(index.analysis(), featureVersion);
    }

    /**
     * Checks the texts that operations convert to BM25 vectors.
     *
     * @throws GrapeException with {@code BACK_PRESSURE} or {@code UNSUPPORTED_VERSION}
     */
    public static void checkVectors(List<Update> operations, int featureVersion) {
        operations.stream()
                .flatMap(operation -> Updates.points(Updates.unconditional(operation)).stream())
                .flatMap(point -> point.vectors().values().stream())
                .forEach(vector -> {
                    if (vector instanceof Vector.Text text) {
                        checkTokenizer(text.options().analysis(), featureVersion);
                    }
                });
    }

    private static void checkTokenizer(TextAnalysis analysis, int featureVersion) {
        if (analysis.tokenizer() == TextAnalysis.Tokenizer.MULTILINGUAL
                && featureVersion < FeatureVersion.RELEASE_0_3) {
            throw Rejections.inactiveFeature("the multilingual tokenizer", featureVersion);
        }
    }
}
