package io.grape.model.embedding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.model.ModelException;
import io.grape.model.PayloadPath;
import io.grape.model.Point;
import io.grape.model.Vector;
import io.grape.model.json.PointCodec;
import io.grape.model.json.QueryCodec;
import io.grape.model.json.Trees;
import io.grape.model.json.UpdateRequests;
import io.grape.model.log.UpdateBatches;
import io.grape.model.query.Query;
import io.grape.model.query.QueryRequest;
import io.grape.model.rules.RequiredVersion;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.IndexType;
import io.grape.model.schema.Metric;
import io.grape.model.schema.PayloadIndex;
import io.grape.model.schema.SchemaChange;
import io.grape.model.schema.VectorSpec;
import io.grape.model.stage.Stage;
import io.grape.model.stage.StageCodec;
import io.grape.model.stage.StageRules;
import io.grape.model.update.Update;
import io.grape.model.update.Updates;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

class DocumentsTest {
    private static final Vector.Document DOCUMENT = new Vector.Document("x", "m");
    private static final CollectionSchema SCHEMA =
            CollectionSchema.of(1, Metric.DOT).withVector("words", VectorSpec.bm25());

    @Test
    void documentCannotEnterTheLog() {
        Point point = Point.of(1).vector(Vector.DEFAULT_NAME, DOCUMENT);
        for (Update update :
                List.of(Update.upsert(point), Update.updateVectors(point).ifVersion(1))) {
            assertRejected(() -> Updates.checkVectors(update, SCHEMA));
            assertRejected(() -> RequiredVersion.of(update));
            assertRejected(() -> UpdateBatches.encode(List.of(update)));
        }
    }

    @Test
    void documentCannotBeSentInAStage() {
        QueryRequest nearest = QueryRequest.nearest(DOCUMENT);
        for (QueryRequest request : List.of(nearest, QueryRequest.rrf(nearest))) {
            Stage stage = Stage.Points.of(request);
            assertRejected(() -> StageRules.check(stage));
            assertRejected(() -> StageCodec.encode(List.of(stage)));
        }
    }

    @Test
    void documentIsRejectedOutsideARequest() {
        JsonNode document = json("{'text':'x','model':'m'}");
        assertRejected(() -> PointCodec.decodeVector(document));
        assertRejected(() -> PointCodec.decodeVectors(document));
        assertRejected(() -> PointCodec.decodePoint(Trees.object().put("id", 1).set("vector", document)));
    }

    @Test
    void documentsOfAQueryAreListedByVectorAndReplaced() {
        String query =
                "{'prefetch':{'using':'v','query':%s},'query':{'recommend':{'positive':[7,%s],'negative':[%s]}}}";
        QueryRequest request = QueryCodec.decode(json(query.formatted(document("1"), document("2"), document("3"))));

        assertThat(Documents.inQueries(List.of(request)))
                .containsExactly(
                        Map.entry(new Documents.Group("v", "m"), List.of("1")),
                        Map.entry(new Documents.Group("", "m"), List.of("2", "3")));
        assertThat(Documents.replace(request, DocumentsTest::embed))
                .isEqualTo(QueryCodec.decode(json(query.formatted("[1]", "[2]", "[3]"))));
    }

    @Test
    void documentsOfAWriteAreReplacedAndItsConditionsKept() {
        String write = "{'upsert':{'shard_key':'k','if_version':3,'points':[{'id':1,'vector':{'v':%s,'w':[5]}}]}}";
        List<Update> updates = List.of(UpdateRequests.decode(json(write.formatted(document("1")))));

        assertThat(Documents.inUpdates(updates))
                .containsExactly(Map.entry(new Documents.Group("v", "m"), List.of("1")));
        assertThat(Documents.replace(updates, DocumentsTest::embed))
                .containsExactly(UpdateRequests.decode(json(write.formatted("[1]"))));
    }

    @Test
    void textWithoutAModelSearchesAVectorUnlessAScoringIndexHasItsName() {
        QueryRequest request = QueryCodec.decode(json("{'using':'words','query':{'text':'x'}}"));
        PayloadIndex scoring = PayloadIndex.of(IndexType.TEXT).scoring(true);
        CollectionSchema indexed = new SchemaChange.CreateIndex(PayloadPath.parse("words"), scoring).applyTo(SCHEMA);

        assertThat(new DefaultModels(() -> SCHEMA, () -> SCHEMA).apply(request).query())
                .isEqualTo(new Query.Nearest(Vector.text("x"), null));
        assertThat(new DefaultModels(() -> indexed, () -> indexed).apply(request))
                .isEqualTo(request);
    }

    private static Vector embed(String vector, Vector.Document document) {
        return Vector.dense(Float.parseFloat(document.text()));
    }

    private static String document(String text) {
        return "{'text':'" + text + "','model':'m'}";
    }

    private static JsonNode json(String text) {
        return Trees.fromJson(text.replace('\'', '"'));
    }

    private static void assertRejected(ThrowingCallable call) {
        assertThatThrownBy(call).isInstanceOf(ModelException.class).hasMessageContaining("cannot be embedded here");
    }
}
