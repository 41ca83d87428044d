package io.grape.store.state;

import io.grape.codecs.FeatureVersion;
import io.grape.codecs.GrapeException;
import io.grape.codecs.Operation;
import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.AlterCollectionDecoder;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.CreateCollectionDecoder;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.RenameCollectionDecoder;
import io.grape.codecs.sbe.UpdateAliasesDecoder;
import io.grape.model.ModelException;
import io.grape.model.Vector;
import io.grape.model.log.LogDecoder;
import io.grape.model.schema.AliasAction;
import io.grape.model.schema.CollectionSchema;
import io.grape.model.schema.Datatype;
import io.grape.model.schema.Names;
import io.grape.model.schema.PayloadIndex;
import io.grape.model.schema.SchemaChange;
import io.grape.model.schema.Sharding;
import io.grape.model.schema.StrictMode;
import io.grape.model.schema.VectorColumn;
import io.grape.model.schema.VectorSpec;
import io.grape.store.catalog.CatalogCost;
import io.grape.store.catalog.CatalogEditor;
import io.grape.store.catalog.CatalogEntry;
import io.grape.store.catalog.CollectionDescriptor;
import io.grape.store.deduplication.WriteDeduplicator;
import io.grape.store.request.AnalysisVersions;
import io.grape.store.request.Rejections;
import java.util.List;
import java.util.stream.Stream;
import tools.jackson.databind.node.ObjectNode;

/**
 * Handles the requests that change the catalog. Whether a change fits the catalog is checked only when the entry is
 * applied, so that a retry of a successful request receives its recorded outcome.
 */
final class CatalogHandler implements WriteHandler<StateMachine> {
    static final List<Operation> OPERATIONS = List.of(
            Operation.CREATE_COLLECTION,
            Operation.DROP_COLLECTION,
            Operation.RENAME_COLLECTION,
            Operation.ALTER_COLLECTION,
            Operation.UPDATE_ALIASES);

    /** A decoded request. */
    private interface Edit {
        void applyTo(CatalogEditor editor);

        /** Returns the vectors that the request defines. */
        default Stream<VectorSpec> vectors() {
            return Stream.empty();
        }

        /** Returns the payload indexes that the request defines. */
        default Stream<PayloadIndex> indexes() {
            return Stream.empty();
        }

        /** Returns the collection options that the request sets. */
        default Stream<ObjectNode> options() {
            return Stream.empty();
        }
    }

    private record Create(String name, CollectionSchema schema, boolean mustBeNew) implements Edit {
        @Override
        public Stream<VectorSpec> vectors() {
            return schema.columns().stream().map(VectorColumn::spec);
        }

        @Override
        public Stream<PayloadIndex> indexes() {
            return schema.indexes().values().stream();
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

    private record Alter(int collectionId, List<SchemaChange> changes) implements Edit {
        @Override
        public Stream<VectorSpec> vectors() {
            return changes.stream()
                    .flatMap(change ->
                            change instanceof SchemaChange.AddVector add ? Stream.of(add.spec()) : Stream.empty());
        }

        @Override
        public Stream<PayloadIndex> indexes() {
            return changes.stream()
                    .flatMap(change -> change instanceof SchemaChange.CreateIndex create
                            ? Stream.of(create.index())
                            : Stream.empty());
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

    @Override
    public ErrorCode validate(RequestView request, StateMachine state, WriteLimits limits) {
        try {
            CatalogEditor.checkSize("the catalog change", request.length(), CatalogEditor.MAX_DEFINITION_BYTES);
            Edit edit = decode(request, limits.node().maxDimension(), FeatureVersion.LATEST);
            if (state.featureVersion() < FeatureVersion.RELEASE_0_3
                    && edit.vectors().anyMatch(spec -> spec.datatype() == Datatype.TURBO4)) {
                throw Rejections.inactiveFeature("datatype turbo4", state.featureVersion());
            }
            edit.options().forEach(options -> StrictSchemas.checkOptions(options, state.featureVersion()));
            edit.indexes().forEach(index -> AnalysisVersions.checkIndex(index, state.featureVersion()));
            if (edit instanceof Create create
                    && create.schema().sharding() == Sharding.BY_KEY
                    && state.featureVersion() < FeatureVersion.RELEASE_0_3) {
                throw Rejections.inactiveFeature("custom sharding", state.featureVersion());
            }
            if (setsExpiry(edit) && state.featureVersion() < FeatureVersion.RELEASE_0_3) {
                throw Rejections.inactiveFeature("expiry", state.featureVersion());
            }
            CollectionDescriptor target = state.catalog().byId(request.collectionId());
            if (edit instanceof Alter alter && target != null) {
                CatalogCost.checkChanges(
                        alter.changes().size(), (long) target.encodedDefinition().length + request.length());
                StrictSchemas.checkIndexCount(alter.changes(), target.schema());
            }
            // A replica that cannot create the files of a committed collection must stop.
            if (request.operation() == Operation.CREATE_COLLECTION
                    && !limits.disk().fitsEmptyStore()) {
                return request.reject(
                        ErrorCode.STORAGE_FULL,
                        "creating a collection " + limits.disk().describeShortage(0));
            }
            return ErrorCode.OK;
        } catch (GrapeException invalid) {
            return reject(request, invalid);
        }
    }

    @Override
    public void apply(RequestView request, long index, StateMachine state, WriteDeduplicator outcome) {
        CatalogEditor editor =
                new CatalogEditor(state.catalog(), index, state.limits().maxCollections());
        CatalogEntry entry;
        try {
            // The configured maximum may differ between replicas, so only the leader checks it.
            decode(request, Vector.MAX_DIMENSION, state.featureVersion()).applyTo(editor);
            entry = editor.finish();
            if (entry != null && state.featureVersion() >= FeatureVersion.RELEASE_0_3) {
                CatalogCost.checkValues(state.catalog(), entry);
            } else if (entry != null
                    && entry.changed().stream()
                            .anyMatch(changed -> changed.schema().options().has(StrictMode.OPTION))) {
                // Release 0.2.0 rejects the option as unknown.
                throw ModelException.malformed("strict mode is not supported; remove " + StrictMode.OPTION);
            }
        } catch (GrapeException rejected) {
            outcome.finishRejected(reject(request, rejected));
            return;
        }
        if (entry != null) {
            state.setCatalog(entry);
        }
        outcome.finish(editor.result());
        outcome.effects().record(index, entry != null);
    }

    private static Edit decode(RequestView request, int maxDimension, int featureVersion) {
        int id = request.collectionId();
        return switch (request.operation()) {
            case CREATE_COLLECTION -> {
                CreateCollectionDecoder create = request.decode(new CreateCollectionDecoder());
                String name = create.name();
                Names.checkCollection(name);
                CollectionSchema schema = LogDecoder.schema(create.schema(), featureVersion);
                schema.columns().forEach(column -> checkDimension(column.spec(), maxDimension));
                yield new Create(name, schema, create.mustBeNew() == BooleanType.TRUE);
            }
            case DROP_COLLECTION -> editor -> editor.drop(id);
            case RENAME_COLLECTION -> {
                String name = request.decode(new RenameCollectionDecoder()).name();
                Names.checkCollection(name);
                yield editor -> editor.rename(id, name);
            }
            case ALTER_COLLECTION -> {
                List<SchemaChange> changes = LogDecoder.schemaChanges(
                        request.decode(new AlterCollectionDecoder()).changes(), featureVersion);
                for (SchemaChange change : changes) {
                    if (change instanceof SchemaChange.AddVector add) {
                        checkDimension(add.spec(), maxDimension);
                    }
                }
                yield new Alter(id, changes);
            }
            case UPDATE_ALIASES -> {
                List<AliasAction> actions = LogDecoder.aliasActions(
                        request.decode(new UpdateAliasesDecoder()).actions());
                yield editor -> editor.updateAliases(actions);
            }
            default -> throw new IllegalArgumentException(request.operation() + " does not change the catalog");
        };
    }

    private static boolean setsExpiry(Edit edit) {
        return (edit instanceof Create create && create.schema().expiryField() != null)
                || (edit instanceof Alter alter
                        && alter.changes().stream().anyMatch(SchemaChange.SetExpiry.class::isInstance));
    }

    private static void checkDimension(VectorSpec spec, int maxDimension) {
        if (spec.dimension() > maxDimension) {
            throw ModelException.invalid("dimension is " + spec.dimension() + ", but must be between 1 and "
                    + maxDimension + " (limits.max-dimension); use vectors with a dimension in that range");
        }
    }

    private static ErrorCode reject(RequestView request, GrapeException cause) {
        return request.reject(cause.code(), String.valueOf(cause.getMessage()));
    }
}
