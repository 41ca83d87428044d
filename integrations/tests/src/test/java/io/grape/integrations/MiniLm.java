package io.grape.integrations;

import dev.langchain4j.data.embedding.Embedding;
import dev.langchain4j.data.segment.TextSegment;
import dev.langchain4j.model.embedding.EmbeddingModel;
import dev.langchain4j.model.embedding.onnx.allminilml6v2.AllMiniLmL6V2EmbeddingModel;
import dev.langchain4j.model.output.Response;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The in-process MiniLM model with a cache, because the tests embed the same few texts many times. */
final class MiniLm implements EmbeddingModel {
    static final MiniLm MODEL = new MiniLm();

    private final Map<String, Embedding> cache = new ConcurrentHashMap<>();
    private final EmbeddingModel model;

    private MiniLm() {
        System.setProperty("ai.djl.offline", "true"); // The tokenizer library would otherwise report its use.
        model = new AllMiniLmL6V2EmbeddingModel();
    }

    @Override
    public Response<List<Embedding>> embedAll(List<TextSegment> segments) {
        return Response.from(segments.stream()
                .map(segment -> cache.computeIfAbsent(
                        segment.text(), text -> model.embed(text).content()))
                .toList());
    }
}
