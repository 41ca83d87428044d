package io.grape.gateway.http;

import io.grape.gateway.core.ApiException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.function.IntConsumer;
import org.eclipse.jetty.http.HttpException;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.MultiPart;
import org.eclipse.jetty.io.Content;
import org.jspecify.annotations.Nullable;

/** Streams one field of a multipart form, whatever its size. The client's file name is ignored. Not thread-safe. */
final class FormFile extends MultiPart.AbstractPartsListener {
    static final int CHUNK_BYTES = 64 << 10;

    private static final int MAX_HEADER_BYTES = 8 << 10;
    private static final int MAX_PARTS = 16;

    /** The parser swallows a listener's exceptions, so content is written after it returns. */
    private final ByteArrayOutputStream pending = new ByteArrayOutputStream();

    private final String field;
    private int matches;
    private @Nullable Throwable failure;

    FormFile(String field) {
        this.field = field;
    }

    /**
     * Copies the field's content. Call once.
     *
     * @param progress receives the size of each piece of the body
     * @throws ApiException with 400 unless the body is a complete form with exactly one such field
     * @throws IOException if {@code out} fails
     */
    void copy(String contentType, InputStream body, OutputStream out, IntConsumer progress) throws IOException {
        MultiPart.Parser parser = parser(contentType);
        byte[] bytes;
        do {
            bytes = read(body);
            progress.accept(bytes.length);
            parser.parse(bytes.length == 0 ? Content.Chunk.EOF : Content.Chunk.from(ByteBuffer.wrap(bytes), false));
            if (failure != null) {
                throw invalid("the form is malformed: " + failure.getMessage());
            }
            pending.writeTo(out);
            pending.reset();
        } while (bytes.length > 0);
        if (matches != 1) {
            throw invalid("the form has " + matches + " fields named " + field);
        }
    }

    private MultiPart.Parser parser(String contentType) {
        String boundary;
        try {
            boundary = MultiPart.extractBoundary(contentType);
        } catch (RuntimeException malformed) {
            throw invalid("the content type is malformed");
        }
        if (boundary == null || !boundary.matches("\\p{Print}{1,200}")) {
            throw invalid("the content type has no valid boundary");
        }
        MultiPart.Parser parser = new MultiPart.Parser(boundary, this);
        parser.setPartHeadersMaxLength(MAX_HEADER_BYTES);
        parser.setMaxParts(MAX_PARTS);
        return parser;
    }

    private byte[] read(InputStream body) {
        try {
            return body.readNBytes(CHUNK_BYTES);
        } catch (IOException | HttpException.RuntimeException ex) {
            throw invalid("the body cannot be read: " + ex.getMessage());
        }
    }

    private ApiException invalid(String problem) {
        return new ApiException(
                400, "Payload error: " + problem + "; send multipart/form-data with the file in the field " + field);
    }

    @Override
    public void onPartContent(Content.Chunk chunk) {
        if (field.equals(getName())) {
            ByteBuffer content = chunk.getByteBuffer().duplicate();
            byte[] bytes = new byte[content.remaining()];
            content.get(bytes);
            pending.writeBytes(bytes);
        }
    }

    @Override
    public void onPart(@Nullable String name, @Nullable String fileName, HttpFields headers) {
        if (field.equals(name)) {
            matches++;
        }
    }

    @Override
    public void onFailure(Throwable cause) {
        failure = cause;
    }
}
