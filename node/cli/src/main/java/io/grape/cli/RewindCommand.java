package io.grape.cli;

import io.grape.backup.CollectionRewind;
import io.grape.cli.progress.ProgressLine;
import io.grape.client.GrapeClient;
import io.grape.client.collection.CollectionInfo;
import io.grape.gateway.admin.HistoryJson;
import io.grape.model.filter.Filter;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code grape collection rewind}: gives points the contents that they had at an earlier time. */
@Command(
        name = "rewind",
        description = {
            "Restores, reverts and deletes points until they are as they were at an earlier time.",
            "It can be repeated after an interruption, and prints the time with which to undo it."
        },
        footer = {
            "  grape collection rewind films --to 2027-01-05T09:30:00Z --shard-key ann --dry-run",
            "  grape collection rewind films --to \"10 minutes ago\" --only-missing --yes"
        })
final class RewindCommand extends ClientCommand {
    @Mixin
    private final NamedCollection collection = new NamedCollection();

    @Mixin
    private final ShardKeyOptions shardKeys = new ShardKeyOptions();

    @Mixin
    private final FilterOptions filter = new FilterOptions();

    @Option(
            names = "--to",
            required = true,
            paramLabel = "TIME",
            converter = TimeConverter.class,
            description = "A time " + TimeConverter.EXAMPLES)
    private Instant time = Instant.EPOCH;

    @Option(names = "--only-missing", description = "Bring back deleted points, and change no other")
    private boolean isOnlyMissing;

    @Option(names = "--dry-run", description = "Only count the points that would change")
    private boolean isDryRun;

    @Option(names = "--yes", description = "Confirm the rewind. Without it, the command only counts, and fails")
    private boolean isConfirmed;

    @Override
    public Integer call() {
        OptionRules.of(spec).excludes("--dry-run", "--yes");
        String name = collection.name();
        Filter selection = filter.parse();
        ProgressLine progress = ProgressLine.start(err());
        CollectionRewind.Result result;
        try (GrapeClient client = options.connect()) {
            CollectionInfo target = client.fixedCollection(name).info();
            if (isConfirmed) {
                // A relative time would be another one in a repetition.
                err().println("Rewinding '" + name + "' to " + time);
            }
            result = new CollectionRewind(client, shardKeys.keys(), selection, isOnlyMissing)
                    .run(
                            target,
                            time,
                            !isConfirmed,
                            compared -> progress.onProgress(
                                    compared / (double) Math.max(compared + 1, target.points()), compared, 0));
        } finally {
            progress.finish();
        }
        printer.print(() -> HistoryJson.of(result, time, !isConfirmed), () -> describe(name, result));
        if (!isConfirmed && !isDryRun) {
            throw new ArgumentException("nothing was changed; add --yes to rewind to " + time);
        }
        return ExitCode.OK;
    }

    private Stream<String> describe(String name, CollectionRewind.Result result) {
        List<String> lines = new ArrayList<>();
        lines.add(String.format(
                Locale.ROOT,
                isConfirmed
                        ? "Rewound '%s' to %s: %,d points restored, %,d reverted, %,d deleted"
                        : "Rewinding '%s' to %s would restore %,d points, revert %,d and delete %,d",
                name,
                time,
                result.restored(),
                result.reverted(),
                result.deleted()));
        if (result.expired() > 0) {
            lines.add(String.format(
                    Locale.ROOT,
                    "%,d points of that time have expired since; turn expiry off to rewind them",
                    result.expired()));
        }
        if (result.undoTime() != null) {
            lines.add("To undo this and all later writes, repeat the command with --to " + result.undoTime()
                    + (isOnlyMissing ? " and without --only-missing" : ""));
        }
        return lines.stream();
    }
}
