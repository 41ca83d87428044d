package io.grape.ingest;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.model.Vector;
import io.grape.model.schema.Metric;
import io.grape.model.schema.VectorSpec;
import org.junit.jupiter.api.Test;

class CopyCheckTest {
    @Test
    void onlyCosineVectorsMayChangeTheirLength() {
        VectorSpec cosine = VectorSpec.dense(2, Metric.COSINE);
        Vector original = Vector.dense(3, 4);
        assertThat(CopyCheck.matches(original, Vector.dense(0.6f, 0.8f), cosine))
                .isTrue();
        assertThat(CopyCheck.matches(original, Vector.dense(0.6f, 0.8f), VectorSpec.dense(2, Metric.DOT)))
                .isFalse();
        assertThat(CopyCheck.matches(original, Vector.dense(0.6f, 0.801f), cosine))
                .isFalse();
        assertThat(CopyCheck.matches(original, Vector.dense(0, 0), cosine)).isFalse();
        assertThat(CopyCheck.matches(Vector.dense(0, 0), original, cosine)).isFalse();
        assertThat(CopyCheck.matches(Vector.dense(0, 0), Vector.dense(0, 0), cosine))
                .isTrue();
    }
}
