package io.grape.cli;

import io.grape.cli.recall.QuerySampler;
import io.grape.cli.recall.RecallMeter;
import io.grape.cli.recall.RecallReport;
import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.model.Vector;
import io.grape.model.filter.Filter;
import io.grape.model.json.PointCodec;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.VectorSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code grape collection recall}: compares approximate with exact search and recommends an ef. */
@Command(
        name = "recall",
        description = {
            "Measures recall and latency for several ef values, and recommends one.",
            "Each query is compared with an exact search; equal scores count as hits.",
            "Concurrent writes distort the result. Exits with 1 if no ef reaches the target."
        },
        footer = {
            "  grape collection recall -c words",
            "  grape collection recall -c words -k 100 --target 0.99 --queries queries.jsonl"
        })
final class RecallCommand extends PointsCommand {
    private static final int PROGRESS_INTERVAL_POLLS = 10;

    @Mixin
    private final ShardKeyOptions shardKeys = new ShardKeyOptions();

    @Mixin
    private final FilterOptions filter = new FilterOptions();

    @Option(
            names = "--using",
            paramLabel = "VECTOR",
            description = "Dense vector to search. Default: the unnamed one, or the only one")
    private @Nullable String vectorName;

    @Option(names = "-k", defaultValue = "10", description = "Results per search. Default: ${DEFAULT-VALUE}")
    private int k;

    @Option(
            names = "--ef",
            split = ",",
            paramLabel = "EF",
            description = "Values to measure. Default: powers of two, until the target is reached")
    private List<Integer> efs = new ArrayList<>();

    @Option(
            names = "--target",
            paramLabel = "RECALL",
            defaultValue = "0.95",
            description = "Required recall. Default: ${DEFAULT-VALUE}")
    private double target;

    @Option(
            names = "--samples",
            paramLabel = "QUERIES",
            defaultValue = "200",
            description = "Number of queries to generate from the stored points. Default: ${DEFAULT-VALUE}")
    private int samples;

    @Option(
            names = "--queries",
            paramLabel = "JSON",
            description = "File of query vectors, one JSON array per line, to use instead of generated ones")
    private @Nullable String queries;

    @Option(
            names = "--wait",
            paramLabel = "SECONDS",
            defaultValue = "120",
            description = "Maximum time to wait for background indexing. Default: ${DEFAULT-VALUE}")
    private int waitSeconds;

    @Override
    public Integer call() throws InterruptedException {
        checkOptions();
        Filter condition = filter.parse();
        List<Vector> vectors =
                queries == null ? List.of() : JsonArguments.many("queries", queries, PointCodec::decodeVector);
        try (GrapeClient client = options.connect()) {
            CollectionClient collection = shardKeys.select(client.fixedCollection(name));
            String using = vectorName != null
                    ? vectorName
                    : VectorSpecs.usualDense(collection.info().schema());
            if (collection.info().schema().column(using).spec().kind() != VectorSpec.Kind.DENSE) {
                throw new ArgumentException("vector '" + using
                        + "' is not dense; choose another with --using. Sparse searches are always exact,"
                        + " and grape collection describe shows the recall of multi-vector searches");
            }
            awaitIndexing(collection);
            boolean sampled = queries == null;
            RecallMeter meter = new RecallMeter(collection, using, condition, k);
            RecallReport report = meter.run(
                    sampled ? QuerySampler.sample(collection, using, samples) : vectors, sampled, efs, target);
            printer.print(() -> report.json(this::alterCommand), () -> report.lines(this::alterCommand).stream());
            return report.reachesTarget() ? ExitCode.OK : ExitCode.CHECK_FAILED;
        }
    }

    private void checkOptions() {
        OptionRules.of(spec)
                .positive("-k", "--samples", "--target")
                .notNegative("--wait")
                .excludes("--queries", "--samples");
        if (target > 1) {
            throw new ArgumentException("--target must be at most 1, but is " + target);
        }
        if (k >= CollectionSchema.MAX_EF) {
            throw new ArgumentException("-k must be less than " + CollectionSchema.MAX_EF + ", but is " + k);
        }
        for (int ef : efs) {
            if (ef < k || ef > CollectionSchema.MAX_EF) {
                throw new ArgumentException(
                        "--ef must be from k (" + k + ") to " + CollectionSchema.MAX_EF + ", but is " + ef);
            }
        }
    }

    private void awaitIndexing(CollectionClient collection) throws InterruptedException {
        long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(waitSeconds);
        for (int poll = 0; deadlineNs - System.nanoTime() > 0; poll++) {
            long backlog = collection.indexingBacklog();
            if (RecallReport.isIndexed(collection.describe().points(), backlog)) {
                return;
            }
            if (poll % PROGRESS_INTERVAL_POLLS == 0) {
                err().printf(Locale.ROOT, "Waiting for %,d vectors to be indexed%n", backlog);
            }
            TimeUnit.SECONDS.sleep(1);
        }
    }

    private String alterCommand(int ef) {
        return Stream.concat(
                        Stream.of("grape", "collection", "alter", "-c", name, "--default-ef", Integer.toString(ef)),
                        options.arguments().stream())
                .map(word -> word.matches("[\\w.,:/-]+") ? word : "'" + word.replace("'", "'\\''") + "'")
                .collect(Collectors.joining(" "));
    }
}
