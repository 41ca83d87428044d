package io.grape.model.update;

import static io.grape.model.filter.Filter.field;
import static io.grape.model.update.Selector.ids;
import static io.grape.model.update.Selector.where;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.model.ModelException;
import io.grape.model.Payloads;
import io.grape.model.Point;
import io.grape.model.Vector;
import io.grape.model.filter.Filter;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Metric;
import io.grape.model.schema.VectorSpec;
import java.util.List;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

class UpdatesTest {
    private static final CollectionSchema SCHEMA = CollectionSchema.of(1, Metric.DOT)
            .withVector("s", VectorSpec.sparse())
            .withVector("m", VectorSpec.multi(1, Metric.DOT));
    private static final Point ONE = Point.of(1, new float[] {1});
    private static final Point TWO = Point.of(2, new float[] {2});

    @Test
    void subsetKeepsModesAndConditions() {
        Filter condition = field("a").lt(1);
        Update conditional = Update.delete(ids(2)).ifVersion(5);

        assertThat(Updates.subset(
                        Update.upsert(ONE, TWO).mode(Update.Mode.UPDATE_ONLY).condition(condition), List.of(1)))
                .isEqualTo(Update.upsert(TWO).mode(Update.Mode.UPDATE_ONLY).condition(condition));
        assertThat(Updates.subset(Update.updateVectors(ONE, TWO).condition(condition), List.of(0)))
                .isEqualTo(Update.updateVectors(ONE).condition(condition));
        assertThat(Updates.subset(conditional, List.of(0))).isEqualTo(conditional);
        assertThat(Updates.filter(Update.delete(where(condition)))).isEqualTo(condition);
    }

    @Test
    void vectorsThatCouldOverflowAScoreAreRejected() {
        for (Point point : List.of(
                ONE.vector("", 1e19f),
                ONE.vector("m", 1e19f),
                ONE.vector("s", Vector.sparse(new int[] {1}, new float[] {1e19f})))) {
            assertThatThrownBy(() -> Updates.checkVectors(Update.upsert(point), SCHEMA))
                    .hasMessageContaining("point 1 has a vector of norm");
        }
    }

    @Test
    void payloadsThatCouldNotBeReadBackAreRejected() {
        ObjectNode longKey = Payloads.empty().put("k".repeat(100_000), 1);
        ObjectNode large = Payloads.empty().put("k", "x".repeat(Updates.MAX_PAYLOAD_BYTES));

        assertThatThrownBy(() -> Updates.checkPayloads(Update.upsert(ONE.payload(longKey))))
                .isInstanceOf(ModelException.class);
        assertThatThrownBy(() -> Updates.checkPayloads(new Update.OverwritePayload(ids(1), large)))
                .hasMessageContainingAll("4194312", "4194304");
    }
}
