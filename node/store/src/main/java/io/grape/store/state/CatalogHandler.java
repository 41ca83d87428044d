package io.grape.store.state;

import io.grape.codecs.FeatureVersion;
import io.grape.codecs.GrapeException;
import io.grape.codecs.Operation;
import io.grape.codecs.PublishRequest;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.AlterCollectionDecoder;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.CreateCollectionDecoder;
import io.grape.codecs.sbe.DropCollectionDecoder;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.PublishCollectionDecoder;
import io.grape.codecs.sbe.RecordModelDecoder;
import io.grape.codecs.sbe.RenameCollectionDecoder;
import io.grape.codecs.sbe.UndropCollectionDecoder;
import io.grape.codecs.sbe.UpdateAliasesDecoder;
import io.grape.engine.trace.PlanText;
import io.grape.model.Checks;
import io.grape.model.json.Input;
import io.grape.model.legacy.VersionedJson;
import io.grape.model.log.LogDecoder;
import io.grape.model.rules.RequiredVersion;
import io.grape.model.rules.SchemaRules;
import io.grape.model.schema.AliasAction;
import io.grape.model.schema.CollectionDefinition.Drop;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Names;
import io.grape.model.schema.RecordedModel;
import io.grape.model.schema.SchemaChange;
import io.grape.store.catalog.CatalogCost;
import io.grape.store.catalog.CatalogEditor;
import io.grape.store.catalog.CatalogEntry;
import io.grape.store.catalog.CollectionDescriptor;
import io.grape.store.config.NodeLimits;
import io.grape.store.deduplication.WriteDeduplicator;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Handles the requests that change the catalog. Whether a change fits the catalog is checked only when the entry is
 * applied, so that a retry of a successful request receives its recorded outcome.
 */
final class CatalogHandler implements WriteHandler<StateMachine> {
    private static final Logger LOG = LoggerFactory.getLogger(CatalogHandler.class);

    static final List<Operation> OPERATIONS = List.of(
            Operation.CREATE_COLLECTION,
            Operation.DROP_COLLECTION,
            Operation.UNDROP_COLLECTION,
            Operation.RENAME_COLLECTION,
            Operation.PUBLISH_COLLECTION,
            Operation.ALTER_COLLECTION,
            Operation.RECORD_MODEL,
            Operation.UPDATE_ALIASES);

    /** A decoded request. */
    interface Edit {
        void applyTo(CatalogEditor editor);

        /** Runs the rules, and rejects what the decoder has ignored. Only before the log. */
        default void check() {}

        /** Returns the collection options that the request sets. */
        default Stream<ObjectNode> options() {
            return Stream.empty();
        }
    }

    private record Create(String name, CollectionSchema schema, boolean mustBeNew, Input body) implements Edit {
        @Override
        public void check() {
            body.rejectIgnored();
            SchemaRules.check(schema);
        }

        @Override
        public Stream<ObjectNode> options() {
            return Stream.of(schema.options());
        }

        @Override
        public void applyTo(CatalogEditor editor) {
            editor.create(name, schema, mustBeNew);
        }
    }

    private record Alter(int collectionId, List<SchemaChange> changes, Input body) implements Edit {
        @Override
        public void check() {
            body.rejectIgnored();
            changes.forEach(SchemaRules::check);
            changes.forEach(StrictSchemas::checkKnown);
        }

        @Override
        public Stream<ObjectNode> options() {
            return changes.stream()
                    .flatMap(change ->
                            change instanceof SchemaChange.SetOptions set ? Stream.of(set.options()) : Stream.empty());
        }

        @Override
        public void applyTo(CatalogEditor editor) {
            editor.alter(collectionId, changes);
        }
    }

    private record RecordModel(int collectionId, String vector, String identity) implements Edit {
        @Override
        public void applyTo(CatalogEditor editor) {
            editor.recordModel(collectionId, vector, identity);
        }
    }

    private record ChangeAliases(List<AliasAction> actions, Input body) implements Edit {
        @Override
        public void check() {
            body.rejectIgnored();
            actions.forEach(SchemaRules::check);
        }

        @Override
        public void applyTo(CatalogEditor editor) {
            editor.updateAliases(actions);
        }
    }

    @Override
    public int requiredVersion(RequestView request) {
        CatalogEditor.checkSize("the catalog change", request.length(), CatalogEditor.MAX_DEFINITION_BYTES);
        int declared = VersionedJson.declaredVersion(json(request));
        if (declared > FeatureVersion.LATEST) {
            return declared; // This release may not understand the content.
        }
        int computed = switch (decode(request)) {
            case Create create -> RequiredVersion.of(create.schema());
            case Alter alter -> RequiredVersion.ofAll(alter.changes(), RequiredVersion::of);
            // An older replica can decode a shorter one, and apply then rejects what the active version lacks.
            case RecordModel model when model.identity().length() > RecordedModel.MAX_CHARS -> FeatureVersion.V6;
            default -> FeatureVersion.BASELINE;
        };
        return Math.max(declared, computed);
    }

    @Override
    public ErrorCode validate(RequestView request, StateMachine state, NodeLimits limits) {
        try {
            Edit edit = decode(request);
            edit.check();
            edit.options().forEach(StrictSchemas::checkOptions);
            CollectionDescriptor target = state.catalog().live(request.collectionId());
            if (edit instanceof Alter alter && target != null) {
                CatalogCost.checkChanges(
                        alter.changes().size(), (long) target.encodedDefinition().length + request.length());
                StrictSchemas.checkIndexCount(alter.changes(), target.schema());
            }
            return ErrorCode.OK;
        } catch (GrapeException invalid) {
            return request.reject(invalid);
        }
    }

    @Override
    public void apply(RequestView request, long index, StateMachine state, WriteDeduplicator outcome) {
        applyEdit(request, index, state, outcome);
        state.catalogTrials().onApplied(request);
    }

    private static void applyEdit(RequestView request, long index, StateMachine state, WriteDeduplicator outcome) {
        Edit edit;
        try {
            edit = decode(request);
        } catch (RuntimeException unreadable) {
            state.skipWrite(unreadable);
            return;
        }
        CatalogEditor editor =
                new CatalogEditor(state.catalog(), index, state.limits().maxCollections(), state.featureVersion());
        CatalogEntry entry;
        try {
            edit.applyTo(editor);
            entry = editor.finish();
        } catch (GrapeException rejected) {
            outcome.finishRejected(request.reject(rejected));
            return;
        } catch (RuntimeException bug) {
            state.skipWrite(bug);
            return;
        }
        if (entry != null) {
            state.setCatalog(entry);
        }
        for (CollectionDescriptor evicted : editor.evicted()) {
            LOG.info(
                    "Removing a dropped collection: name={} reason=\"the limit on their number or on the size of definitions is reached\"",
                    PlanText.name(evicted.name()));
        }
        outcome.finish(editor.result());
        outcome.effects().record(index, entry != null);
    }

    static Edit decode(RequestView request) {
        int id = request.collectionId();
        return switch (request.operation()) {
            case CREATE_COLLECTION -> {
                CreateCollectionDecoder create = request.decode(new CreateCollectionDecoder());
                String name = create.name();
                Names.checkCollection(name);
                Input body = LogDecoder.catalogBody(json(request));
                yield new Create(name, LogDecoder.schema(body), create.mustBeNew() == BooleanType.TRUE, body);
            }
            case DROP_COLLECTION -> {
                DropCollectionDecoder drop = request.decode(new DropCollectionDecoder());
                if (drop.droppedRevision() != 0) {
                    yield editor -> editor.removeDropped(id, drop.droppedRevision());
                }
                Drop period =
                        drop.isPermanent() == BooleanType.TRUE ? null : period(drop.droppedAtMs(), drop.retentionMs());
                yield editor -> editor.drop(id, period);
            }
            case UNDROP_COLLECTION -> {
                String name = request.decode(new UndropCollectionDecoder()).name();
                Names.checkCollection(name);
                yield editor -> editor.undrop(id, name);
            }
            case RENAME_COLLECTION -> {
                String name = request.decode(new RenameCollectionDecoder()).name();
                Names.checkCollection(name);
                yield editor -> editor.rename(id, name);
            }
            case PUBLISH_COLLECTION -> {
                PublishCollectionDecoder message = request.decode(new PublishCollectionDecoder());
                PublishRequest publish = PublishRequest.of(message);
                publish.names().forEach(Names::checkCollection);
                Drop period = period(message.droppedAtMs(), message.retentionMs());
                yield editor -> editor.publish(id, publish, period, message.emptyCollectionId());
            }
            case ALTER_COLLECTION -> {
                Input body = LogDecoder.catalogBody(json(request));
                yield new Alter(id, LogDecoder.schemaChanges(body), body);
            }
            case RECORD_MODEL -> {
                RecordModelDecoder message = request.decode(new RecordModelDecoder());
                String vector = message.vector();
                String identity = message.identity();
                Checks.range("length of the model's identity", identity.length(), 1, RecordedModel.maxChars(identity));
                yield new RecordModel(id, vector, identity);
            }
            case UPDATE_ALIASES -> {
                Input body = LogDecoder.catalogBody(json(request));
                yield new ChangeAliases(LogDecoder.aliasActions(body), body);
            }
            default -> throw new IllegalArgumentException(request.operation() + " does not change the catalog");
        };
    }

    /** Returns the JSON in a request, or an empty string. */
    private static String json(RequestView request) {
        return switch (request.operation()) {
            case CREATE_COLLECTION -> {
                CreateCollectionDecoder create = request.decode(new CreateCollectionDecoder());
                create.skipName();
                yield create.schema();
            }
            case ALTER_COLLECTION ->
                request.decode(new AlterCollectionDecoder()).changes();
            case UPDATE_ALIASES -> request.decode(new UpdateAliasesDecoder()).actions();
            default -> "";
        };
    }

    private static @Nullable Drop period(long startMs, long retentionMs) {
        return retentionMs <= 0
                ? null
                : new Drop(Instant.ofEpochMilli(startMs), Instant.ofEpochMilli(startMs + retentionMs));
    }
}
