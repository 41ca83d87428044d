package io.grape.model.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.codecs.FeatureVersion;
import io.grape.model.ModelException;
import io.grape.model.PayloadPath;
import io.grape.model.TextAnalysis;
import io.grape.model.Vector;
import io.grape.model.filter.Field;
import io.grape.model.filter.Filter;
import io.grape.model.legacy.VersionedJson;
import io.grape.model.log.LogDecoder;
import io.grape.model.rules.RequiredVersion;
import io.grape.model.schema.AliasAction;
import io.grape.model.schema.CollectionDefinition;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.IndexType;
import io.grape.model.schema.Metric;
import io.grape.model.schema.PayloadIndex;
import io.grape.model.schema.SchemaChange;
import io.grape.model.schema.StrictMode;
import io.grape.model.schema.VectorSpec;
import io.grape.model.update.Selector;
import io.grape.model.update.Update;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

class RequiredVersionTest {
    /** Each line names something that a log entry can hold, and the feature version that introduced it. */
    private static final String DECLARED = "logged-content.txt";

    @Test
    void everythingThatAnEntryCanHoldHasADeclaredVersion() throws IOException {
        assertThat(loggedContent())
                .as(
                        "an older replica would drop or misread what is new: make RequiredVersion return a new feature version for it, and then list it in "
                                + DECLARED)
                .containsExactlyInAnyOrderElementsOf(declaredVersions().keySet());
    }

    @Test
    void optionsAndLanguagesNeedTheirDeclaredVersions() throws IOException {
        Map<String, Integer> declared = declaredVersions();

        namedContent().forEach((name, computed) -> assertThat(computed).as(name).isEqualTo(declared.get(name)));
        assertThat(declared.values())
                .allMatch(version -> version >= FeatureVersion.BASELINE && version <= FeatureVersion.LATEST);
    }

    @Test
    void newIndexOptionsAndConditionsNeedVersion5() {
        PayloadIndex text = PayloadIndex.of(IndexType.TEXT);
        PayloadIndex code = PayloadIndex.text(TextAnalysis.DEFAULT.tokenizer(TextAnalysis.Tokenizer.CODE));
        assertThat(Stream.of(
                        text.scoring(true),
                        text.nested("o"),
                        PayloadIndex.of(IndexType.GEO).nested("o"),
                        code))
                .allMatch(index -> ofIndex(index) == FeatureVersion.V5);
        Field field = Filter.field("a");
        assertThat(Stream.of(field.substring("x"), field.text("x"), field.isNull())
                        .map(filter -> RequiredVersion.of(Update.delete(Selector.where(filter)))))
                .containsExactly(FeatureVersion.V5, FeatureVersion.BASELINE, FeatureVersion.BASELINE);
    }

    @Test
    void onlyContentBeyondTheBaselineHasAFormThatItsDecodersReject() {
        CollectionSchema schema = CollectionSchema.of(2, Metric.DOT);
        int next = FeatureVersion.BASELINE + 1;
        String declaring = CatalogCodec.requestBody(next, SchemaCodec.encode(schema));

        assertThat(CatalogCodec.encodeSchema(schema)).isEqualTo(Trees.toJson(SchemaCodec.encode(schema)));
        assertThat(VersionedJson.declaredVersion(declaring)).isEqualTo(next);
        assertThat(LogDecoder.schema(LogDecoder.catalogBody(declaring))).isEqualTo(schema);
        // Release 0.4.0 passes the whole body to these decoders.
        assertThatThrownBy(() -> LogDecoder.schema(Input.stored(Trees.fromJson(declaring))))
                .isInstanceOf(ModelException.class);
        String changes = CatalogCodec.requestBody(next, Trees.fromJson("[]"));
        assertThatThrownBy(() -> LogDecoder.schemaChanges(Input.stored(Trees.fromJson(changes))))
                .isInstanceOf(ModelException.class);
    }

    private static Set<String> loggedContent() {
        Set<String> names = new TreeSet<>(namedContent().keySet());
        // DocumentsTest shows that an entry cannot hold a document.
        Set<Class<?>> visited = new HashSet<>(Set.of(Vector.Document.class));
        Stream.of(Update.class, SchemaChange.class, AliasAction.class, CollectionDefinition.class)
                .forEach(root -> addContent(root, visited, names));
        return names;
    }

    /** Adds the records, components and constants that a type can contain. */
    private static void addContent(Type type, Set<Class<?>> visited, Set<String> names) {
        if (type instanceof ParameterizedType generic) {
            addContent(generic.getRawType(), visited, names);
            Stream.of(generic.getActualTypeArguments()).forEach(argument -> addContent(argument, visited, names));
        } else if (type instanceof Class<?> own && own.getName().startsWith("io.grape.") && visited.add(own)) {
            String name = own.getCanonicalName().substring(own.getPackageName().length() + 1);
            if (own.isEnum()) {
                names.add(name + Arrays.toString(own.getEnumConstants()));
            } else if (own.isRecord()) {
                names.add(name
                        + Stream.of(own.getRecordComponents())
                                .map(RecordComponent::getName)
                                .toList());
                Stream.of(own.getRecordComponents()).forEach(part -> addContent(part.getGenericType(), visited, names));
            } else {
                Stream.of(own.getPermittedSubclasses()).forEach(subtype -> addContent(subtype, visited, names));
            }
        }
    }

    /** Returns the content that is a string instead of a type, with the lowest version that a change which uses it needs. */
    private static Map<String, Integer> namedContent() {
        Map<String, Integer> versions = new HashMap<>();
        for (String option : SchemaCodec.COLLECTION_OPTIONS) {
            versions.put("collection option " + option, ofCollectionOptions(with(option)));
        }
        Stream.concat(
                        Stream.concat(
                                Stream.of(StrictMode.REQUIRE_TENANT_FILTER),
                                Stream.of(StrictMode.Limit.values()).map(StrictMode.Limit::member)),
                        Stream.of(StrictMode.Permission.values()).map(StrictMode.Permission::member))
                .forEach(setting -> versions.put(
                        "strict mode " + setting, ofCollectionOptions(new StrictMode(with(setting)).toOptions())));
        for (String option : SchemaCodec.VECTOR_OPTIONS) {
            int added = RequiredVersion.of(
                    new SchemaChange.AddVector("v", VectorSpec.sparse().options(with(option))));
            int configured = RequiredVersion.of(new SchemaChange.ConfigureVector("v", null, with(option)));
            versions.put("vector option " + option, Math.min(added, configured));
        }
        for (String option : SchemaCodec.INDEX_OPTIONS) {
            versions.put(
                    "index option " + option,
                    ofIndex(new PayloadIndex(
                            IndexType.KEYWORD, TextAnalysis.DEFAULT, false, false, null, with(option))));
        }
        for (String language : TextAnalysis.LANGUAGES) {
            int stemmer = ofIndex(PayloadIndex.text(TextAnalysis.DEFAULT.stemmer(language)));
            int stopwords = ofIndex(PayloadIndex.text(TextAnalysis.DEFAULT.stopwordLanguages(List.of(language))));
            versions.put("language " + language, Math.min(stemmer, stopwords));
        }
        return versions;
    }

    private static int ofCollectionOptions(ObjectNode options) {
        return Math.min(
                RequiredVersion.of(CollectionSchema.empty().options(options)),
                RequiredVersion.of(new SchemaChange.SetOptions(options)));
    }

    private static int ofIndex(PayloadIndex index) {
        return RequiredVersion.of(new SchemaChange.CreateIndex(PayloadPath.parse("a"), index));
    }

    private static ObjectNode with(String member) {
        return Trees.object().put(member, true);
    }

    private static Map<String, Integer> declaredVersions() throws IOException {
        try (InputStream file = RequiredVersionTest.class.getResourceAsStream(DECLARED)) {
            return new String(file.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .map(line -> line.split(" ", 2))
                    .collect(Collectors.toMap(columns -> columns[1], columns -> Integer.valueOf(columns[0])));
        }
    }
}
