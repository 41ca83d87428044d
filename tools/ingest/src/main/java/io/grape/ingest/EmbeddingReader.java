package io.grape.ingest;

import io.grape.client.Retries;
import io.grape.client.TextEmbedder;
import io.grape.codecs.GrapeException;
import io.grape.codecs.MessageLimits;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.ingest.format.InputRow;
import io.grape.ingest.format.RowReader;
import io.grape.model.Bm25;
import io.grape.model.Vector;
import io.grape.model.json.PointCodec;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;

/** Reads rows ahead, and adds the vectors of their texts. A row whose text a model refuses is rejected. Not thread-safe. */
final class EmbeddingReader implements RowReader {
    private final RowReader source;
    private final TextEmbedder embedder;
    private final Map<String, String> modelByVector;
    private final UnchangedTexts unchanged;
    private final Duration stallTimeout;
    private final Queue<InputRow> ahead = new ArrayDeque<>();

    EmbeddingReader(
            RowReader source,
            TextEmbedder embedder,
            Map<String, String> modelByVector,
            UnchangedTexts unchanged,
            Duration stallTimeout) {
        this.source = source;
        this.embedder = embedder;
        this.modelByVector = modelByVector;
        this.unchanged = unchanged;
        this.stallTimeout = stallTimeout;
    }

    @Override
    public boolean next(InputRow row) throws IOException {
        if (ahead.isEmpty()) {
            readAhead();
        }
        InputRow next = ahead.poll();
        if (next != null) {
            row.moveFrom(next);
        }
        return next != null;
    }

    private void readAhead() throws IOException {
        long chars = 0;
        while (ahead.size() < MessageLimits.MAX_EMBED_TEXTS && chars < MessageLimits.MAX_EMBED_CHARS) {
            InputRow row = new InputRow();
            if (!source.next(row)) {
                break;
            }
            ahead.add(row);
            chars += row.text().length();
        }
        for (Map.Entry<String, String> entry : modelByVector.entrySet()) {
            String vector = entry.getKey();
            String model = entry.getValue();
            List<InputRow> rows = ahead.stream().filter(InputRow::isValid).toList();
            if (PointCodec.isBm25(model)) {
                Bm25 options = rows.isEmpty() ? null : embedder.bm25Options(vector);
                rows.forEach(row -> row.addVector(vector, new Vector.Text(row.text(), options)));
            } else {
                embed(unchanged.reuse(rows, vector, model), vector, model);
            }
        }
    }

    /** The node keeps the vectors that it has computed, so a repeated request pays only for the others. */
    private void embed(List<InputRow> rows, String vector, String model) throws IOException {
        long progressNs = System.nanoTime();
        long finished = 0;
        while (true) {
            List<InputRow> valid = rows.stream().filter(InputRow::isValid).toList();
            try {
                List<float[]> vectors = embedder.documents(
                        vector, model, valid.stream().map(InputRow::text).toList());
                for (int i = 0; i < valid.size(); i++) {
                    valid.get(i).addVector(vector, vectors.get(i));
                }
                unchanged.remember(valid, vector, model, vectors);
                return;
            } catch (GrapeException failure) {
                Long position = failure.details().actual();
                boolean isRefusal = position != null && failure.code() == ErrorCode.VALIDATION_FAILED;
                if (position != null && (position > finished || isRefusal)) {
                    finished = position;
                    progressNs = System.nanoTime();
                }
                if (isRefusal) {
                    valid.get((int) finished).reject(failure.code(), String.valueOf(failure.getMessage()));
                } else {
                    pauseOrThrow(failure, System.nanoTime() - progressNs);
                }
            }
        }
    }

    private void pauseOrThrow(GrapeException failure, long stalledNs) {
        if (failure.details().retryAfterMs() < 0) {
            throw failure;
        }
        if (stalledNs > stallTimeout.toNanos()) {
            throw failure.withMessage(failure.getMessage() + ". No text was embedded for " + stallTimeout.toSeconds()
                    + " s; to wait longer, raise --stall-timeout");
        }
        Retries.DEFAULT.pause().accept(Duration.ofMillis(failure.details().retryAfterMs()));
    }

    @Override
    public double progress() throws IOException {
        return source.progress();
    }

    @Override
    public void resume(long rows, String cursor) throws IOException {
        source.resume(rows, cursor);
    }

    @Override
    public void close() {
        source.close();
    }
}
