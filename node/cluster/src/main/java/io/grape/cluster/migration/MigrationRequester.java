package io.grape.cluster.migration;

import io.grape.codecs.sbe.ErrorCode;
import java.util.function.Consumer;

/** Accepts requests to migrate shards. */
@FunctionalInterface
public interface MigrationRequester {

    /** See {@link MigrationDriver#request}. */
    ErrorCode request(int shard, int destination, Consumer<ErrorCode> callback);
}
