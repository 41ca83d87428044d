package io.grape.cli;

import io.grape.client.Change;
import io.grape.client.ChangeFeed;
import io.grape.client.CollectionInfo;
import io.grape.client.GrapeClient;
import io.grape.client.PointIds;
import io.grape.client.Position;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code grape collection changes}: what was written to a collection, out of the logs of its groups. */
@Command(
        name = "changes",
        mixinStandardHelpOptions = true,
        description = {
            "Prints the writes to a collection that the logs still hold, one a line, group after group.",
            "With --follow it waits for more. A group's log begins where it was compacted: COMPACTED says so."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  grape collection changes words --limit 10",
            "  grape collection changes words --group 2 --from 5000 --follow --json"
        })
final class ChangesCommand implements Callable<Integer> {
    private static final Duration LOOK = Duration.ofMillis(200);

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it before call
    private CommandSpec spec;

    @Mixin
    private final ClientOptions options = new ClientOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    @Parameters(paramLabel = "NAME", description = "The collection")
    private String name = "";

    @Option(names = "--group", description = "Of this group only. Default: of all, one after the other")
    private @Nullable Integer group;

    @Option(names = "--from", paramLabel = "INDEX", description = "First log index. Default: ${DEFAULT-VALUE}")
    private long from = 1;

    @Option(names = "--limit", paramLabel = "WRITES", description = "Print so many at most. Default: all")
    private long limit = Long.MAX_VALUE;

    @Option(names = "--follow", description = "Wait for more, until Ctrl-C or --limit")
    private boolean isFollowed;

    @Override
    public Integer call() {
        PrintWriter out = spec.commandLine().getOut();
        try (GrapeClient client = options.connect()) {
            CollectionInfo collection = client.collection(name);
            List<ChangeFeed> feeds = new ArrayList<>();
            for (int id : group == null ? client.groupIds() : List.of(group)) {
                feeds.add(client.changes(new Position(id, from)));
            }
            Duration wait = isFollowed ? LOOK : Duration.ZERO;
            long left = limit;
            do {
                for (ChangeFeed feed : feeds) {
                    List<Change> page = feed.poll(wait);
                    while (left > 0 && !page.isEmpty()) {
                        for (Change change : page) {
                            if (left > 0 && change.collectionId() == collection.id()) {
                                print(out, change);
                                left--;
                            }
                        }
                        page = feed.poll(wait);
                    }
                }
            } while (isFollowed && left > 0 && !Thread.currentThread().isInterrupted());
        }
        out.flush();
        return ExitCode.OK;
    }

    private void print(PrintWriter out, Change change) {
        String kind = change.kind().name().toLowerCase(Locale.ROOT);
        List<String> ids = change.points().stream()
                .map(point -> PointIds.text(point.idMost(), point.idLeast()))
                .toList();
        if (output.isJson()) {
            OutputOptions.print(out, json -> {
                json.writeStartObject();
                json.writeNumberProperty("group", change.position().groupId());
                json.writeNumberProperty("index", change.position().index());
                json.writeStringProperty("kind", kind);
                json.writeArrayPropertyStart("ids");
                ids.forEach(json::writeString);
                json.writeEndArray();
                json.writeEndObject();
            });
        } else {
            out.println("group " + change.position().groupId() + "  index "
                    + change.position().index() + "  " + kind + "  " + String.join(" ", ids));
        }
        out.flush();
    }
}
