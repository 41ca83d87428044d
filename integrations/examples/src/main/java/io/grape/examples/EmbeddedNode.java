package io.grape.examples;

import static io.grape.model.query.QueryRequest.nearest;

import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.model.Point;
import io.grape.model.filter.Filter;
import io.grape.model.query.Hit;
import io.grape.model.schema.Metric;
import io.grape.node.EmbeddedGrape;
import java.nio.file.Path;

/** Runs a node inside this process. Each run adds a point to those that earlier runs stored. */
public final class EmbeddedNode {
    private EmbeddedNode() {}

    /** Takes the data directory, by default {@code target/example-data}. */
    public static void main(String[] args) {
        try (EmbeddedGrape node = EmbeddedGrape.start(Path.of(args.length > 0 ? args[0] : "target/example-data"))) {
            GrapeClient grape = node.client();
            CollectionClient runs = grape.createCollection("runs", 2, Metric.EUCLIDEAN);
            long run = runs.count(Filter.all()).points() + 1;
            runs.upsert(Point.of(run, new float[] {(float) run, 0}));

            for (Hit hit : runs.query(nearest(0f, 0f))) {
                System.out.println("run " + hit.id() + " at distance " + hit.score());
            }
        }
    }
}
