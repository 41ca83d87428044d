package io.grape.benchmarks.vectors.data;

import java.nio.file.Path;
import java.util.Locale;

/** A model on Hugging Face that embeds the WordNet glosses. */
public enum GlossModel {
    MINILM("all-MiniLM-L6-v2", 384, ""),
    MPNET("all-mpnet-base-v2", 768, "-mpnet");

    private final String repository;
    private final int dimension;
    private final String fileSuffix;

    GlossModel(String name, int dimension, String fileSuffix) {
        this.repository = "sentence-transformers/" + name;
        this.dimension = dimension;
        this.fileSuffix = fileSuffix;
    }

    String repository() {
        return repository;
    }

    int dimension() {
        return dimension;
    }

    /** Returns the name of its dataset, such as {@code minilm-384}. */
    String setName() {
        return name().toLowerCase(Locale.ROOT) + "-" + dimension;
    }

    /** Returns the command that writes its files. */
    String command() {
        return "grape convert glosses --model " + name().toLowerCase(Locale.ROOT);
    }

    /** Returns the file of the glosses' embeddings. */
    public Path glossFile(Path workDir) {
        return workDir.resolve("glosses" + fileSuffix + ".f32");
    }

    Path questionFile(Path workDir) {
        return workDir.resolve("questions" + fileSuffix + ".f32");
    }
}
