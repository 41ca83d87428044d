package io.grape.cli;

import io.grape.client.GrapeClient;
import io.grape.codecs.GrapeException;
import io.grape.model.schema.RecordedModel;
import io.grape.model.schema.VectorColumn;
import io.grape.model.schema.VectorSpec;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;

/** Finds out whether a cluster can embed queries for collections that come from another one. */
final class ModelCheck {
    private ModelCheck() {}

    /** Embeds one word with each recorded model, and reports the failures. */
    static void run(GrapeClient client, Collection<String> names, Consumer<String> warnings) {
        Set<String> working = new HashSet<>();
        for (String name : names) {
            try {
                var collection = client.fixedCollection(name);
                for (VectorColumn column : collection.info().schema().columns()) {
                    String model = RecordedModel.of(column.spec());
                    if (column.spec().kind() == VectorSpec.Kind.DENSE && !model.isEmpty() && !working.contains(model)) {
                        collection.embedder().query(column.name(), RecordedModel.name(model), "dimension");
                        working.add(model);
                    }
                }
            } catch (GrapeException failure) {
                warnings.accept("collection '" + name + "' cannot be searched by text yet: " + failure.getMessage());
            }
        }
    }
}
