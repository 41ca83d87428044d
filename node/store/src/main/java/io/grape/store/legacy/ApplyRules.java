package io.grape.store.legacy;

import io.grape.codecs.FeatureVersion;
import io.grape.model.Checks;
import io.grape.model.schema.Bm25Tokens;
import io.grape.model.schema.CollectionSchema;
import io.grape.platform.HotPath;

/**
 * How applying an entry differed at earlier feature versions. A committed entry keeps its meaning, so each method takes the
 * version that was active at the entry.
 */
public final class ApplyRules {
    private ApplyRules() {}

    /** Returns the tokens of a new sparse vector that chooses none. */
    public static Bm25Tokens defaultTokens(int featureVersion) {
        return featureVersion < FeatureVersion.V5 ? Bm25Tokens.LEGACY : Bm25Tokens.QDRANT;
    }

    /** Rejects a schema with more named vectors than version 4 allows. */
    public static void checkVectorCount(CollectionSchema schema, int featureVersion) {
        if (featureVersion < FeatureVersion.V5) {
            Checks.range("number of named vectors", schema.columns().size(), 0, CollectionSchema.BASELINE_MAX_VECTORS);
        }
    }

    /**
     * Returns whether a point keeps its row if only its dense vectors are unchanged. Release 0.4.0 would read the earlier sparse
     * vectors and multi-vectors from such a store.
     */
    @HotPath
    public static boolean mayReviseVectors(int featureVersion) {
        return featureVersion >= FeatureVersion.V5;
    }

    /** Returns how many dropped collections are kept. Earlier versions keep only the latest. */
    public static int maxDroppedCollections(int featureVersion) {
        if (featureVersion >= FeatureVersion.V6) {
            return Integer.MAX_VALUE;
        }
        return featureVersion == FeatureVersion.V5 ? 24 : 16;
    }

    /** Returns whether a new text index gets extended folding. */
    public static boolean extendsFolding(int featureVersion) {
        return featureVersion >= FeatureVersion.V6;
    }

    /** Returns whether a renamed collection records its former name. */
    public static boolean keepsFormerNames(int featureVersion) {
        return featureVersion >= FeatureVersion.V6;
    }

    /** Returns whether a write treats an expired point as absent. */
    @HotPath
    public static boolean hidesExpiredPoints(int featureVersion) {
        return featureVersion >= FeatureVersion.V6;
    }
}
