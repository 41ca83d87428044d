package io.grape.examples;

import dev.langchain4j.model.embedding.EmbeddingModel;
import dev.langchain4j.model.embedding.onnx.allminilml6v2.AllMiniLmL6V2EmbeddingModel;
import io.grape.client.ClientConfig;
import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.client.collection.QueryResult;
import io.grape.model.Point;
import io.grape.model.Vector;
import io.grape.model.query.Hit;
import io.grape.model.query.QueryRequest;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Metric;
import io.grape.model.schema.VectorSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Finds the paragraph of a file that best answers a question: by meaning, by keywords, and by both. */
public final class TextSearch {
    private TextSearch() {}

    /** Takes the address of a node, a text file and a question. */
    public static void main(String[] args) throws IOException {
        if (args.length != 3) {
            throw new IllegalArgumentException("usage: TextSearch HOST:PORT FILE QUESTION");
        }
        System.setProperty("ai.djl.offline", "true"); // The tokenizer library would otherwise report its use.
        EmbeddingModel model = new AllMiniLmL6V2EmbeddingModel();
        CollectionSchema schema =
                CollectionSchema.of(model.dimension(), Metric.COSINE).withVector("words", VectorSpec.bm25());

        List<Point> points = new ArrayList<>();
        for (String paragraph : Files.readString(Path.of(args[1])).strip().split("\\n\\s*\\n", -1)) {
            String text = paragraph.strip().replaceAll("\\s+", " ");
            // The model runs in this process; the server computes the BM25 weights.
            points.add(Point.of(points.size(), model.embed(text).content().vector(), Map.of("text", text))
                    .vector("words", Vector.text(text)));
        }

        try (GrapeClient grape = GrapeClient.connect(ClientConfig.of(args[0]))) {
            CollectionClient paragraphs = grape.createCollection("example-paragraphs", schema);
            paragraphs.upsert(points);

            QueryRequest semantic =
                    QueryRequest.nearest(model.embed(args[2]).content().vector());
            QueryRequest keyword = QueryRequest.text(args[2]).using("words");
            print("semantic", paragraphs.query(semantic.limit(1)));
            print("keyword", paragraphs.query(keyword.limit(1)));
            print("hybrid", paragraphs.query(QueryRequest.rrf(semantic, keyword).limit(1)));

            grape.dropCollection("example-paragraphs");
        }
    }

    private static void print(String method, QueryResult hits) {
        for (Hit hit : hits) {
            System.out.printf("%s: %.100s%n", method, hit.payload().path("text").asString());
        }
    }
}
