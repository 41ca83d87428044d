package io.grape.store.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.Point;
import io.grape.model.Vector;
import io.grape.model.filter.Filter;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Datatype;
import io.grape.model.schema.IndexType;
import io.grape.model.schema.Metric;
import io.grape.model.schema.VectorSpec;
import io.grape.model.update.Selector;
import io.grape.model.update.Update;
import io.grape.model.where.WhereParser;
import java.math.BigInteger;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The values in writes: what filters select, and which vectors may enter the log. */
class WrittenValuesTest {
    private static final CollectionSchema SCHEMA = CollectionSchema.empty().withIndex("u", IndexType.UUID);

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            a = 2019 | 2019.0 | true
            a != 2019 | 2019.0 | false
            a except (2019) | 2019.0 | false
            a > 9007199254740992 | 9007199254740993 | true
            a >= 9007199254740993 | 9007199254740992 | false
            a > '2026-01-01' | "2026-03-01T12:00Z" | true
            not a > '2026-01-01' | "2026-03-01T12:00Z" | false
            u = '0a1b2c3d00004000800000000000abcd' | "0A1B2C3D-0000-4000-8000-00000000ABCD" | true
            u != '0a1b2c3d00004000800000000000abcd' | "0A1B2C3D-0000-4000-8000-00000000ABCD" | false
            """)
    void filterComparesExactValues(String expression, String value, boolean matches) {
        Filter filter = WhereParser.parse(expression);
        // These sizes bring in the selector index and the sorted arrays.
        byte[] batch = LeaderFixture.encode(Collections.nCopies(20, Update.deleteVectors(Selector.where(filter), "s")));
        try (LeaderFixture leader = new LeaderFixture(directory, SCHEMA.withVector("s", VectorSpec.sparse()))) {
            leader.store(1, "{\"a\":%1$s,\"u\":%1$s}".formatted(value));
            leader.store(2, "{\"a\":%1$s,\"u\":%1$s}".formatted(Collections.nCopies(40, value)));

            assertThat(leader.submit(batch)).isEqualTo(matches ? "40" : "0");
        }
    }

    @Test
    void unsignedOperandMatchesOnlyItsOwnValue() {
        Update delete = Update.delete(Selector.where(Filter.field("a").eq(new BigInteger("18446744073709551615"))));
        try (LeaderFixture leader = new LeaderFixture(directory)) {
            leader.store(1, "{\"a\":18446744073709551615}");
            leader.store(2, "{\"a\":[-1,18446744073709551614]}");

            assertThat(leader.submit(delete)).isEqualTo("1");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "UINT8, COSINE, 0.6, 0.8, false",
        "UINT8, DOT, 0.9, 1.2, false",
        "UINT8, DOT, 200, -1, false",
        "UINT8, DOT, 256, 3, false",
        "UINT8, DOT, 255.9, 0.5, true",
        "UINT8, COSINE, 0, 0, true",
        "FLOAT16, DOT, -65520, 1, false",
        "FLOAT16, DOT, 65519, 1e-9, true",
        "FLOAT16, EUCLIDEAN, 1e-9, 2e-8, false",
        "FLOAT16, COSINE, 1e9, 1, true",
        "FLOAT16, COSINE, 1e-9, 0, true",
        "FLOAT16, COSINE, 1e-35, 0, false",
        "FLOAT32, DOT, 1e9, 1e-35, true"
    })
    void leaderRefusesVectorsThatTheDatatypeWouldDestroy(Datatype type, Metric metric, float x, float y, boolean fits) {
        CollectionSchema schema = SCHEMA.withVector(
                        "", VectorSpec.dense(2, metric).datatype(type))
                .withVector("m", VectorSpec.multi(2, metric).datatype(type));
        float[][] rows = {{1, 2}, {x, y}};
        try (LeaderFixture leader = new LeaderFixture(directory, schema)) {
            String outcome = fits ? "1" : "refused BAD_REQUEST: point 1 has a vector";

            assertThat(leader.submit(Update.upsert(Point.of(1).vector("", x, y))))
                    .startsWith(outcome);
            assertThat(leader.submit(new Update.UpdateVectors(
                            List.of(Point.of(1).vector("m", Vector.multi(rows))), Filter.all())))
                    .startsWith(outcome);
            assertThat(leader.validatePlainUpsert(rows)).isEqualTo(fits ? ErrorCode.OK : ErrorCode.BAD_REQUEST);
        }
    }
}
