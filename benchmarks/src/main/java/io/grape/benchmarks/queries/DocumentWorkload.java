package io.grape.benchmarks.queries;

import io.grape.benchmarks.vectors.data.Corpus;
import io.grape.benchmarks.vectors.data.LatentVectors;
import io.grape.benchmarks.vectors.data.VectorSets;
import io.grape.model.json.PackedArray;
import io.grape.model.json.Trees;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Synthetic documents with a long text, a field of every indexed type, nested objects and a learned sparse vector. Some also have a
 * multi-vector.
 */
final class DocumentWorkload extends Workload {
    private static final int TEXT_WORDS = 100;
    private static final int OWNER_POINTS = 25;
    private static final int CATEGORIES = 100;
    private static final int TAGS = 50;
    private static final List<String> SIZES = List.of("XS", "S", "M", "L", "XL");
    private static final long FIRST_SECOND =
            Instant.parse("2020-01-01T00:00:00Z").getEpochSecond();
    private static final long SECONDS = 5 * 365 * 86_400;

    /** The shape of SPLADE's output. */
    private static final int SPARSE_VOCABULARY = 30_000;

    private static final int DOCUMENT_TERMS = 140;
    private static final int QUERY_TERMS = 40;

    /** One point in this many has a multi-vector. */
    private static final int MULTI_VECTOR_INTERVAL = 25;

    private static final int TOKENS = 32;
    private static final int TOKEN_DIMENSION = 128;

    private final LatentVectors tokenVectors = new LatentVectors(TOKEN_DIMENSION);

    DocumentWorkload(Corpus corpus) {
        super(corpus);
    }

    @Override
    String name() {
        return "documents-" + set().name() + "-" + points;
    }

    @Override
    String describe() {
        return TEXT_WORDS + " words, " + DOCUMENT_TERMS + " learned sparse terms, and for one in "
                + MULTI_VECTOR_INTERVAL + " a multi-vector of " + TOKENS + " x " + TOKEN_DIMENSION;
    }

    @Override
    Map<String, Object> schema() {
        // Grape has no graph for multi-vectors, so Qdrant is spared building one.
        Map<String, ?> tokens = Map.of(
                "size",
                TOKEN_DIMENSION,
                "distance",
                "Cosine",
                "multivector_config",
                Map.of("comparator", "max_sim"),
                "hnsw_config",
                Map.of("m", 0));
        return Map.of(
                "vectors",
                Map.of("dense", denseVector(), "tokens", tokens),
                "sparse_vectors",
                Map.of("learned", Map.of()));
    }

    @Override
    Map<String, ?> indexes() {
        return Map.ofEntries(
                Map.entry("text", Map.of("type", "text", "phrase_matching", true)),
                Map.entry("path", Map.of("type", "keyword", "prefix", true)),
                Map.entry("owner", "keyword"),
                Map.entry("category", "keyword"),
                Map.entry("tags", "keyword"),
                Map.entry("ref", "uuid"),
                Map.entry("year", "integer"),
                Map.entry("price", "float"),
                Map.entry("published", "datetime"),
                Map.entry("public", "bool"),
                Map.entry("place", "geo"),
                Map.entry("offers[].size", "keyword"),
                Map.entry("offers[].stock", "integer"));
    }

    @Override
    JsonNode point(int id) {
        ObjectNode point = Trees.object().put("id", id).set("payload", payload(id));
        ObjectNode vectors = point.putObject("vector")
                .set("dense", new PackedArray.Components(corpus.row(id)))
                .set("learned", sparse(id, DOCUMENT_TERMS));
        if (id % MULTI_VECTOR_INTERVAL == 0) {
            ArrayNode rows = vectors.putArray("tokens");
            IntStream.range(0, TOKENS).forEach(row -> rows.add(new PackedArray.Components(token(id, row))));
        }
        return point;
    }

    private ObjectNode payload(int id) {
        SplittableRandom random = new SplittableRandom(~id);
        ObjectNode payload = Trees.object()
                .put("text", VectorSets.syntheticText(id, TEXT_WORDS))
                .put("path", "/c" + id % CATEGORIES + "/" + id)
                .put("owner", "o" + id / OWNER_POINTS)
                .put("category", "c" + id % CATEGORIES)
                .put("source", "s" + random.nextInt(20))
                .put("ref", ref(id))
                .put("year", 1950 + random.nextInt(75))
                .put("price", random.nextInt(100_000) / 100.0)
                .put(
                        "published",
                        Instant.ofEpochSecond(FIRST_SECOND + random.nextLong(SECONDS))
                                .toString())
                .put("public", random.nextBoolean());
        payload.putObject("place").put("lat", random.nextDouble(40, 60)).put("lon", random.nextDouble(0, 20));
        ArrayNode tags = payload.putArray("tags");
        random.ints(random.nextInt(5), 0, TAGS).distinct().forEach(tag -> tags.add("t" + tag));
        ArrayNode offers = payload.putArray("offers");
        for (int left = random.nextInt(1, 4); left > 0; left--) {
            offers.addObject()
                    .put("size", SIZES.get(random.nextInt(SIZES.size())))
                    .put("stock", random.nextInt(10));
        }
        return id % 10 == 0 ? payload.putNull("note") : payload.put("note", "checked");
    }

    private static String ref(int id) {
        return new UUID(0x4000, Long.MIN_VALUE | id / OWNER_POINTS).toString();
    }

    /** Returns terms whose ranks follow Zipf's law, and whose weights, unlike those of BM25, do not depend on the rank. */
    private static JsonNode sparse(long seed, int terms) {
        SplittableRandom random = new SplittableRandom(seed).split();
        int[] ranks = random.doubles()
                .mapToInt(exponent -> (int) Math.pow(SPARSE_VOCABULARY, exponent))
                .distinct()
                .limit(terms)
                .sorted()
                .toArray();
        ObjectNode vector = Trees.object();
        ArrayNode indices = vector.putArray("indices");
        ArrayNode values = vector.putArray("values");
        for (int rank : ranks) {
            indices.add(rank);
            values.add((float) (0.05 + 0.5 * random.nextExponential()));
        }
        return vector;
    }

    private float[] token(long document, int row) {
        float[] vector = new float[TOKEN_DIMENSION];
        tokenVectors.read(document * TOKENS + row, vector);
        return vector;
    }

    @Override
    Corpus.@Nullable Eligibility tunedFilter(RequestKind kind) {
        return null;
    }

    @Override
    String variable(String name, Draw draw) {
        int id = draw.id();
        boolean isRest = draw.protocol() == Protocol.REST;
        long second = FIRST_SECOND + id * (SECONDS / 2) / points;
        return switch (name) {
            case "score" -> "$score";
            case "id2" -> String.valueOf((id + 1) % points);
            case "id3" -> String.valueOf((id + 2) % points);
            case "newId" -> String.valueOf(points + draw.number());
            case "ids100" -> ids(id, 100, isRest);
            case "ids1000" -> ids(id, 1_000, isRest);
            case "offset" -> String.valueOf(id % Math.max(1, points - 1_000));
            case "owner" -> quote("o" + id / OWNER_POINTS);
            case "newOwner" -> quote("new" + draw.number());
            case "alias" -> quote("alias-" + draw.number());
            case "category" -> quote("c" + id % CATEGORIES);
            case "prefix" -> quote("/c" + id % CATEGORIES + "/");
            case "source" -> quote("s" + id % 20);
            case "ref" -> quote(ref(id));
            case "tag" -> quote("t" + id % TAGS);
            case "tags" -> list(5, tag -> quote("t" + (id + tag) % TAGS));
            case "size" -> quote(SIZES.get(id % SIZES.size()));
            case "year" -> String.valueOf(1950 + id % 75);
            case "price" -> String.valueOf(100 + id % 400);
            case "date" -> isRest ? quote(Instant.ofEpochSecond(second).toString()) : "{seconds: " + second + "}";
            case "place" -> "{lat: " + (45 + id % 10) + ", lon: " + (5 + id / 10 % 10) + "}";
            case "word" -> quote(words(id, 0, 1));
            case "phrase" -> quote(words(id, draw.otherId() % (TEXT_WORDS - 1), 2));
            case "sparse" -> textFormat(sparse(-1L - draw.number(), QUERY_TERMS));
            case "tokens" -> list(TOKENS, row -> rowOf(token(-1L - draw.number(), row), isRest));
            case "payload" -> draw.protocol().payload(payload(id));
            case "point" -> points(id, 1, draw);
            case "eightPoints" -> points(Math.min(id, points - 8), 8, draw);
            default -> throw new IllegalArgumentException("unknown variable $" + name);
        };
    }

    /** Returns stored points with new vectors. */
    private String points(int firstId, int count, Draw draw) {
        return list(count, i -> {
            int id = firstId + i;
            String dense = Arrays.toString(corpus.row(draw.otherId() + i));
            String learned = textFormat(sparse(draw.otherId() + i, DOCUMENT_TERMS));
            String template = draw.protocol() == Protocol.REST
                    ? "{id: %d, vector: {dense: %s, learned: %s}, payload: %s}"
                    : "{id: {num: %d}, vectors: {vectors: {vectors: [{key: 'dense', value: {dense: {data: %s}}},"
                            + " {key: 'learned', value: {sparse: %s}}]}}, payload: %s}";
            return template.formatted(id, dense, learned, draw.protocol().payload(payload(id)));
        });
    }

    /** Both protocols accept an object of number arrays whose names have no quotes. */
    private static String textFormat(JsonNode object) {
        return Trees.toJson(object).replace("\"", "");
    }

    private static String rowOf(float[] row, boolean isRest) {
        return isRest ? Arrays.toString(row) : "{data: " + Arrays.toString(row) + "}";
    }

    private String ids(int first, int count, boolean isRest) {
        int step = Math.max(1, points / count);
        return list(count, i -> (isRest ? "%d" : "{num: %d}").formatted((first + i * step) % points));
    }

    private static String words(int id, int from, int count) {
        List<String> words = List.of(VectorSets.syntheticText(id, TEXT_WORDS).split(" ", -1));
        return String.join(" ", words.subList(from, from + count));
    }

    private static String list(int count, IntFunction<String> element) {
        return IntStream.range(0, count).mapToObj(element).collect(Collectors.joining(", ", "[", "]"));
    }
}
