package io.grape.gateway.http;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.regex.Pattern;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.jspecify.annotations.Nullable;

/** Sends a small body in one write with its length, and a large one in chunks, compressed if that helps. Not thread-safe. */
final class ReplyStream extends OutputStream {
    private static final int CHUNK_BYTES = 32 << 10;
    private static final int MIN_COMPRESSED_BYTES = 8 << 10;
    private static final Pattern NO_IDENTITY = Pattern.compile("(?i)(identity|\\*) *; *q=0\\.?0*");

    private final Bytes pending = new Bytes();
    private final Response response;
    private final IntConsumer progress;
    private final Bytes compressed = new Bytes();
    private @Nullable FastGzip gzip;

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

    /** Frees the compressor's native memory. */
    void release() {
        if (gzip != null) {
            gzip.release();
        }
    }

    private void send(boolean isLast) throws IOException {
        if (!response.isCommitted() && pending.size() >= MIN_COMPRESSED_BYTES && shouldCompress()) {
            response.getHeaders().put(HttpHeader.CONTENT_ENCODING, "gzip").add(HttpHeader.VARY, "Accept-Encoding");
            gzip = new FastGzip(compressed);
        }
        if (gzip != null) {
            pending.writeTo(gzip);
            if (isLast) {
                gzip.finish();
            }
        }
        Content.Sink.write(response, isLast, (gzip == null ? pending : compressed).view());
        progress.accept(pending.size());
        pending.reset();
        compressed.reset();
    }

    /** Most clients accept gzip by default, but on the same machine it takes longer than it saves. */
    private boolean shouldCompress() {
        Request request = response.getRequest();
        HttpFields headers = request.getHeaders();
        // Omits the codings with a weight of zero.
        List<String> accepted = headers.getQualityCSV(HttpHeader.ACCEPT_ENCODING);
        // A download has announced its length, and is compressed already.
        if (accepted.stream().noneMatch("gzip"::equalsIgnoreCase)
                || response.getHeaders().contains(HttpHeader.CONTENT_LENGTH)) {
            return false;
        }
        boolean isLocal = request.getConnectionMetaData().getRemoteSocketAddress() instanceof InetSocketAddress client
                && (client.getAddress().isLoopbackAddress()
                        || Request.getRemoteAddr(request).equals(Request.getLocalAddr(request)));
        boolean isProxied = headers.contains(HttpHeader.FORWARDED) || headers.contains(HttpHeader.X_FORWARDED_FOR);
        boolean insists =
                headers.getCSV(HttpHeader.ACCEPT_ENCODING, false).stream().anyMatch(NO_IDENTITY.asMatchPredicate());
        return !isLocal || isProxied || insists;
    }

    private static final class Bytes extends ByteArrayOutputStream {
        /** Returns the content without a copy, which is safe because writing to the response blocks. */
        ByteBuffer view() {
            return ByteBuffer.wrap(buf, 0, count);
        }
    }

    private static final class FastGzip extends GZIPOutputStream {
        FastGzip(OutputStream out) throws IOException {
            super(out, CHUNK_BYTES);
            def.setLevel(Deflater.BEST_SPEED);
        }

        void release() {
            def.end();
        }
    }
}
