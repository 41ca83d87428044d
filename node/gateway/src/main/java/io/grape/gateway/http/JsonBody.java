package io.grape.gateway.http;

import io.grape.gateway.core.ApiException;
import io.grape.model.ModelException;
import io.grape.model.json.TreeSize;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.function.IntConsumer;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Buffers a request body and estimates the size of its JSON tree. Buffers are charged as bytes arrive,
 * so announcing a large body reserves nothing. Not thread-safe.
 */
final class JsonBody implements AutoCloseable {
    private static final int MAX_DEPTH = 160;
    private static final int CHUNK_BYTES = 32 << 10;
    private static final JsonMapper JSON = new JsonMapper(JsonFactory.builder()
            .streamReadConstraints(
                    StreamReadConstraints.builder().maxNestingDepth(MAX_DEPTH).build())
            .build());

    private final List<InputStream> chunks = new ArrayList<>();
    private final TreeSize treeSize = new TreeSize();
    private final Semaphore bufferBytes;
    private int chargedBytes;

    /** Creates an empty body that draws on the given budget, which all requests share. */
    JsonBody(Semaphore bufferBytes) {
        this.bufferBytes = bufferBytes;
    }

    static void checkLength(long length, int maxBytes) {
        if (length > maxBytes) {
            throw new ApiException(
                    413,
                    "Payload error: the body has at least " + length + " bytes, but the limit is " + maxBytes
                            + "; send smaller batches");
        }
    }

    void read(InputStream in, int maxBytes, IntConsumer progress) throws IOException {
        long length = 0;
        byte[] chunk;
        do {
            chunk = in.readNBytes(CHUNK_BYTES);
            length += chunk.length;
            checkLength(length, maxBytes);
            // The first chunk is free, so that uploads cannot shut out searches. The connection limit bounds it.
            int charge = chunks.isEmpty() ? 0 : chunk.length;
            if (!bufferBytes.tryAcquire(charge)) {
                throw new ApiException(
                        429,
                        "Rate limiting exceeded: too many large bodies are in transit; retry, or send smaller batches");
            }
            chargedBytes += charge;
            chunks.add(new ByteArrayInputStream(chunk));
            estimate(chunk);
            progress.accept(chunk.length);
        } while (chunk.length == CHUNK_BYTES);
    }

    private void estimate(byte[] chunk) {
        for (byte b : chunk) {
            if (b == 0) {
                // The parser would take the body for UTF-16, whose tokens the estimate cannot follow.
                throw ModelException.malformed("the body contains a NUL byte; send JSON in UTF-8");
            }
        }
        treeSize.add(chunk);
    }

    long treeBytes() {
        return treeSize.bytes();
    }

    JsonNode parse() {
        try {
            return JSON.readTree(new SequenceInputStream(Collections.enumeration(chunks)));
        } catch (JacksonException ex) {
            throw ModelException.malformed(ex.getOriginalMessage().replaceAll("\\[Source: [^;]*; ", "[")
                    + (ex.getLocation() == null
                            ? ""
                            : " at line " + ex.getLocation().getLineNr() + " column "
                                    + ex.getLocation().getColumnNr()));
        }
    }

    @Override
    public void close() {
        chunks.clear();
        bufferBytes.release(chargedBytes);
        chargedBytes = 0;
    }
}
