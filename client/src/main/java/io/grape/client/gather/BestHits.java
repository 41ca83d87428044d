package io.grape.client.gather;

import io.grape.codecs.sbe.PointIdDecoder;
import io.grape.model.PointId;
import io.grape.model.stage.Ranking;
import java.util.ArrayList;
import java.util.List;

/** Collects the hits of one plain search from several groups, and ranks them like the hits of any other query. */
final class BestHits {
    record Entry(PointId id, float score, long version) {}

    private final List<Entry> entries = new ArrayList<>();
    private final int k;
    private final boolean isAscending;

    BestHits(int k, boolean isAscending) {
        this.k = k;
        this.isAscending = isAscending;
    }

    void add(PointIdDecoder id, float score, long version) {
        entries.add(new Entry(new PointId(id.high(), id.low()), score, version));
    }

    List<Entry> ranked() {
        return Ranking.best(entries, Ranking.byScore(isAscending, Entry::score, Entry::id), Entry::id, k);
    }
}
