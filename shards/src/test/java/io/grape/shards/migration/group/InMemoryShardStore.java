package io.grape.shards.migration.group;

import io.grape.shards.migration.ContentDigest;
import io.grape.shards.migration.RowDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** In-memory store of a simulated group's live and staged rows. */
final class InMemoryShardStore implements StagingArea {
    private final boolean verifyDigests;

    /** A row and the index at which this group stored it. */
    record Row(long content, long index) {}

    final TreeMap<Long, Row> data = new TreeMap<>();
    final TreeMap<Long, TreeMap<Long, Row>> staged = new TreeMap<>();
    final List<ShardChanges.Change> spilled = new ArrayList<>();
    long index;
    private int publishedShard;

    /**
     * Creates an empty store.
     *
     * @param verifyDigests false makes all digests equal so that a guard is tested in isolation
     */
    InMemoryShardStore(boolean verifyDigests) {
        this.verifyDigests = verifyDigests;
    }

    /** A sequence of (point, content) pairs. A content of 0 denotes a deletion. */
    static final class Chunk {
        private final List<Long> words = new ArrayList<>();

        void put(long point, long content) {
            words.add(point);
            words.add(content);
        }

        void delete(long point) {
            put(point, 0);
        }

        int count() {
            return words.size() / 2;
        }

        byte[] bytes() {
            UnsafeBuffer buffer = new UnsafeBuffer(new byte[words.size() * 8]);
            for (int i = 0; i < words.size(); i++) {
                buffer.putLong(i * 8, words.get(i));
            }
            return buffer.byteArray();
        }
    }

    @Override
    public void begin(int shard, long migrationId) {
        staged.put(migrationId, new TreeMap<>());
    }

    @Override
    public void applyChunk(int shard, long migrationId, DirectBuffer rows, int offset, int length) {
        for (int position = offset; position < offset + length; position += 16) {
            long point = rows.getLong(position);
            long content = rows.getLong(position + 8);
            if (content == 0) {
                staged.get(migrationId).remove(point);
            } else {
                staged.get(migrationId).put(point, new Row(content, 0));
            }
        }
    }

    @Override
    public ContentDigest digest(int shard, long migrationId) {
        return digestIfEnabled(digestOf(staged.get(migrationId)));
    }

    @Override
    public void publish(int shard, long migrationId) {
        staged.remove(migrationId).forEach((point, row) -> data.put(point, new Row(row.content(), index)));
        publishedShard = shard;
    }

    @Override
    public Map<Integer, ContentDigest> drainPublishedDigests() {
        return Map.of(publishedShard, digestIfEnabled(digestOf(data)));
    }

    @Override
    public void discard(int shard, long migrationId) {
        staged.remove(migrationId);
    }

    ContentDigest liveDigest() {
        return digestIfEnabled(digestOf(data));
    }

    private ContentDigest digestIfEnabled(ContentDigest digest) {
        return verifyDigests ? digest : ContentDigest.EMPTY;
    }

    private ContentDigest digestOf(TreeMap<Long, Row> rows) {
        RowDigest digest = new RowDigest();
        rows.forEach((point, row) -> digest.beginRow(1, 0, point, row.content()).add());
        return digest.digest();
    }

    Map<Long, Long> contents(TreeMap<Long, Row> rows) {
        TreeMap<Long, Long> contents = new TreeMap<>();
        rows.forEach((point, row) -> contents.put(point, row.content()));
        return contents;
    }

    boolean hasStagedCopyOf(Map<Long, Long> other) {
        return staged.values().stream().anyMatch(rows -> contents(rows).equals(other));
    }

    @Override
    public int spill(int spillId, List<ShardChanges.Change> changes) {
        spilled.addAll(changes);
        return 1;
    }

    @Override
    public void discardSpill(int spillId) {
        spilled.clear();
    }
}
