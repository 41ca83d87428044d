package io.grape.ingest.format;

import io.grape.codecs.sbe.ErrorCode;
import io.grape.mapping.Values;
import io.grape.model.ModelException;
import io.grape.model.Payloads;
import io.grape.model.Point;
import io.grape.model.PointId;
import io.grape.model.Vector;
import io.grape.model.key.ShardKey;
import io.grape.model.rules.ValueRules;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Mutable holder for one mapped row, which is either valid or has a rejection reason. Not thread-safe. */
public final class InputRow {
    private static final float[] NO_VECTOR = {};

    private Path file = Path.of("");
    private long number;
    private long line;
    private boolean hasId;
    private long idHigh;
    private long idLow;
    private @Nullable ShardKey shardKey;
    private float[] buffer = NO_VECTOR;
    private Map<String, Object> bufferByName = Map.of();
    private Map<String, Object> vectors = Map.of();
    private String text = "";
    private byte @Nullable [] payload;
    private @Nullable Point point;
    private ErrorCode code = ErrorCode.OK;
    private String reason = "";

    /** Releases the row's values. */
    public void clear() {
        hasId = false;
        shardKey = null;
        vectors = Map.of();
        text = "";
        payload = null;
        point = null;
        code = ErrorCode.OK;
        reason = "";
    }

    /** Makes this a row without a file. If {@code value} is null, the caller must {@link #reject} it. */
    public void set(long rowNumber, @Nullable Point value, @Nullable ShardKey key) {
        clear();
        number = rowNumber;
        shardKey = key;
        point = value;
        if (value != null) {
            id(value.id());
            payload = value.payload().isEmpty() ? null : Payloads.toBytes(value.payload());
            if (value.vectors().size() == 1 && value.vectors().get(Vector.DEFAULT_NAME) instanceof Vector.Dense dense) {
                vectors = Map.of(Vector.DEFAULT_NAME, dense.values());
            }
        }
    }

    void locate(Path rowFile, long rowNumber, long rowLine) {
        file = rowFile;
        number = rowNumber;
        line = rowLine;
    }

    void vectors(Map<String, Object> byName) {
        vectors = byName;
    }

    void text(String value) {
        text = value;
    }

    /** Returns the text to embed, which is empty if the import has no text column. */
    public String text() {
        return text;
    }

    /** Adds a {@code float[]} or a {@link Vector} to a row that has a text. */
    public void addVector(String name, Object vector) {
        vectors = new HashMap<>(vectors);
        vectors.put(name, vector);
    }

    /** Takes over the values of a row that was read ahead from a file, and is not used again. */
    public void moveFrom(InputRow other) {
        clear();
        locate(other.file, other.number, other.line);
        id(other.idHigh, other.idLow);
        hasId = other.hasId;
        shardKey = other.shardKey;
        vectors = other.vectors;
        payload = other.payload;
        reject(other.code, other.reason);
    }

    /** Makes a reused array the row's only vector, and returns it to be filled. */
    float[] claimVector(int dimension) {
        if (buffer.length != dimension) {
            buffer = new float[dimension];
            bufferByName = Map.of(Vector.DEFAULT_NAME, buffer);
        }
        vectors = bufferByName;
        return buffer;
    }

    /** Marks the row as invalid, with the code that the server would return. Only the first rejection is kept. */
    public void reject(ErrorCode errorCode, String message) {
        if (code == ErrorCode.OK) {
            code = errorCode;
            reason = message;
        }
    }

    /** Returns the file that holds the row, or the empty path. */
    public Path file() {
        return file;
    }

    /** Returns the zero-based row number within the file. */
    public long number() {
        return number;
    }

    /** Returns the 1-based line on which the row starts, or 0 if unknown. */
    public long line() {
        return line;
    }

    /** Returns whether the point id is known. Always true for a valid row. */
    public boolean hasId() {
        return hasId;
    }

    void id(PointId pointId) {
        id(pointId.high(), pointId.low());
    }

    void id(long high, long low) {
        hasId = true;
        idHigh = high;
        idLow = low;
    }

    /** Returns the id, which must be {@linkplain #hasId known}. */
    public PointId id() {
        return new PointId(idHigh, idLow);
    }

    /** Returns {@link PointId#high()} without allocating. */
    public long idHigh() {
        return idHigh;
    }

    /** Returns {@link PointId#low()} without allocating. */
    public long idLow() {
        return idLow;
    }

    void shardKey(@Nullable ShardKey key) {
        shardKey = key;
    }

    /** Returns the shard key, or null if the import has no keys. */
    public @Nullable ShardKey shardKey() {
        return shardKey;
    }

    /** Returns whether the row has a dense default vector and no other. */
    public boolean isPlain() {
        return vectors.size() == 1 && vectors.get(Vector.DEFAULT_NAME) instanceof float[];
    }

    /** Returns the dense default vector, which is empty if there is none. */
    public float[] vector() {
        return vectors.get(Vector.DEFAULT_NAME) instanceof float[] dense ? dense : NO_VECTOR;
    }

    void payload(byte[] json) {
        payload = json;
    }

    /** Returns the payload as JSON, or null. */
    public byte @Nullable [] payload() {
        return payload;
    }

    /**
     * Returns the row as a point.
     *
     * @throws ModelException if a vector is invalid
     */
    public Point point() {
        if (point == null) {
            Map<String, Vector> converted = new HashMap<>();
            vectors.forEach((name, vector) -> converted.put(
                    name,
                    switch (vector) {
                        case Values.Sparse sparse -> Vector.sparse(sparse.indices(), sparse.values());
                        case Vector given -> given;
                        case float[][] rows -> Vector.multi(rows);
                        default -> Vector.dense((float[]) vector);
                    }));
            point = ValueRules.check(
                    new Point(id(), converted, payload == null ? Payloads.empty() : Payloads.parse(payload)));
        }
        return point;
    }

    /** Returns whether the row has not been rejected. */
    public boolean isValid() {
        return code == ErrorCode.OK;
    }

    /** Returns the rejection's error code, or {@code OK} for a valid row. */
    public ErrorCode code() {
        return code;
    }

    /** Returns the rejection message, or an empty string for a valid row. */
    public String reason() {
        return reason;
    }
}
