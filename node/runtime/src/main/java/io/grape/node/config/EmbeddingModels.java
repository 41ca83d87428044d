package io.grape.node.config;

import io.grape.codecs.GrapeException;
import io.grape.common.config.SettingValue;
import io.grape.common.config.Settings;
import io.grape.model.NameSuggester;
import io.grape.model.json.PointCodec;
import io.grape.model.schema.RecordedModel;
import io.grape.server.embedding.EmbeddingModel;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The syntax of {@code embedding.models}. Errors quote no text, because it could be a misplaced secret. */
final class EmbeddingModels {
    static final String KEY = "embedding.models";

    private EmbeddingModels() {}

    static Map<String, @Nullable Object> toYaml(Record model) {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        Settings.of(model).forEach(setting -> fields.put(setting.name(), YamlValues.toYaml(setting)));
        fields.values().removeIf(value -> value == null || value.equals(""));
        return fields;
    }

    static List<EmbeddingModel> fromYaml(Object yaml, Path baseDirectory) {
        if (!(yaml instanceof List<?> items) || !items.stream().allMatch(Map.class::isInstance)) {
            throw NodeConfig.invalid(
                    KEY + ": must be a list such as [{name: minilm, url: \"http://localhost:11434/v1\"}]");
        }
        List<EmbeddingModel> models = new ArrayList<>();
        for (Object item : items) {
            try {
                EmbeddingModel model = parse((Map<?, ?>) item, baseDirectory);
                require(
                        models.stream().noneMatch(other -> other.name().equals(model.name())),
                        "its name is already in use");
                models.add(model);
            } catch (GrapeException invalid) {
                throw NodeConfig.invalid(KEY + ", entry " + (models.size() + 1) + ": " + invalid.getMessage());
            }
        }
        return List.copyOf(models);
    }

    private static EmbeddingModel parse(Map<?, ?> fields, Path baseDirectory) {
        EmbeddingModel defaults = Settings.defaults(EmbeddingModel.class);
        List<String> keys =
                Settings.of(defaults).stream().map(SettingValue::name).toList();
        for (Object key : fields.keySet()) {
            require(
                    keys.contains(String.valueOf(key)),
                    "a key is unknown; did you mean " + NameSuggester.closest(String.valueOf(key), Set.copyOf(keys))
                            + "? Valid keys: " + keys);
        }
        EmbeddingModel model = Settings.replace(EmbeddingModel.class, defaults, setting -> {
            Object value = fields.get(setting.name());
            return value == null ? setting.value() : YamlValues.fromYaml(setting, value, baseDirectory);
        });
        require(
                model.name().matches("[\\w./:@+-]+") && !PointCodec.isBm25(model.name()),
                "name must consist of letters, digits and _ . / : @ + -, and must not be that of BM25");
        require(
                isPlainUrl(model.url()),
                "url must be like http://localhost:11434/v1, without a user or a query other than api-version; put a key in api-key-file or api-key-env");
        require(model.keyFile() == null || model.keyVariable() == null, "set only one of api-key-file and api-key-env");
        require(
                model.keyVariable() == null || model.keyVariable().matches("[A-Za-z_]\\w*"),
                "api-key-env must be the name of an environment variable, not the key itself");
        require(
                model.identity().length() <= RecordedModel.MAX_CHARS,
                "name, model and document-prefix exceed " + RecordedModel.MAX_CHARS + " characters; shorten them");
        return model;
    }

    private static boolean isPlainUrl(String url) {
        try {
            return url.matches("https?://[^/@?#]+(/[^?#]*)?(\\?api-version=[\\w.-]+)?")
                    && new URI(url).getHost() != null;
        } catch (URISyntaxException invalid) {
            return false;
        }
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw NodeConfig.invalid(problem);
        }
    }
}
