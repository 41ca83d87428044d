package io.grape.gateway.http;

import io.grape.gateway.core.ApiException;
import io.grape.model.ModelException;
import io.grape.model.Parsers;
import io.grape.model.json.RequestReader;
import io.grape.model.json.TreeSize;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.databind.JsonNode;

/** Buffers a request body within a shared budget, and estimates the size of its JSON tree. Not thread-safe. */
public final class JsonBody implements AutoCloseable {
    private static final int MAX_DEPTH = 160;
    static final int CHUNK_BYTES = 32 << 10;
    private static final Parsers PARSERS = Parsers.json(
                    StreamReadConstraints.builder().maxNestingDepth(MAX_DEPTH).build())
            .rejectingDuplicates()
            .with(RequestReader::withFastVectors);

    /** The parts of Jackson's messages that name its settings, which a client cannot change. */
    private static final Pattern PARSER_SETTINGS = Pattern.compile(
            "(?<=\\[)Source: [^;]*; |: enable `[^`]*` to allow|, from `[^`]*`| \\((consider enabling|not recognized as one since) .*\\)");

    /** The text of a vector is three to five times its size, so up to 4 MiB of buffers are reused. */
    private static final Deque<byte[]> FREE_BUFFERS = new LinkedBlockingDeque<>(128);

    private final List<InputStream> chunks = new ArrayList<>();
    private final List<byte[]> buffers = new ArrayList<>();
    private final TreeSize treeSize = new TreeSize();
    private final Semaphore bufferBytes;
    private int chargedBytes;
    private int length;

    /** Creates an empty body that draws on the given budget, which all requests share. */
    public JsonBody(Semaphore bufferBytes) {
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

    /** Reads the next chunk, and returns whether more may follow. */
    public boolean readChunk(InputStream in, int maxBytes) throws IOException {
        byte[] chunk = Objects.requireNonNullElseGet(FREE_BUFFERS.pollFirst(), () -> new byte[CHUNK_BYTES]);
        buffers.add(chunk);
        int count = in.readNBytes(chunk, 0, CHUNK_BYTES);
        checkLength((long) length + count, maxBytes);
        length += count;
        // Bodies of unknown length could deadlock if they waited while holding part of the budget.
        reserve(length, Duration.ZERO);
        chunks.add(new ByteArrayInputStream(chunk, 0, count));
        treeSize.add(chunk, count);
        return count == CHUNK_BYTES;
    }

    /** Waits until the budget has space for a body of the given length. */
    void reserve(long bodyBytes, Duration timeout) throws IOException {
        // The first chunk is free, so that uploads cannot shut out searches. The connection limit bounds it.
        int missing = Math.clamp(bodyBytes - CHUNK_BYTES - chargedBytes, 0, Integer.MAX_VALUE);
        try {
            if (!bufferBytes.tryAcquire(missing, timeout.toNanos(), TimeUnit.NANOSECONDS)) {
                throw new ApiException(
                        429,
                        "Rate limiting exceeded: too many large bodies are in transit; retry, or send smaller batches");
            }
        } catch (InterruptedException ex) {
            Thread.currentThread().interrupt();
            throw new IOException(ex);
        }
        chargedBytes += missing;
    }

    long treeBytes() {
        return treeSize.bytes();
    }

    /** Parses the body, or throws {@link ModelException}. An empty body gives a missing node. */
    public JsonNode parse() {
        try {
            InputStream text = new SequenceInputStream(Collections.enumeration(chunks));
            return Parsers.readDocument(PARSERS.open(text, length), RequestReader::read);
        } catch (JacksonException ex) {
            // The usual cause is UTF-16, about which the parser's message says nothing.
            if (IntStream.range(0, length).anyMatch(at -> buffers.get(at / CHUNK_BYTES)[at % CHUNK_BYTES] == 0)) {
                throw ModelException.malformed("the body contains a NUL byte; send JSON in UTF-8");
            }
            throw ModelException.malformed(
                    PARSER_SETTINGS.matcher(ex.getOriginalMessage()).replaceAll("")
                            + (ex.getLocation() == null
                                    ? ""
                                    : " at line " + ex.getLocation().getLineNr() + " column "
                                            + ex.getLocation().getColumnNr()));
        }
    }

    @Override
    public void close() {
        chunks.clear();
        buffers.forEach(FREE_BUFFERS::offerFirst);
        buffers.clear();
        bufferBytes.release(chargedBytes);
        chargedBytes = 0;
    }
}
