package io.grape.cli.ingest.format;

import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.ModelException;
import io.grape.model.Payloads;
import io.grape.vectors.model.Column;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Mutable holder for one parsed row, reused across rows. Not thread-safe.
 *
 * <p>Invariant: a row is either valid or has a rejection reason.
 */
public final class InputRow {
    /** Largest dimension of any collection. Further elements are not stored. */
    static final int MAX_DIMENSION = Column.MAX_DIMENSION;

    private long number;
    private long line;
    private long idHigh;
    private long idLow;
    private boolean hasId;
    private boolean isIdGenerated;
    private float[] values = new float[256];
    private float[] trimmed = new float[0];
    private int dimension;
    private byte @Nullable [] payload;
    private ErrorCode code = ErrorCode.OK;
    private String reason = "";

    /** Clears the row and assigns the default id, {@code firstId + rowNumber}. */
    void reset(long rowNumber, long rowLine, long firstId) {
        number = rowNumber;
        line = rowLine;
        idHigh = 0;
        idLow = firstId + rowNumber;
        isIdGenerated = true;
        hasId = true;
        dimension = 0;
        payload = null;
        code = ErrorCode.OK;
        reason = "";
    }

    void setId(long highBits, long lowBits) {
        idHigh = highBits;
        idLow = lowBits;
        isIdGenerated = false;
        hasId = true;
    }

    /** Marks the id as unknown until an explicit id has been parsed. */
    void expectId() {
        hasId = false;
    }

    /** Accepts the default id, for a row that has no explicit id. */
    void useGeneratedId() {
        hasId = true;
    }

    /** Sets the payload. Text that is not a JSON object becomes the field {@code text} of one. */
    void payload(byte @Nullable [] bytes) {
        payload = bytes;
        if (bytes == null || isObject(bytes)) {
            return;
        }
        try {
            String text = StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString();
            payload = Payloads.toBytes(Payloads.empty().put("text", text));
        } catch (CharacterCodingException notText) {
            reject(ErrorCode.MALFORMED_REQUEST, "payload is not UTF-8 text; encode binary data in Base64");
        }
    }

    private static boolean isObject(byte[] bytes) {
        if (!new String(bytes, StandardCharsets.ISO_8859_1).stripLeading().startsWith("{")) {
            return false;
        }
        try {
            Payloads.checkText(bytes);
            return true;
        } catch (ModelException notJson) {
            return false;
        }
    }

    /** Discards the vector elements added so far. */
    void clearVector() {
        dimension = 0;
    }

    /** Appends a vector element. Elements beyond the maximum dimension are counted but not stored. */
    void add(float component) {
        if (dimension < MAX_DIMENSION) {
            if (dimension == values.length) {
                values = Arrays.copyOf(values, Math.min(MAX_DIMENSION, dimension * 2));
            }
            values[dimension] = component;
        }
        dimension++;
    }

    /**
     * Marks the row as invalid. Only the first rejection is kept.
     *
     * @param errorCode error code that the server would return
     * @param message human-readable reason
     */
    public void reject(ErrorCode errorCode, String message) {
        if (code == ErrorCode.OK) {
            code = errorCode;
            reason = message;
        }
    }

    /** Returns the zero-based row number. */
    public long number() {
        return number;
    }

    /** Returns the 1-based line on which the row starts, or 0 for binary formats. */
    public long line() {
        return line;
    }

    /** Returns whether the point id is known. Always true for a valid row. */
    public boolean hasId() {
        return hasId;
    }

    /** Returns the upper 64 bits of the id, which are zero for numeric ids. */
    public long idHigh() {
        return idHigh;
    }

    /** Returns the lower 64 bits of the id, or the numeric id. */
    public long idLow() {
        return idLow;
    }

    /** Returns the vector dimension. */
    public int dimension() {
        return dimension;
    }

    /** Returns the vector. The array is valid until the next row is read. */
    public float[] vector() {
        int length = Math.min(dimension, MAX_DIMENSION);
        if (values.length == length) {
            return values;
        }
        if (trimmed.length != length) {
            trimmed = new float[length];
        }
        System.arraycopy(values, 0, trimmed, 0, length);
        return trimmed;
    }

    /** Returns the payload, or null. */
    public byte @Nullable [] payload() {
        return payload;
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

    /** Returns whether the id is derived from the row number instead of read from the file. */
    boolean isIdGenerated() {
        return isIdGenerated;
    }
}
