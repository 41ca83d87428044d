package io.grape.cli;

import io.grape.client.ClientConfig;
import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.model.Point;
import io.grape.model.filter.Filter;
import io.grape.model.query.Hit;
import io.grape.model.query.QueryRequest;
import io.grape.model.schema.IndexType;
import io.grape.model.schema.Metric;
import io.grape.model.update.Selector;
import io.grape.model.update.Update;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * The application of {@code ReleaseUpgradeScenario}. It is launched from source with the client of either release, so it
 * uses only the API that both have. Any failed request or wrong answer ends the process.
 */
final class UpgradeWorkload {
    /** The line that is printed after each step. */
    static final String ACKNOWLEDGED = "acknowledged";

    private static final int DELETE_INTERVAL = 5;

    private UpgradeWorkload() {}

    /** Takes a collection name and endpoints, and runs until it receives input. */
    public static void main(String[] arguments) throws IOException {
        ClientConfig config = ClientConfig.builder()
                .endpoints(List.of(arguments).subList(1, arguments.length))
                .connectTimeout(Duration.ofMinutes(1))
                .requestTimeout(Duration.ofMinutes(1))
                .build();
        try (GrapeClient client = GrapeClient.connect(config)) {
            CollectionClient points = create(client, arguments[0]);
            for (int step = 0; System.in.available() == 0; step++) {
                runStep(points, step);
                System.out.println(ACKNOWLEDGED);
            }
        }
    }

    static CollectionClient create(GrapeClient client, String name) {
        CollectionClient points = client.on(client.createCollection(name, 3, Metric.EUCLIDEAN));
        return client.on(points.createIndex("step", IndexType.INTEGER));
    }

    /** Returns the contents of the collection after a number of steps, in id order. */
    static List<Point> pointsAfter(int steps) {
        return IntStream.range(0, steps)
                .filter(step -> !isDeleted(step))
                .mapToObj(step -> point(step, 1))
                .toList();
    }

    private static void runStep(CollectionClient points, int step) {
        Filter current = Filter.field("step").eq(step);
        points.upsert(point(step, 0));
        // An increment shows whether a retry is applied twice.
        points.update(Update.increment(Selector.where(current), "views", 1));
        QueryRequest search = QueryRequest.nearest(0f, 0f, 1f).where(current);
        List<Hit> hits = points.query(search).hits();
        if (hits.size() != 1 || hits.getFirst().payload().get("views").asInt() != 1) {
            throw new AssertionError("step " + step + " found " + hits);
        }
        if (isDeleted(step)) {
            points.update(Update.delete(Selector.ids(step)));
        }
    }

    private static boolean isDeleted(int step) {
        return step % DELETE_INTERVAL == 0;
    }

    private static Point point(int step, int views) {
        return Point.of(step, new float[] {step, step % 7, 1}, Map.of("step", step, "views", views));
    }
}
