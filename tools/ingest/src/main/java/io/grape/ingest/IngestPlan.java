package io.grape.ingest;

import io.grape.ingest.format.Inputs;
import io.grape.ingest.format.RowReader;
import io.grape.mapping.Ids;
import io.grape.model.key.ShardKey;
import java.util.HexFormat;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.UnaryOperator;

/**
 * The inputs that determine how files are parsed and batched. Equal plans produce identical batches.
 *
 * @param inputs input files
 * @param firstIds number of the first row by file identity; rows without ids in other files get UUIDs
 * @param maxBatchPoints maximum points per write
 * @param embedding adds the vectors of the texts to the rows
 */
record IngestPlan(Inputs inputs, Map<UUID, Long> firstIds, int maxBatchPoints, UnaryOperator<RowReader> embedding)
        implements RowPlan {
    @Override
    public RowReader open() {
        return embedding.apply(inputs.open(firstIds));
    }

    /**
     * Returns a digest of the plan. A run can resume only if the digest is unchanged.
     *
     * @param collectionId current collection id, included to detect a collection that was dropped and recreated
     */
    String fingerprint(int collectionId, Map<String, String> modelByVector) {
        String options = inputs.options().toString() + modelByVector;
        ShardKey key = inputs.options().shardKey();
        if (key != null) {
            // The text form abbreviates a long key.
            options += HexFormat.of().formatHex(key.toBytes());
        }
        return Ids.hash(inputs.identity() + "\n" + options + "\n" + new TreeMap<>(firstIds) + "\n" + maxBatchPoints
                        + "\n" + collectionId)
                .toString();
    }
}
