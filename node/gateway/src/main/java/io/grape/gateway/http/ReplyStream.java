package io.grape.gateway.http;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.function.IntConsumer;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Response;

/** Sends a small body in one write with its length, and a large one in chunks. Not thread-safe. */
final class ReplyStream extends OutputStream {
    private static final int CHUNK_BYTES = 32 << 10;

    private final ByteArrayOutputStream pending = new ByteArrayOutputStream();
    private final Response response;
    private final IntConsumer progress;

    ReplyStream(Response response, IntConsumer progress) {
        this.response = response;
        this.progress = progress;
    }

    @Override
    public void write(int b) {
        pending.write(b);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        if (pending.size() >= CHUNK_BYTES) {
            send(false);
        }
        pending.write(bytes, offset, length);
    }

    /** Ends the response. Closing does not, so that a writer that fails cannot pass off part of a body as complete. */
    void finish() throws IOException {
        send(true);
    }

    private void send(boolean isLast) throws IOException {
        Content.Sink.write(response, isLast, ByteBuffer.wrap(pending.toByteArray()));
        progress.accept(pending.size());
        pending.reset();
    }
}
