package io.grape.cli;

import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.model.json.ShardKeyCodec;
import io.grape.model.json.Trees;
import io.grape.model.key.ShardKey;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

/** {@code grape collection shard-keys}: lists, creates or deletes shard keys. */
@Command(
        name = "shard-keys",
        description = {
            "Lists, creates or deletes the shard keys of a collection.",
            "The key 7 is a number, and '\"7\"' is a string."
        },
        footer = {
            "  grape collection shard-keys -c notes",
            "  grape collection shard-keys -c notes --create acme --create 7",
            "  grape collection shard-keys -c notes --delete acme --yes"
        })
final class ShardKeysCommand extends PointsCommand {
    @Option(names = "--create", paramLabel = "KEY", description = "Create this key unless it exists; may be repeated")
    private List<ShardKey> created = new ArrayList<>();

    @Option(names = "--delete", paramLabel = "KEY", description = "Delete this key and all its points")
    private @Nullable ShardKey deleted;

    @Option(names = "--yes", description = "Confirm the deletion")
    private boolean confirmed;

    @Override
    public Integer call() {
        OptionRules.of(spec).excludes("--create", "--delete").requires("--yes", "--delete");
        if (deleted != null && !confirmed) {
            throw new ArgumentException("deleting a shard key deletes all its points; pass --yes to confirm");
        }
        try (GrapeClient client = options.connect()) {
            CollectionClient collection = client.collection(name);
            if (deleted != null) {
                collection.deleteShardKey(deleted);
                printer.print(() -> Trees.object().put("deleted", 1), () -> Stream.of("Deleted shard key " + deleted));
            } else if (!created.isEmpty()) {
                long count = collection.createShardKeys(created);
                printer.print(
                        () -> Trees.object().put("created", count),
                        () -> Stream.of("Created " + count + " of " + created.size() + " shard keys"));
            } else {
                JsonNode keys = Trees.array(collection.shardKeys(), ShardKeyCodec::encodeKey);
                printer.print(() -> keys, () -> keys.valueStream().map(Trees::toJson));
            }
        }
        return ExitCode.OK;
    }
}
