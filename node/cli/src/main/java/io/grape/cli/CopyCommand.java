package io.grape.cli;

import io.grape.backup.CollectionCopy;
import io.grape.cli.demo.cluster.ShutdownHook;
import io.grape.cli.progress.ProgressLine;
import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.filter.Filter;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code grape collection copy}: copies one instant of a collection to a new one. */
@Command(
        name = "copy",
        description = {
            "Copies one instant of a collection, with its settings and indexes.",
            "Writes to the source may continue. The target appears only when it is complete."
        },
        footer = {
            "  grape collection copy films classics --where \"year < 2000\"",
            "  grape collection copy films before --at \"10 minutes ago\""
        })
final class CopyCommand extends ClientCommand {
    private static final long EXIT_TIMEOUT_SECONDS = 30;

    @Mixin
    private final ShardKeyOptions shardKeys = new ShardKeyOptions();

    @Mixin
    private final FilterOptions filter = new FilterOptions();

    @Option(
            names = "--at",
            paramLabel = "TIME",
            converter = TimeConverter.class,
            description = "Copy an earlier time, " + TimeConverter.EXAMPLES)
    private @Nullable Instant time;

    @Parameters(index = "0", paramLabel = "SOURCE", description = "Collection name or alias")
    private String source = "";

    @Parameters(index = "1", paramLabel = "TARGET", description = "Name of the new collection")
    private String target = "";

    private final CompletableFuture<Boolean> finished = new CompletableFuture<>();
    private volatile boolean isInterrupted;

    @Override
    public Integer call() {
        Filter selection = filter.parse();
        ProgressLine progress = ProgressLine.start(err());
        try (ShutdownHook _ = ShutdownHook.add("stop-copy", this::interrupt);
                GrapeClient client = options.connect()) {
            CollectionClient collection = client.fixedCollection(source);
            CollectionCopy copy = new CollectionCopy(client, shardKeys.keys(), selection, time);
            // Strict mode may forbid the count, which serves only to report progress.
            CompletableFuture<Long> total = shardKeys
                    .select(collection)
                    .countAsync(selection)
                    .handle((count, failure) ->
                            failure == null ? count.points() : collection.info().points());
            copy.run(collection.info(), target, copied -> report(progress, copied, total.getNow(Long.MAX_VALUE)));
            progress.finish();
            CollectionReport.describe(printer, client.fixedCollection(target).info());
        } finally {
            progress.finish();
            finished.complete(true);
        }
        return ExitCode.OK;
    }

    private void report(ProgressLine progress, long copied, long total) {
        if (isInterrupted) {
            throw new GrapeException(ErrorCode.CLIENT_CLOSED, "the copy was interrupted");
        }
        progress.onProgress(copied >= total ? 1 : (double) copied / total, copied, 0);
    }

    /** Delays the exit of the process until the partial copy is dropped. */
    private void interrupt() {
        isInterrupted = true;
        finished.completeOnTimeout(false, EXIT_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .join();
    }
}
