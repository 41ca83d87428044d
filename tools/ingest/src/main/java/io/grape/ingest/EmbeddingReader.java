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
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Reads rows ahead, and adds the vectors of their texts. A row whose text a model refuses is rejected. Not thread-safe. */
final class EmbeddingReader implements RowReader {
    private static final long RETRY_DELAY_NS = TimeUnit.SECONDS.toNanos(1);

    private final RowReader source;
    private final TextEmbedder embedder;
    private final Map<String, String> modelByVector;
    private final Duration stallTimeout;
    private final Set<String> workingModels = new HashSet<>();
    private final Queue<InputRow> ahead = new ArrayDeque<>();

    EmbeddingReader(RowReader source, TextEmbedder embedder, Map<String, String> modelByVector, Duration stallTimeout) {
        this.source = source;
        this.embedder = embedder;
        this.modelByVector = modelByVector;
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
        modelByVector.forEach((vector, model) -> {
            List<InputRow> rows = ahead.stream().filter(InputRow::isValid).toList();
            if (PointCodec.isBm25(model)) {
                Bm25 options = rows.isEmpty() ? null : embedder.bm25Options(vector);
                rows.forEach(row -> row.addVector(vector, new Vector.Text(row.text(), options)));
            } else {
                embed(rows, vector, model);
            }
        });
    }

    /** An endpoint refuses a whole call because of one text, which bisection finds. */
    private void embed(List<InputRow> rows, String vector, String model) {
        try {
            List<float[]> vectors = awaitQuota(rows.stream().map(InputRow::text).toList(), vector, model);
            for (int i = 0; i < rows.size(); i++) {
                rows.get(i).addVector(vector, vectors.get(i));
            }
        } catch (GrapeException failure) {
            if (failure.code() != ErrorCode.VALIDATION_FAILED) {
                throw failure;
            }
            if (rows.size() == 1) {
                // Fails if the endpoint refuses every text, as it does if it does not know the model.
                if (!workingModels.contains(model)) {
                    var _ = embedder.query(vector, model, "dimension");
                    workingModels.add(model);
                }
                rows.getFirst().reject(failure.code(), String.valueOf(failure.getMessage()));
            } else {
                embed(rows.subList(0, rows.size() / 2), vector, model);
                embed(rows.subList(rows.size() / 2, rows.size()), vector, model);
            }
        }
    }

    private List<float[]> awaitQuota(List<String> texts, String vector, String model) {
        long startNs = System.nanoTime();
        return Retries.DEFAULT.repeat(() -> embedder.documents(vector, model, texts), (failure, _) -> {
            long waitedNs = System.nanoTime() - startNs;
            boolean isRepeated = failure.code() == ErrorCode.RATE_LIMITED && waitedNs <= stallTimeout.toNanos();
            return isRepeated ? Duration.ofNanos(Math.max(RETRY_DELAY_NS, waitedNs / 2)) : null;
        });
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
