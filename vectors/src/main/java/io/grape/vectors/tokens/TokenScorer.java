package io.grape.vectors.tokens;

import io.grape.vectors.kernel.Kernels;
import io.grape.vectors.kernel.TokenScan;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Estimates the MaxSim of a query and the tokens of a row, apart from a positive scale and a constant. Not thread-safe.
 */
public final class TokenScorer {
    private static final int LANES = TokenScan.LANES;

    private final TokenIndex index;
    private final Arena arena;
    private final int codeBytes;
    private final List<Block> blocks = new ArrayList<>();
    private final float[] best = new float[LANES];

    /** Up to {@link TokenScan#LANES} query tokens. */
    private final class Block {
        final List<float[]> tokens;
        final float signStep;
        final long signTable;
        float centroidStep;
        long centroidTable;

        Block(List<float[]> tokens) {
            this.tokens = tokens;
            this.signStep = TokenScan.step(tokens);
            this.signTable = TokenScan.table(tokens, signStep, arena).address();
        }

        /** Each lane's best centroid gets the largest byte, which shifts the estimates of all rows alike. */
        void prepareCentroids() {
            float[][] scores = tokens.stream()
                    .map(token -> index.centroids().score(token, arena))
                    .toArray(float[][]::new);
            float[] maxima = new float[scores.length];
            float range = Float.MIN_NORMAL;
            for (int q = 0; q < scores.length; q++) {
                float min = Float.MAX_VALUE;
                float max = -Float.MAX_VALUE;
                for (float score : scores[q]) {
                    min = Math.min(min, score);
                    max = Math.max(max, score);
                }
                maxima[q] = max;
                range = Math.max(range, max - min);
            }
            centroidStep = range / (Byte.MAX_VALUE - Byte.MIN_VALUE);
            float inverseStep = 1 / centroidStep;
            byte[] table = new byte[TokenCentroids.COUNT * LANES];
            for (int q = 0; q < scores.length; q++) {
                for (int centroid = 0; centroid < TokenCentroids.COUNT; centroid++) {
                    table[centroid * LANES + q] =
                            (byte) (Byte.MAX_VALUE - (int) ((maxima[q] - scores[q][centroid]) * inverseStep));
                }
            }
            centroidTable = arena.allocate(table.length, LANES)
                    .copyFrom(MemorySegment.ofArray(table))
                    .address();
        }
    }

    /** Creates a scorer whose tables are freed with the arena. */
    public TokenScorer(TokenIndex index, float[][] query, Arena arena) {
        this.index = index;
        this.arena = arena;
        this.codeBytes = index.space().dimension() / Byte.SIZE;
        List<float[]> tokens =
                Arrays.stream(query).map(index.space()::transform).toList();
        for (int first = 0; first < tokens.size(); first += LANES) {
            blocks.add(new Block(tokens.subList(first, Math.min(tokens.size(), first + LANES))));
        }
    }

    /** Estimates from the binary codes of a span that is not empty. */
    public float bySigns(long span) {
        float sum = 0;
        for (Block block : blocks) {
            Kernels.maxSigns(
                    block.signTable,
                    index.codeAddress(span),
                    codeBytes,
                    TokenIndex.tokenCount(span),
                    block.signStep,
                    best);
            for (int q = 0; q < block.tokens.size(); q++) {
                sum += best[q];
            }
        }
        return sum;
    }

    /** Estimates from the centroids, roughly, but with one lookup per token (PLAID; Santhanam et al., CIKM 2022). The first call is slow. */
    public float byCentroids(long span) {
        float sum = 0;
        for (Block block : blocks) {
            if (block.centroidTable == 0) {
                block.prepareCentroids();
            }
            sum += block.centroidStep
                    * Kernels.maxCentroids(
                            block.centroidTable, index.centroidsAddress(span), TokenIndex.tokenCount(span));
        }
        return sum;
    }
}
