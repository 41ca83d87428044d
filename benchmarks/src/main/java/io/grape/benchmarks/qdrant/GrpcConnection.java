package io.grape.benchmarks.qdrant;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;

/**
 * Makes unary gRPC calls over plain HTTP/2 (RFC 9113), one at a time. Response headers are not decoded: a unary call has
 * succeeded if it returns a message. A request must fit the initial flow-control window of 65,535 bytes.
 */
public final class GrpcConnection extends Connection {
    private static final int DATA = 0;
    private static final int HEADERS = 1;
    private static final int RST_STREAM = 3;
    private static final int SETTINGS = 4;
    private static final int PING = 6;
    private static final int GOAWAY = 7;
    private static final int WINDOW_UPDATE = 8;

    private static final int END_STREAM = 1;
    private static final int ACK = 1;
    private static final int END_HEADERS = 4;

    private static final short INITIAL_WINDOW_SIZE = 4;
    private static final int MAX_FRAME_BYTES = 16_384;
    private static final int RECEIVE_WINDOW_BYTES = 1 << 30;

    /** The flag for compression and the length that precede a message. */
    private static final int PREFIX_BYTES = 5;

    private final ByteArrayOutputStream response = new ByteArrayOutputStream();
    private int stream = -1;
    private long sendWindowBytes = 65_535;
    private int unacknowledgedBytes;

    /** Connects to a server that must not be silent for longer than {@code timeout} during a call. */
    public GrpcConnection(URI url, Duration timeout) {
        super(url, timeout);
    }

    @Override
    byte[] exchange(String method, byte[] message) throws IOException {
        if (stream < 0) {
            out.writeBytes("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
            writeFrame(
                    SETTINGS,
                    0,
                    0,
                    ByteBuffer.allocate(6)
                            .putShort(INITIAL_WINDOW_SIZE)
                            .putInt(RECEIVE_WINDOW_BYTES)
                            .array());
            openWindow(RECEIVE_WINDOW_BYTES);
        }
        stream += 2;
        byte[] body = ByteBuffer.allocate(PREFIX_BYTES + message.length)
                .put((byte) 0)
                .putInt(message.length)
                .put(message)
                .array();
        writeFrame(HEADERS, END_HEADERS, stream, headers(method));
        for (int from = 0; from < body.length; from += MAX_FRAME_BYTES) {
            int to = Math.min(body.length, from + MAX_FRAME_BYTES);
            while (sendWindowBytes < to - from) {
                out.flush();
                readFrame();
            }
            sendWindowBytes -= to - from;
            writeFrame(DATA, to == body.length ? END_STREAM : 0, stream, Arrays.copyOfRange(body, from, to));
        }
        response.reset();
        do {
            out.flush();
        } while (!readFrame());
        if (response.size() < PREFIX_BYTES) {
            throw new IOException("the call failed; the same request over REST may show the reason");
        }
        return Arrays.copyOfRange(response.toByteArray(), PREFIX_BYTES, response.size());
    }

    /** Encodes each header as a literal without indexing (RFC 7541, section 6.2.2). */
    private byte[] headers(String method) {
        String[] fields = {
            ":method",
            "POST",
            ":scheme",
            "http",
            ":path",
            "/" + method,
            ":authority",
            url.getAuthority(),
            "content-type",
            "application/grpc",
            "te",
            "trailers"
        };
        StringBuilder block = new StringBuilder();
        for (int i = 0; i < fields.length; i++) {
            block.append(i % 2 == 0 ? "\0" : "")
                    .append((char) fields[i].length())
                    .append(fields[i]);
        }
        return block.toString().getBytes(StandardCharsets.US_ASCII);
    }

    /** Returns whether the frame ends the response. */
    private boolean readFrame() throws IOException {
        int lengthAndType = in.readInt();
        int type = lengthAndType & 0xFF;
        int flags = in.readUnsignedByte();
        int frameStream = in.readInt();
        byte[] payload = new byte[lengthAndType >>> 8];
        in.readFully(payload);
        switch (type) {
            case DATA -> {
                response.write(payload);
                unacknowledgedBytes += payload.length;
                if (unacknowledgedBytes > RECEIVE_WINDOW_BYTES / 2) {
                    openWindow(unacknowledgedBytes);
                    unacknowledgedBytes = 0;
                }
            }
            case SETTINGS, PING -> {
                if (flags != ACK) {
                    writeFrame(type, ACK, 0, type == PING ? payload : new byte[0]);
                }
            }
            case WINDOW_UPDATE ->
                sendWindowBytes += frameStream == 0 ? ByteBuffer.wrap(payload).getInt() : 0;
            case GOAWAY -> throw new IOException("the server closed the connection");
            default -> {}
        }
        return frameStream == stream && (type == RST_STREAM || (type == HEADERS && (flags & END_STREAM) != 0));
    }

    private void openWindow(int bytes) throws IOException {
        writeFrame(
                WINDOW_UPDATE,
                0,
                0,
                ByteBuffer.allocate(Integer.BYTES).putInt(bytes).array());
    }

    private void writeFrame(int type, int flags, int frameStream, byte[] payload) throws IOException {
        out.writeInt((payload.length << 8) | type);
        out.writeByte(flags);
        out.writeInt(frameStream);
        out.write(payload);
    }
}
