package io.grape.model.stage;

import java.util.List;
import org.agrona.DirectBuffer;

/**
 * One group's answer to the stages of a request. Between processes, it travels as a {@code QueryReply}.
 *
 * @param index a log index that the read observed
 * @param shardCount the number of shards that the results cover
 * @param shardsHash the order-independent hash of those shards
 * @param sealedShards those that are sealed for migration, 2 bytes each; not modified
 * @param results one result per stage
 */
public record GroupResult(
        long index, int shardCount, long shardsHash, DirectBuffer sealedShards, List<StageResult> results) {}
