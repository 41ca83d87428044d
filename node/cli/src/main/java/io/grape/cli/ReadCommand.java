package io.grape.cli;

import io.grape.client.CollectionClient;
import io.grape.client.GrapeClient;
import io.grape.client.collection.CollectionInfo;
import io.grape.client.collection.Consistency;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** A command that reads points at a consistency level, optionally of only some shard keys. */
abstract class ReadCommand extends PointsCommand {
    @Mixin
    final ShardKeyOptions shardKeys = new ShardKeyOptions();

    @Option(
            names = "--consistency",
            paramLabel = "LEVEL",
            defaultValue = "linearizable",
            description = "Read consistency: linearizable, local or at-least:INDEX. Default: ${DEFAULT-VALUE}")
    private Consistency level = Consistency.LINEARIZABLE;

    /** Opens the collection for reading. An alias is resolved once, so that all reads see the same collection. */
    final CollectionClient open(GrapeClient client) {
        if (!level.equals(Consistency.LINEARIZABLE)) {
            return shardKeys.select(client.collection(name, level));
        }
        // Describing a collection needs every group, but a read of some keys needs only theirs.
        CollectionInfo collection = shardKeys.keys().isEmpty()
                ? client.fixedCollection(name).info()
                : client.collection(name).info();
        return shardKeys.select(client.collection(collection));
    }
}
