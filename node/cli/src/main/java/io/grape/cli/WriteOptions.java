package io.grape.cli;

import io.grape.client.CollectionClient;
import io.grape.client.collection.WriteResult;
import io.grape.model.rules.UpdateRules;
import io.grape.model.update.Update;
import io.grape.model.update.Updates;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options shared by commands that write points. */
final class WriteOptions {
    @Mixin
    private final ShardKeyOptions shardKeys = new ShardKeyOptions();

    @Option(
            names = "--if-version",
            paramLabel = "VERSION",
            description = "Compare-and-set on one point: fail unless it has this version, or is absent if that is 0")
    private @Nullable Long version;

    @Option(names = "--atomic", description = "Fail without changing anything unless the whole write can be atomic")
    private boolean isAtomic;

    /** Applies operations as one update. */
    WriteResult apply(CollectionClient collection, List<Update> operations) {
        operations.forEach(operation -> shardKeys.requireSame(Updates.shardKeys(operation)));
        return shardKeys.select(isAtomic ? collection.atomic() : collection).update(operations);
    }

    /** Adds the condition, if there is one, to an operation. */
    Update guard(Update update) {
        Long expected = version;
        return expected == null
                ? update
                : ArgumentException.parsing("--if-version", () -> UpdateRules.check(update.ifVersion(expected)));
    }
}
