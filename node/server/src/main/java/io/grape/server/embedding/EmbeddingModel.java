package io.grape.server.embedding;

import io.grape.codecs.MessageLimits;
import io.grape.common.config.Setting;
import io.grape.model.json.Trees;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** One entry of {@code embedding.models}. It says where the secret is, and never holds it. */
public record EmbeddingModel(
        @Setting(key = "model.name", defaultValue = "", description = "What requests call the model")
        String name,

        @Setting(key = "model.url", defaultValue = "", description = "Base URL of the API, or that of its /embeddings")
        String url,

        @Setting(key = "model.model", description = "What the endpoint calls the model") @Nullable
        String model,

        @Setting(key = "model.api-key-file", description = "File that holds the bearer token") @Nullable
        Path keyFile,

        @Setting(key = "model.api-key-env", description = "Environment variable that holds it") @Nullable
        String keyVariable,

        @Setting(key = "model.query-prefix", defaultValue = "", description = "Put before each query")
        String queryPrefix,

        @Setting(key = "model.document-prefix", defaultValue = "", description = "Put before each document")
        String documentPrefix,

        @Setting(key = "model.dimensions", defaultValue = "0", min = 0, description = "Sent unless it is 0")
        int dimensions,

        @Setting(
                key = "model.batch-size",
                defaultValue = "32",
                min = 1,
                max = MessageLimits.MAX_EMBED_TEXTS,
                description = "Maximum texts per call")
        int batchSize,

        @Setting(key = "model.concurrency", defaultValue = "4", min = 1, description = "Maximum calls at once")
        int concurrency,

        @Setting(key = "model.timeout-s", defaultValue = "30", min = 1, description = "Time limit of a call")
        int timeoutSeconds) {

    /** Returns what the endpoint calls the model. */
    public String remoteName() {
        return model == null ? name : model;
    }

    /** Returns what a collection records. Nodes may reach one model at different URLs, so the URL is not part of it. */
    public String identity() {
        String prefix =
                documentPrefix.isEmpty() ? "" : ", document prefix " + Trees.toJson(Trees.scalar(documentPrefix));
        return name + " (" + remoteName() + prefix + ")";
    }
}
