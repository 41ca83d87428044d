package io.grape.simulation.node;

import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.Metric;
import io.grape.store.state.CollectionStore;
import io.grape.store.state.StoreReader;
import io.grape.store.state.StoreSearcher;
import io.grape.vectors.PointReader;
import io.grape.vectors.query.SearchParameters;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory collection store with brute-force search, which simulated replicas use instead of memory-mapped files.
 */
final class MemoryStore implements CollectionStore {
    private static final long GOLDEN_RATIO = 0x9E37_79B9_7F4A_7C15L;

    private record Key(long high, long low) {}

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Point(long version, byte[] vector, byte[] payload, long hash) {}

    private record Hit(Key key, Point point, float score) {}

    private final Map<Key, Point> points = new HashMap<>();
    private final int dimension;
    private final Metric metric;
    private long stateHash;

    MemoryStore(int dimension, Metric metric) {
        this.dimension = dimension;
        this.metric = metric;
    }

    @Override
    public void upsert(
            long idHigh,
            long idLow,
            long version,
            DirectBuffer vectors,
            int offset,
            DirectBuffer payload,
            int payloadOffset,
            int payloadLength) {
        byte[] vector = new byte[dimension * Float.BYTES];
        vectors.getBytes(offset, vector);
        byte[] bytes = new byte[payloadLength];
        payload.getBytes(payloadOffset, bytes);
        Key key = new Key(idHigh, idLow);
        Point point = new Point(version, vector, bytes, hash(key, version, vector));
        Point replaced = points.put(key, point);
        stateHash += point.hash - (replaced == null ? 0 : replaced.hash);
    }

    @Override
    public boolean delete(long idHigh, long idLow, long version) {
        Point removed = points.remove(new Key(idHigh, idLow));
        if (removed != null) {
            stateHash -= removed.hash;
        }
        return removed != null;
    }

    /** Serializes the dimension, metric and points, and returns the end offset. */
    int save(MutableDirectBuffer out, int offset) {
        out.putInt(offset, dimension);
        out.putInt(offset + 4, metric.value());
        out.putInt(offset + 8, points.size());
        int position = offset + 12;
        for (Map.Entry<Key, Point> entry : points.entrySet()) {
            Point point = entry.getValue();
            out.putLong(position, entry.getKey().high);
            out.putLong(position + 8, entry.getKey().low);
            out.putLong(position + 16, point.version);
            out.putInt(position + 24, point.payload.length);
            out.putBytes(position + 28, point.vector);
            out.putBytes(position + 28 + point.vector.length, point.payload);
            position += 28 + point.vector.length + point.payload.length;
        }
        return position;
    }

    /** Returns an empty store with the dimension and metric serialized at {@code offset}. */
    static MemoryStore empty(DirectBuffer in, int offset) {
        return new MemoryStore(in.getInt(offset), Metric.get((short) in.getInt(offset + 4)));
    }

    /** Loads the points serialized at {@code offset} and returns the end offset. */
    int load(DirectBuffer in, int offset) {
        int position = offset + 12;
        int vectorBytes = dimension * Float.BYTES;
        for (int count = in.getInt(offset + 8); count > 0; count--) {
            int payloadLength = in.getInt(position + 24);
            upsert(
                    in.getLong(position),
                    in.getLong(position + 8),
                    in.getLong(position + 16),
                    in,
                    position + 28,
                    in,
                    position + 28 + vectorBytes,
                    payloadLength);
            position += 28 + vectorBytes + payloadLength;
        }
        return position;
    }

    private static long hash(Key key, long version, byte[] vector) {
        long hash = mix(mix(mix(key.high + GOLDEN_RATIO) ^ key.low) ^ version);
        return mix(hash ^ java.util.Arrays.hashCode(vector));
    }

    private static long mix(long value) {
        long z = (value ^ (value >>> 30)) * 0xBF58_476D_1CE4_E5B9L;
        z = (z ^ (z >>> 27)) * 0x94D0_49BB_1331_11EBL;
        return z ^ (z >>> 31);
    }

    @Override
    public ErrorCode checkCapacity(long newPoints, long payloadBytes) {
        return ErrorCode.OK;
    }

    @Override
    public long size() {
        return points.size();
    }

    @Override
    public long stateHash() {
        return stateHash;
    }

    @Override
    public StoreSearcher newSearcher() {
        return new Searcher();
    }

    @Override
    public StoreReader newReader() {
        return new Reader();
    }

    @Override
    public void close() {
        points.clear();
    }

    private final class Searcher implements StoreSearcher {
        private List<Hit> hits = List.of();
        private long scanned;

        @Override
        public int search(DirectBuffer vector, int offset, int k, SearchParameters parameters) {
            List<Hit> candidates = new ArrayList<>();
            points.forEach((key, point) -> {
                Hit hit = new Hit(key, point, score(point, vector, offset));
                if (parameters.accepts(0, key.high, key.low) && !isWorse(hit.score, parameters.scoreLimit())) {
                    candidates.add(hit);
                }
            });
            Comparator<Hit> nearestFirst = metric == Metric.EUCLIDEAN
                    ? Comparator.comparingDouble(Hit::score)
                    : Comparator.comparingDouble(hit -> -hit.score);
            candidates.sort(nearestFirst
                    .thenComparing(hit -> hit.key.high, Long::compareUnsigned)
                    .thenComparing(hit -> hit.key.low, Long::compareUnsigned));
            scanned = candidates.size();
            hits = candidates.subList(0, Math.min(k, candidates.size()));
            return hits.size();
        }

        private boolean isWorse(float score, float limit) {
            return metric == Metric.EUCLIDEAN ? score > limit : score < limit;
        }

        @Override
        public boolean exact() {
            return true;
        }

        @Override
        public int ef() {
            return 0;
        }

        private float score(Point point, DirectBuffer query, int offset) {
            UnsafeBuffer row = new UnsafeBuffer(point.vector);
            double dot = 0;
            double squaredDistance = 0;
            double squaredNorm = 0;
            for (int i = 0; i < dimension; i++) {
                float a = row.getFloat(i * Float.BYTES, ByteOrder.LITTLE_ENDIAN);
                float b = query.getFloat(offset + i * Float.BYTES, ByteOrder.LITTLE_ENDIAN);
                dot += a * b;
                squaredDistance += (a - b) * (a - b);
                squaredNorm += a * a;
            }
            return switch (metric) {
                case EUCLIDEAN -> (float) Math.sqrt(squaredDistance);
                case COSINE -> (float) (dot / Math.sqrt(squaredNorm));
                default -> (float) dot;
            };
        }

        @Override
        public int count() {
            return hits.size();
        }

        @Override
        public long idHigh(int i) {
            return hits.get(i).key.high;
        }

        @Override
        public long idLow(int i) {
            return hits.get(i).key.low;
        }

        @Override
        public long version(int i) {
            return hits.get(i).point.version;
        }

        @Override
        public float score(int i) {
            return hits.get(i).score;
        }

        @Override
        public long scanned() {
            return scanned;
        }

        @Override
        public void close() {}
    }

    private final class Reader implements StoreReader {
        private Point currentPoint = new Point(0, new byte[0], new byte[0], 0);
        private @Nullable Iterator<Map.Entry<Key, Point>> iterator;
        private Key currentKey = new Key(0, 0);

        @Override
        public void rewind() {
            iterator = null;
        }

        @Override
        public PointReader.IterationResult next(int maxRows) {
            if (iterator == null) {
                iterator = List.copyOf(points.entrySet()).iterator();
            }
            if (!iterator.hasNext()) {
                return PointReader.IterationResult.END;
            }
            currentKey = iterator.next().getKey();
            return get(currentKey.high, currentKey.low)
                    ? PointReader.IterationResult.POINT
                    : PointReader.IterationResult.PAUSE;
        }

        @Override
        public long idHigh() {
            return currentKey.high;
        }

        @Override
        public long idLow() {
            return currentKey.low;
        }

        @Override
        public boolean get(long idHigh, long idLow) {
            Point point = points.get(new Key(idHigh, idLow));
            if (point != null) {
                currentPoint = point;
            }
            return point != null;
        }

        @Override
        public long version() {
            return currentPoint.version;
        }

        @Override
        public DirectBuffer vector() {
            return new UnsafeBuffer(currentPoint.vector);
        }

        @Override
        public DirectBuffer payload() {
            return new UnsafeBuffer(currentPoint.payload);
        }

        @Override
        public int payloadLength() {
            return currentPoint.payload.length;
        }

        @Override
        public void close() {}
    }
}
