package io.grape.spark;

import com.google.common.base.Splitter;
import com.google.common.primitives.Ints;
import io.grape.mapping.KeyValues;
import io.grape.mapping.MappingOptions;
import io.qdrant.client.grpc.Collections.Distance;
import java.io.IOException;
import java.io.Serializable;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;
import org.jspecify.annotations.Nullable;

/** The validated options of a write. Immutable. Not a record, because Spark logs what {@code toString} returns. */
final class WriteOptions implements Serializable {
    private static final long serialVersionUID = 1;
    private static final List<String> NAMES = List.of(
            "endpoints",
            "collection",
            "create",
            "metric",
            "id-column",
            "generate-ids",
            "vector-column",
            "payload-column",
            "drop-column",
            "shard-key",
            "shard-key-column",
            "max-rejected",
            "batch",
            "stall-timeout",
            "api-key-file",
            "tls-ca");
    private static final Set<String> SPARK_NAMES = Set.of("checkpointlocation", "queryname");
    private static final Splitter COMMAS = Splitter.on(',').trimResults().omitEmptyStrings();

    final URI[] endpoints;
    final String collection;
    final boolean create;
    final @Nullable Distance metric;
    final int batchPoints;
    final Duration stallTimeout;
    final @Nullable String apiKey;
    final @Nullable String trustedCertificates;
    private final int maxRejected;
    private final TreeMap<String, String> values = new TreeMap<>();

    private WriteOptions(Map<String, String> options, @Nullable String apiKey, @Nullable String trustedCertificates) {
        options.forEach((name, value) -> values.put(requireKnown(name.toLowerCase(Locale.ROOT)), value));
        this.apiKey = apiKey;
        this.trustedCertificates = trustedCertificates;
        endpoints = list("endpoints").stream().map(WriteOptions::endpoint).toArray(URI[]::new);
        require(endpoints.length > 0, "option endpoints is missing; give gRPC addresses such as http://localhost:6334");
        require(
                trustedCertificates == null || Stream.of(endpoints).allMatch(WriteOptions::usesTls),
                "option tls-ca has no effect without TLS; start every endpoint with https://");
        collection = values.getOrDefault("collection", "");
        require(!collection.isEmpty(), "option collection is missing; name the destination collection");
        create = flag("create");
        metric = values.containsKey("metric") ? metric(values.get("metric")) : null;
        batchPoints = number("batch", 1024, 1);
        stallTimeout = Duration.ofSeconds(number("stall-timeout", 120, 1));
        maxRejected = number("max-rejected", 0, 0);
        require(
                !flag("generate-ids") || !values.containsKey("id-column"),
                "options id-column and generate-ids exclude each other; remove one");
        require(
                !values.containsKey("shard-key") || !values.containsKey("shard-key-column"),
                "options shard-key and shard-key-column exclude each other; remove one");
    }

    /**
     * Validates the options and reads the files that they name, so that only the driver needs those files.
     *
     * @throws IllegalArgumentException if an option is unknown, missing or invalid
     */
    static WriteOptions load(Map<String, String> properties) {
        CaseInsensitiveStringMap options = new CaseInsensitiveStringMap(properties);
        String key = options.containsKey("api-key-file")
                ? read(options, "api-key-file")
                : Objects.requireNonNullElse(System.getenv("GRAPE_API_KEY"), "").strip();
        // gRPC would log a header that has other characters.
        require(key.matches("[!-~]*"), "the API key must be one word of ASCII; use the output of 'grape keys add'");
        return new WriteOptions(
                options, key.isEmpty() ? null : key, options.containsKey("tls-ca") ? read(options, "tls-ca") : null);
    }

    MappingOptions columns() {
        return new MappingOptions(
                values.get("id-column"),
                flag("generate-ids"),
                list("vector-column"),
                values.get("payload-column"),
                list("drop-column"),
                values.get("shard-key-column"),
                null);
    }

    boolean hasShardKeys() {
        return values.containsKey("shard-key") || values.containsKey("shard-key-column");
    }

    /** Returns the shard key of all rows as {@link KeyValues} does, or null if there is no common one. */
    @Nullable
    Object shardKey() {
        String text = values.get("shard-key");
        return text == null ? null : KeyValues.parse(text);
    }

    /** Fails if more rows were rejected than the user allows. */
    void checkRejected(long rejected, String detail) {
        require(
                rejected <= maxRejected,
                "rejected rows: " + rejected + ", but option max-rejected is " + maxRejected
                        + "; correct the rows, or raise the limit to skip them; " + detail);
    }

    static boolean usesTls(URI endpoint) {
        return endpoint.getScheme().equals("https");
    }

    private static String requireKnown(String name) {
        require(
                !name.matches("api.?key"),
                "Spark logs options, so the API key cannot be one; use option api-key-file or set GRAPE_API_KEY");
        require(
                NAMES.contains(name) || SPARK_NAMES.contains(name),
                "unknown option '" + name + "'; choose from " + NAMES);
        return name;
    }

    private static URI endpoint(String text) {
        require(
                text.matches("https?://[^/@\\s]+:\\d{1,5}/?"),
                "endpoint '" + text + "' must be http://HOST:PORT or https://HOST:PORT, with the gRPC port");
        return URI.create(text);
    }

    private static Distance metric(String name) {
        return switch (name.toLowerCase(Locale.ROOT)) {
            case "cosine" -> Distance.Cosine;
            case "dot" -> Distance.Dot;
            case "euclidean" -> Distance.Euclid;
            case "manhattan" -> Distance.Manhattan;
            default ->
                throw new IllegalArgumentException(
                        "option metric must be cosine, dot, euclidean or manhattan, got '" + name + "'");
        };
    }

    private static String read(CaseInsensitiveStringMap options, String name) {
        try {
            return Files.readString(Path.of(options.get(name))).strip();
        } catch (IOException ex) {
            throw new IllegalArgumentException(
                    "cannot read " + name + " '" + options.get(name) + "'; it must be a text file on the driver", ex);
        }
    }

    private List<String> list(String name) {
        return COMMAS.splitToList(values.getOrDefault(name, ""));
    }

    private boolean flag(String name) {
        String text = values.getOrDefault(name, "false");
        require(text.matches("(?i)true|false"), "option " + name + " must be true or false, got '" + text + "'");
        return Boolean.parseBoolean(text);
    }

    private int number(String name, int defaultValue, int minimum) {
        String text = values.getOrDefault(name, Integer.toString(defaultValue));
        Integer number = Ints.tryParse(text);
        if (number == null || number < minimum) {
            throw new IllegalArgumentException("option " + name + " must be an integer from " + minimum + " to "
                    + Integer.MAX_VALUE + ", got '" + text + "'");
        }
        return number;
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new IllegalArgumentException(message);
        }
    }
}
