package io.grape.benchmarks.placement;

import io.grape.benchmarks.report.Report;
import io.grape.benchmarks.report.Report.Column;
import io.grape.shards.ShardGroup;
import io.grape.shards.ShardRouter;
import io.grape.shards.ShardTable;
import io.grape.store.group.OwnedShards;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/** Whether a client, every node and the specification put a key in the same place, and whether the places fill evenly. */
public final class RoutingAgreement {
    private static final int[] SHARDS = {1024, 4096, 16_384};
    private static final int GROUPS = 5;
    private static final int COLLECTION = 7;
    private static final int SHIFT = 32;

    private RoutingAgreement() {}

    /**
     * Routes keys.
     *
     * @param keys of each kind: in sequence, shifted by 32 bits, random of 128 bits
     */
    public static Report run(int keys) {
        Report report = new Report(
                "routing: one owner by all, and how even the hash is",
                List.of(
                        Column.lower("client and specification differ", 0),
                        Column.lower("nodes and specification differ", 0),
                        new Column("chi-square in sequence, sigma", 2),
                        new Column("shifted, sigma", 2),
                        new Column("random, sigma", 2)));
        report.fact("keys", String.format(Locale.ROOT, "%,d of each kind", keys))
                .fact("bars", "nobody differs; chi-square within [-4, 4] sigma")
                .fact("client", "ShardRouter, as every client and every node routes with")
                .fact("nodes", "OwnedShards of each of " + GROUPS + " groups, as a write is judged when it is applied");
        for (int shards : SHARDS) {
            report.row("S = " + shards, figures(shards, keys));
        }
        return report;
    }

    private static double[] figures(int shards, int keys) {
        ShardTable table = table(shards);
        ShardRouter router = new ShardRouter(table);
        OwnedShards[] nodes = IntStream.range(0, GROUPS)
                .mapToObj(group -> new OwnedShards(group, table))
                .toArray(OwnedShards[]::new);
        SpecifiedHash specified = new SpecifiedHash();
        SplittableRandom random = new SplittableRandom(shards);
        int bits = Integer.numberOfTrailingZeros(shards);
        long clientDiffers = 0;
        long nodesDiffer = 0;
        long[][] counts = new long[3][shards];
        for (int key = 0; key < keys; key++) {
            long[] least = {key, (long) key << SHIFT, random.nextLong()};
            for (int kind = 0; kind < least.length; kind++) {
                long most = kind == 2 ? random.nextLong() : 0;
                int shard = (int) (specified.hash(COLLECTION, most, least[kind]) >>> (Long.SIZE - bits));
                int owner = table.groupOf(shard);
                counts[kind][shard]++;
                clientDiffers += router.groupOf(COLLECTION, most, least[kind]) == owner ? 0 : 1;
                OwnedShards judge = nodes[owner];
                boolean isOwned = judge.shardOf(COLLECTION, most, least[kind]) == shard && judge.owns(shard);
                nodesDiffer += isOwned && !nodes[(owner + 1) % GROUPS].owns(shard) ? 0 : 1;
            }
        }
        return new double[] {
            clientDiffers, nodesDiffer, sigmas(counts[0], keys), sigmas(counts[1], keys), sigmas(counts[2], keys)
        };
    }

    private static ShardTable table(int shards) {
        SplittableRandom random = new SplittableRandom(1);
        short[] owners = new short[shards];
        long[] epochs = new long[shards];
        for (int shard = 0; shard < shards; shard++) {
            owners[shard] = (short) random.nextInt(GROUPS);
            epochs[shard] = ShardTable.FIRST_EPOCH;
        }
        List<ShardGroup> groups = IntStream.range(0, GROUPS)
                .mapToObj(group -> new ShardGroup(group, group, List.of(group)))
                .toList();
        return new ShardTable(ShardTable.FIRST_EPOCH, owners, epochs, groups);
    }

    /** Pearson's chi-square, in standard deviations from its mean. */
    private static double sigmas(long[] counts, int keys) {
        double expected = (double) keys / counts.length;
        double chiSquare = 0;
        for (long count : counts) {
            chiSquare += (count - expected) * (count - expected) / expected;
        }
        double degrees = counts.length - 1;
        return (chiSquare - degrees) / Math.sqrt(2 * degrees);
    }
}
