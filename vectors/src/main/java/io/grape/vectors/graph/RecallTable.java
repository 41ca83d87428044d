package io.grape.vectors.graph;

import io.grape.platform.HotPath;

/**
 * How much each beam found of what a very wide one finds, measured on a graph: from it comes the beam for a wanted recall. Immutable;
 * any thread.
 */
final class RecallTable {
    /** Beams that are measured; the last one counts as having found everything. */
    private static final int[] BEAMS = {10, 14, 20, 28, 40, 56, 80, 112, 160, 224, 320, 448, 640, 900, 1280, 2048};

    /** Numbers of results that are measured. */
    static final int FEW = 10;

    static final int MANY = 100;

    private final double[] ofFew;
    private final double[] ofMany;
    private final long rows;

    /**
     * @param ofFew  for each beam the share of the {@value #FEW} nearest that it found
     * @param ofMany the same of the {@value #MANY} nearest
     * @param rows   of the graph when it was measured
     */
    RecallTable(double[] ofFew, double[] ofMany, long rows) {
        this.ofFew = ofFew.clone();
        this.ofMany = ofMany.clone();
        this.rows = rows;
    }

    static int beams() {
        return BEAMS.length;
    }

    static int beam(int i) {
        return BEAMS[i];
    }

    /** Rows of the graph that was measured. */
    long rows() {
        return rows;
    }

    /** The narrowest beam that finds a share of the k nearest; no narrower than k. */
    @HotPath
    int beamFor(int k, float recall) {
        double few = beamIn(ofFew, recall);
        double many = Math.max(MANY, beamIn(ofMany, recall));
        double beam;
        if (k <= FEW) {
            beam = few;
        } else if (k >= MANY) {
            beam = many * k / MANY;
        } else {
            double share = Math.log((double) k / FEW) / Math.log((double) MANY / FEW);
            beam = Math.exp(Math.log(few) * (1 - share) + Math.log(many) * share);
        }
        return Math.max(k, (int) Math.ceil(beam));
    }

    /** On the line between the two beams next to the recall. */
    @HotPath
    private static double beamIn(double[] recalls, float recall) {
        int i = 0;
        while (i < BEAMS.length - 1 && recalls[i] < recall) {
            i++;
        }
        if (i == 0 || recalls[i] <= recalls[i - 1]) {
            return BEAMS[i];
        }
        double share = Math.min(1, (recall - recalls[i - 1]) / (recalls[i] - recalls[i - 1]));
        return BEAMS[i - 1] + share * (BEAMS[i] - BEAMS[i - 1]);
    }
}
