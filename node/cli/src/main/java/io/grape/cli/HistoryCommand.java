package io.grape.cli;

import io.grape.client.GrapeClient;
import io.grape.client.collection.History;
import io.grape.gateway.admin.HistoryJson;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code grape collection history}: shows the times that can be read, and when points changed. */
@Command(
        name = "history",
        description =
                "Shows the earlier times that can be copied, exported or rewound to, and when the most points changed.",
        footer = {"  grape collection history films", "  grape collection history films --since \"1 hour ago\""})
final class HistoryCommand extends ClientCommand {
    /** Divides a day into minutes. */
    private static final int MAX_PERIODS = 1441;

    private static final int MAX_ROWS = 20;

    @Mixin
    private final NamedCollection collection = new NamedCollection();

    @Option(
            names = "--since",
            paramLabel = "TIME",
            converter = TimeConverter.class,
            description = "Show only later changes, in shorter periods; a time " + TimeConverter.EXAMPLES)
    private Instant since = Instant.EPOCH;

    @Override
    public Integer call() {
        String name = collection.name();
        try (GrapeClient client = options.connect()) {
            History history = client.collection(name).history();
            printer.print(() -> HistoryJson.of(history, since, MAX_PERIODS), () -> describe(name, history));
        }
        return ExitCode.OK;
    }

    private Stream<String> describe(String name, History history) {
        List<History.Changes> all = history.summarize(since, MAX_PERIODS);
        String range = history.from().isAfter(history.until())
                ? "'" + name + "' can be read as it was from " + history.from() + " on"
                : "'" + name + "' can be read as it was at any second from " + history.from() + " to "
                        + history.until();
        if (all.isEmpty()) {
            return Stream.of(range, "No points changed");
        }
        String periods = String.format(
                Locale.ROOT,
                "Changes in periods of %,d s%s. Choose a row's time to get the state before it:",
                history.period(since, MAX_PERIODS).toSeconds(),
                all.size() > MAX_ROWS ? ", the largest " + MAX_ROWS + " of " + all.size() : "");
        Stream<String> rows = all.reversed().stream()
                .sorted(Comparator.comparingLong(History.Changes::total).reversed())
                .limit(MAX_ROWS)
                .sorted(Comparator.comparing(History.Changes::time))
                .map(row -> String.format(Locale.ROOT, "%-20s %,13d %,13d", row.time(), row.written(), row.deleted()));
        return Stream.concat(
                Stream.of(range, periods, String.format(Locale.ROOT, "%-20s %13s %13s", "TIME", "WRITTEN", "DELETED")),
                rows);
    }
}
