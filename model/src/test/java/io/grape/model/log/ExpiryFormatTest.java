package io.grape.model.log;

import static org.assertj.core.api.Assertions.assertThat;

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
    void settingSurvivesTheLog() {
        String json = CatalogCodec.encodeSchema(schema);
        assertThat(LogDecoder.schema(LogDecoder.catalogBody(json))).isEqualTo(schema);
    }

    @Test
    void changesSurviveTheLog() {
        List<SchemaChange> changes =
                List.of(new SchemaChange.SetExpiry(PayloadPath.parse("t")), new SchemaChange.SetExpiry(null));
        String json = CatalogCodec.encodeChanges(changes);
        assertThat(LogDecoder.schemaChanges(LogDecoder.catalogBody(json))).isEqualTo(changes);
    }

    @Test
    void definitionKeepsTheSettingThroughOtherChanges() {
        var definition =
                new CollectionDefinition(1, "c", List.of(), schema.defaultEf(9).version(2), 5);
        CollectionDefinition decoded = LogDecoder.definition(CatalogCodec.encodeDefinition(definition));
        assertThat(decoded.schema().expiryField()).hasToString("a.until");
    }
}
