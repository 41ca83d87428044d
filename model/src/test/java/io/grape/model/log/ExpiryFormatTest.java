package io.grape.model.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.codecs.FeatureVersion;
import io.grape.model.PayloadPath;
import io.grape.model.json.CatalogCodec;
import io.grape.model.schema.CollectionDefinition;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.SchemaChange;
import java.util.List;
import org.junit.jupiter.api.Test;

class ExpiryFormatTest {
    private final CollectionSchema schema = CollectionSchema.empty().withExpiry("a.until");

    @Test
    void settingIsIgnoredUntilItsFeatureVersionIsActive() {
        String json = CatalogCodec.encodeSchema(schema);
        assertThat(LogDecoder.schema(json, FeatureVersion.MAINTENANCE)).isEqualTo(schema.withoutExpiry());
        assertThat(LogDecoder.schema(json, FeatureVersion.RELEASE_0_3)).isEqualTo(schema);
    }

    @Test
    void changeIsUnknownUntilItsFeatureVersionIsActive() {
        List<SchemaChange> changes =
                List.of(new SchemaChange.SetExpiry(PayloadPath.parse("t")), new SchemaChange.SetExpiry(null));
        String json = CatalogCodec.encodeChanges(changes);
        assertThatThrownBy(() -> LogDecoder.schemaChanges(json, FeatureVersion.MAINTENANCE))
                .hasMessageContaining("the name of a schema change");
        assertThat(LogDecoder.schemaChanges(json, FeatureVersion.RELEASE_0_3)).isEqualTo(changes);
    }

    @Test
    void definitionKeepsTheSettingThroughOtherChanges() {
        var definition =
                new CollectionDefinition(1, "c", List.of(), schema.defaultEf(9).version(2), 5);
        CollectionDefinition decoded = LogDecoder.definition(CatalogCodec.encodeDefinition(definition));
        assertThat(decoded.schema().expiryField()).hasToString("a.until");
    }
}
