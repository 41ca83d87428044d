package io.grape.model.embedding;

import io.grape.model.Point;
import io.grape.model.Vector;
import io.grape.model.VectorInput;
import io.grape.model.query.Query;
import io.grape.model.query.QueryRequest;
import io.grape.model.update.Update;
import io.grape.model.update.Updates;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/** Lists and replaces the {@linkplain Vector.Document documents} of queries and write operations. Thread-safe. */
public final class Documents {
    private Documents() {}

    /** Identifies the documents that are embedded together: those for one named vector that have the same model. */
    public record Group(String vector, String model) {}

    /** Gives the vector that takes the place of a document. */
    @FunctionalInterface
    public interface Resolver {
        /** Returns the replacement of a document that is meant for the named vector. */
        Vector resolve(String vector, Vector.Document document);
    }

    /** Returns the texts of the documents in some queries and their prefetches. */
    public static Map<Group, List<String>> inQueries(List<QueryRequest> requests) {
        Map<Group, List<String>> texts = new LinkedHashMap<>();
        requests.forEach(request -> addQuery(texts, request));
        return texts;
    }

    /** Returns the texts of the documents in some write operations. */
    public static Map<Group, List<String>> inUpdates(List<Update> updates) {
        Map<Group, List<String>> texts = new LinkedHashMap<>();
        for (Update update : updates) {
            for (Point point : Updates.points(update)) {
                point.vectors().forEach((name, vector) -> add(texts, name, vector));
            }
        }
        return texts;
    }

    private static void addQuery(Map<Group, List<String>> texts, QueryRequest request) {
        request.prefetch().forEach(prefetch -> addQuery(texts, prefetch));
        request.query().inputs().forEach(input -> add(texts, request.using(), input));
    }

    private static void add(Map<Group, List<String>> texts, String vector, VectorInput input) {
        if (input instanceof Vector.Document(String text, String model)) {
            texts.computeIfAbsent(new Group(vector, model), group -> new ArrayList<>())
                    .add(text);
        }
    }

    /** Returns the query with each document replaced, also in its prefetches. */
    public static QueryRequest replace(QueryRequest request, Resolver resolver) {
        Query query = request.query()
                .mapInputs(input -> input instanceof Vector.Document document
                        ? resolver.resolve(request.using(), document)
                        : input);
        return request.query(query)
                .prefetch(request.prefetch().stream()
                        .map(prefetch -> replace(prefetch, resolver))
                        .toList());
    }

    /** Returns the operations with each document replaced. */
    public static List<Update> replace(List<Update> updates, Resolver resolver) {
        UnaryOperator<Point> replacePoint = point -> {
            Map<String, Vector> vectors = new HashMap<>(point.vectors());
            vectors.replaceAll((name, vector) ->
                    vector instanceof Vector.Document document ? resolver.resolve(name, document) : vector);
            return new Point(point.id(), vectors, point.payload());
        };
        return updates.stream()
                .map(update -> Updates.mapPoints(update, replacePoint))
                .toList();
    }
}
