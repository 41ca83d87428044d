package io.grape.cluster.metadata;

import io.grape.codecs.Operation;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.RecordBackupDecoder;
import io.grape.codecs.sbe.RemoveDroppedDecoder;
import io.grape.platform.HotPath;
import io.grape.store.catalog.Catalog;
import io.grape.store.catalog.CatalogEditor;
import io.grape.store.catalog.CatalogEntry;
import io.grape.store.catalog.CollectionDescriptor;
import io.grape.store.request.Replies;
import io.grape.store.state.ReplicaStores;
import io.grape.store.state.StateLimits;
import io.grape.store.state.StateMachine;
import io.grape.store.state.WriteHandlers;
import io.grape.store.storage.CollectionStore;
import java.util.Map;
import java.util.function.IntFunction;
import org.agrona.DirectBuffer;

/** The state machine of the metadata group: the catalog and the {@link ClusterState}. The getters are thread-safe. */
public final class MetadataStateMachine extends StateMachine {
    private final ClusterState cluster;
    private final Replies replies;
    private final WriteHandlers<MetadataStateMachine> handlers = new WriteHandlers<>(
            this, routing -> !routing.isSharded(), Map.of(Operation.CHANGE_NODE, ChangeNodeHandler::new));
    private volatile Catalog<CollectionDescriptor> catalog = Catalog.empty();

    /**
     * Creates the state before the first entry. The cluster state and limits must be equal on all replicas.
     *
     * @param replies receives the outcome of each write
     */
    public MetadataStateMachine(ClusterState cluster, Replies replies, StateLimits limits) {
        super(ReplicaStores.none(), replies, limits);
        this.cluster = cluster;
        this.replies = replies;
    }

    /** Returns the nodes, the shard table and the placement. */
    public ClusterState cluster() {
        return cluster;
    }

    @Override
    @HotPath
    public Catalog<CollectionDescriptor> catalog() {
        return catalog;
    }

    @Override
    @HotPath
    public WriteHandlers<?> handlers() {
        return handlers;
    }

    @Override
    protected void updateCatalog(CatalogEntry update) {
        catalog = catalog().apply(update, CollectionDescriptor::new);
    }

    /** An older node may have joined, or a member been rolled back, since the command was proposed. */
    @Override
    protected boolean mayActivate(int version) {
        return version <= cluster.maxFeatureVersion();
    }

    @Override
    protected boolean applyCommand(int templateId, long index, DirectBuffer payload, int offset, int length) {
        if (templateId == RemoveDroppedDecoder.TEMPLATE_ID) {
            removeDropped(
                    new RemoveDroppedDecoder().wrapAndApplyHeader(payload, offset, new MessageHeaderDecoder()), index);
            return true;
        }
        if (templateId == RecordBackupDecoder.TEMPLATE_ID) {
            var backup = new RecordBackupDecoder().wrapAndApplyHeader(payload, offset, new MessageHeaderDecoder());
            cluster.recordBackup(backup.timeMs());
            replies.written(backup.sessionId(), backup.correlationId(), index, 1, false);
            return true;
        }
        return cluster.apply(templateId, index, payload, offset, length);
    }

    private void removeDropped(RemoveDroppedDecoder command, long index) {
        var editor = new CatalogEditor(catalog, index, limits().maxCollections(), featureVersion());
        editor.removeDropped(command.collectionId(), command.droppedRevision());
        CatalogEntry entry = editor.finish();
        if (entry != null) {
            setCatalog(entry);
        }
    }

    @Override
    protected byte[] saveGroupState() {
        return cluster.save();
    }

    @Override
    protected void loadGroupState(
            long index, CatalogEntry saved, byte[] groupState, IntFunction<CollectionStore> storesById) {
        cluster.load(groupState);
        updateCatalog(saved);
    }

    @Override
    protected long groupHash() {
        return catalog.hash(_ -> 0) + 31 * cluster.hash();
    }
}
