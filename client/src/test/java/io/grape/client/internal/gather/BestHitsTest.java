package io.grape.client.internal.gather;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.sbe.PointIdDecoder;
import io.grape.codecs.sbe.PointIdEncoder;
import io.grape.model.PointId;
import io.grape.model.stage.Ranking;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class BestHitsTest {
    private record Hit(PointId id, float score, long version) {}

    @Test
    void ranksLikeGeneralQueriesWhenReused() {
        SplittableRandom random = new SplittableRandom(1);
        UnsafeBuffer id = new UnsafeBuffer(new byte[PointIdEncoder.ENCODED_LENGTH]);
        BestHits best = new BestHits();
        for (int round = 0; round < 200; round++) {
            boolean isAscending = random.nextBoolean();
            best.reset(isAscending);
            List<Hit> hits = new ArrayList<>();
            for (int i = random.nextInt(150); i > 0; i--) {
                int key = random.nextInt(-60, 60);
                Hit hit = new Hit(new PointId(key % 2, key), key % 7, key);
                hits.add(hit);
                new PointIdEncoder()
                        .wrap(id, 0)
                        .high(hit.id().high())
                        .low(hit.id().low());
                best.add(new PointIdDecoder().wrap(id, 0), hit.score(), hit.version(), key + 60);
            }
            best.removeDuplicates();
            int k = random.nextInt(1, 100);
            List<Hit> ranked = new ArrayList<>();
            for (int i = best.rank(k); i > 0; i--) {
                best.next();
                assertThat(best.payloadLength()).isEqualTo(best.version() + 60);
                ranked.add(new Hit(new PointId(best.idHigh(), best.idLow()), best.score(), best.version()));
            }
            assertThat(ranked)
                    .isEqualTo(Ranking.best(hits, Ranking.byScore(isAscending, Hit::score, Hit::id), Hit::id, k));
        }
    }
}
