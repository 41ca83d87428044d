package io.grape.model.log;

import io.grape.model.PayloadPath;
import java.math.BigInteger;
import java.time.Instant;

/** The binary form of the paths and operands in operations and filters. */
final class ValueFormat {
    private static final int KEY_STEP = 0;
    private static final int INDEX_STEP = 1;
    private static final int EACH_STEP = 2;

    private static final int BOOLEAN = 0;
    private static final int STRING = 1;
    private static final int INTEGER = 2;
    private static final int DOUBLE = 3;
    private static final int BIG_INTEGER = 4;

    /** Covers the range of a double. Merely printing a number of megabytes takes minutes. */
    private static final int MAX_INTEGER_BYTES = 129;

    private ValueFormat() {}

    static void writePath(BodyWriter out, PayloadPath path) {
        out.list(path.steps(), ValueFormat::writeStep);
    }

    static PayloadPath readPath(BodyReader in) {
        return in.share(new PayloadPath(in.list(ValueFormat::readStep)));
    }

    private static void writeStep(BodyWriter out, PayloadPath.Step step) {
        switch (step) {
            case PayloadPath.Key(String name) -> out.u8(KEY_STEP).string(name);
            case PayloadPath.Index(int index) -> out.u8(INDEX_STEP).varint(index);
            case PayloadPath.Each() -> out.u8(EACH_STEP);
        }
    }

    private static PayloadPath.Step readStep(BodyReader in) {
        return switch (in.u8()) {
            case KEY_STEP -> new PayloadPath.Key(in.string());
            case INDEX_STEP -> new PayloadPath.Index(in.count());
            case EACH_STEP -> new PayloadPath.Each();
            default -> throw in.expected("the tag of a path step");
        };
    }

    static void writeScalar(BodyWriter out, Object value) {
        switch (value) {
            case Boolean bool -> out.u8(BOOLEAN).bool(bool);
            case String text -> out.u8(STRING).string(text);
            case Long integer -> out.u8(INTEGER).signed(integer);
            case Double real -> out.u8(DOUBLE).f64(real);
            default -> out.u8(BIG_INTEGER).bytes(((BigInteger) value).toByteArray());
        }
    }

    static Object readScalar(BodyReader in) {
        return switch (in.u8()) {
            case BOOLEAN -> in.bool();
            case STRING -> in.string();
            case INTEGER -> in.signed();
            case DOUBLE -> in.f64();
            case BIG_INTEGER -> {
                byte[] digits = in.bytes();
                in.require(digits.length > Long.BYTES && digits.length <= MAX_INTEGER_BYTES, "9 to 129 bytes");
                yield new BigInteger(digits);
            }
            default -> throw in.expected("the tag of a scalar");
        };
    }

    static Number readNumber(BodyReader in) {
        Object value = readScalar(in);
        in.require(value instanceof Number, "a number");
        return (Number) value;
    }

    static void writeInstant(BodyWriter out, Instant instant) {
        out.signed(instant.getEpochSecond()).varint(instant.getNano());
    }

    static Instant readInstant(BodyReader in) {
        long seconds = in.signed();
        int nanos = in.count();
        in.require(seconds >= Instant.MIN.getEpochSecond() && seconds <= Instant.MAX.getEpochSecond(), "an instant");
        in.require(nanos < 1_000_000_000, "a fraction of a second");
        return Instant.ofEpochSecond(seconds, nanos);
    }
}
