package io.grape.examples;

import static io.grape.model.filter.Filter.field;
import static io.grape.model.query.QueryRequest.nearest;

import io.grape.client.ClientConfig;
import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.model.Point;
import io.grape.model.query.Hit;
import io.grape.model.schema.Metric;
import io.grape.model.update.Selector;
import io.grape.model.update.Update;
import java.util.Map;

/** Writes and searches points over the native protocol. */
public final class NativeClient {
    private NativeClient() {}

    /** Takes the address of a node, by default {@code localhost:9410}. */
    public static void main(String[] args) {
        try (GrapeClient grape = GrapeClient.connect(ClientConfig.of(args.length > 0 ? args[0] : "localhost:9410"))) {
            CollectionClient films = grape.createCollection("example-films", 3, Metric.COSINE);
            films.upsert(
                    Point.of(1, new float[] {0.9f, 0.1f, 0f}, Map.of("title", "Alien", "year", 1979)),
                    Point.of(2, new float[] {1f, 0f, 0.1f}, Map.of("title", "Arrival", "year", 2016)),
                    Point.of(3, new float[] {0f, 1f, 0.2f}, Map.of("title", "Fargo", "year", 1996)));
            films.update(Update.increment(Selector.ids(1), "views", 1));

            for (Hit hit : films.query(nearest(1f, 0f, 0.1f).where(field("year").lt(2000)))) {
                System.out.printf("%.2f %s%n", hit.score(), hit.payload());
            }
        }
    }
}
