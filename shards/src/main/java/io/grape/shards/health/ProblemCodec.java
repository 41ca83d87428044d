package io.grape.shards.health;

import io.grape.shards.health.Problem.Kind;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/**
 * Encodes the {@code problems} field of {@code StatusReply} and {@code HealthReport}. Thread-safe.
 *
 * <pre>
 * Schema version 5, little-endian, repeated for each problem.
 * offset  size  field         meaning
 *      0     4  nodeId        or -1
 *      4     4  groupId       or -1
 *      8     4  collectionId  or -1
 *     12     1  isLeader      0 or 1
 *     13   2+n  kind          length and UTF-8 name
 *      +   2+n  message       length and UTF-8 text
 * </pre>
 */
public final class ProblemCodec {
    private static final int MAX_BYTES = 60 << 10;
    private static final int MAX_MESSAGE_CHARS = 1000;
    private static final int FIXED_BYTES = 17;

    private ProblemCodec() {}

    /** Encodes as many problems as fit in 60 KiB. Those of leaders come first, because they decide the colour. */
    public static byte[] encode(List<Problem> problems) {
        ByteBuffer out = ByteBuffer.allocate(problems.isEmpty() ? 0 : MAX_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        for (Problem problem : problems.stream()
                .sorted(Comparator.comparing(Problem::isLeader).reversed())
                .toList()) {
            String text = problem.message();
            byte[] kind = problem.kind().name().getBytes(StandardCharsets.UTF_8);
            byte[] message = text.substring(0, Math.min(text.length(), MAX_MESSAGE_CHARS))
                    .getBytes(StandardCharsets.UTF_8);
            if (out.remaining() < FIXED_BYTES + kind.length + message.length) {
                break;
            }
            out.putInt(problem.nodeId()).putInt(problem.groupId()).putInt(problem.collectionId());
            out.put((byte) (problem.isLeader() ? 1 : 0));
            out.putShort((short) kind.length).put(kind);
            out.putShort((short) message.length).put(message);
        }
        return Arrays.copyOf(out.array(), out.position());
    }

    /** Decodes any input. A truncated problem is returned as one of kind {@code UNKNOWN}. */
    public static List<Problem> decode(byte[] bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
        List<Problem> problems = new ArrayList<>();
        try {
            while (in.hasRemaining()) {
                int nodeId = in.getInt();
                int groupId = in.getInt();
                int collectionId = in.getInt();
                boolean isLeader = in.get() != 0;
                Kind kind = kindOf(readText(in));
                problems.add(new Problem(kind, nodeId, groupId, collectionId, isLeader, readText(in)));
            }
        } catch (BufferUnderflowException truncated) {
            problems.add(
                    Problem.of(Kind.UNKNOWN, Problem.ALL, Problem.ALL, false, "a node sent a truncated health report"));
        }
        return List.copyOf(problems);
    }

    private static Kind kindOf(String name) {
        return Arrays.stream(Kind.values())
                .filter(kind -> kind.name().equals(name))
                .findAny()
                .orElse(Kind.UNKNOWN);
    }

    private static String readText(ByteBuffer in) {
        byte[] text = new byte[Short.toUnsignedInt(in.getShort())];
        in.get(text);
        return new String(text, StandardCharsets.UTF_8);
    }
}
