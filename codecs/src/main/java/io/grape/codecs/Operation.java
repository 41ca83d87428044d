package io.grape.codecs;

import io.grape.codecs.sbe.AlterCollectionDecoder;
import io.grape.codecs.sbe.ChangeNodeDecoder;
import io.grape.codecs.sbe.ChangePinDecoder;
import io.grape.codecs.sbe.ChangePlacementDecoder;
import io.grape.codecs.sbe.ChangesReplyDecoder;
import io.grape.codecs.sbe.CollectionsReplyDecoder;
import io.grape.codecs.sbe.CompactCollectionDecoder;
import io.grape.codecs.sbe.CompactionReplyDecoder;
import io.grape.codecs.sbe.CreateCollectionDecoder;
import io.grape.codecs.sbe.DeleteDecoder;
import io.grape.codecs.sbe.DropCollectionDecoder;
import io.grape.codecs.sbe.EmbedDecoder;
import io.grape.codecs.sbe.EmbedReplyDecoder;
import io.grape.codecs.sbe.ExportPastRowsDecoder;
import io.grape.codecs.sbe.ExportPinnedRowsDecoder;
import io.grape.codecs.sbe.ExportRowsDecoder;
import io.grape.codecs.sbe.GetDecoder;
import io.grape.codecs.sbe.GetReplyDecoder;
import io.grape.codecs.sbe.HistoryReplyDecoder;
import io.grape.codecs.sbe.ImportRowsDecoder;
import io.grape.codecs.sbe.JoinClusterDecoder;
import io.grape.codecs.sbe.JoinReplyDecoder;
import io.grape.codecs.sbe.ListCollectionsDecoder;
import io.grape.codecs.sbe.MarkTimeDecoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.MoveShardDecoder;
import io.grape.codecs.sbe.PinReplyDecoder;
import io.grape.codecs.sbe.PlacementQueryDecoder;
import io.grape.codecs.sbe.PlacementReplyDecoder;
import io.grape.codecs.sbe.PublishCollectionDecoder;
import io.grape.codecs.sbe.PurgeCollectionDecoder;
import io.grape.codecs.sbe.PurgeReplyDecoder;
import io.grape.codecs.sbe.QueryDecoder;
import io.grape.codecs.sbe.QueryReplyDecoder;
import io.grape.codecs.sbe.ReadChangesDecoder;
import io.grape.codecs.sbe.ReadHistoryDecoder;
import io.grape.codecs.sbe.RebalanceReplyDecoder;
import io.grape.codecs.sbe.RebalanceRequestDecoder;
import io.grape.codecs.sbe.RebuildCollectionDecoder;
import io.grape.codecs.sbe.RecordBackupDecoder;
import io.grape.codecs.sbe.RecordModelDecoder;
import io.grape.codecs.sbe.RenameCollectionDecoder;
import io.grape.codecs.sbe.RouteQueryDecoder;
import io.grape.codecs.sbe.RouteReplyDecoder;
import io.grape.codecs.sbe.SearchDecoder;
import io.grape.codecs.sbe.SearchReplyDecoder;
import io.grape.codecs.sbe.StatusDecoder;
import io.grape.codecs.sbe.StatusReplyDecoder;
import io.grape.codecs.sbe.UndropCollectionDecoder;
import io.grape.codecs.sbe.UpdateAliasesDecoder;
import io.grape.codecs.sbe.UpdateDecoder;
import io.grape.codecs.sbe.UpdateReplyDecoder;
import io.grape.codecs.sbe.UpsertDecoder;
import io.grape.codecs.sbe.WriteReplyDecoder;
import io.grape.platform.HotPath;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The descriptor of each request type.
 *
 * <p>Authorization, routing, dispatch and metrics consult the descriptor instead of switching on template ids. The
 * behaviour of an operation is in its handler on the server. See "Adding an operation" in {@code CONTRIBUTING.md}.
 */
@SuppressWarnings({"ImmutableEnumChecker", "EnumOrdinal"}) // The arrays are private, read-only lookup tables.
public enum Operation {
    /** Inserts or replaces points. */
    UPSERT(
            UpsertDecoder.TEMPLATE_ID,
            WriteReplyDecoder.TEMPLATE_ID,
            Kind.WRITE,
            Role.WRITE,
            Routing.BY_POINT,
            Merge.SUM,
            "upsert"),

    /** Deletes points by id. */
    DELETE(
            DeleteDecoder.TEMPLATE_ID,
            WriteReplyDecoder.TEMPLATE_ID,
            Kind.WRITE,
            Role.WRITE,
            Routing.BY_POINT,
            Merge.SUM,
            "delete"),

    /** Applies general write operations. The client divides them by shard and addresses each part to its group. */
    UPDATE(
            UpdateDecoder.TEMPLATE_ID,
            UpdateReplyDecoder.TEMPLATE_ID,
            Kind.WRITE,
            Role.WRITE,
            Routing.ALL_SHARDS,
            Merge.NONE,
            "update"),
    /** Reads points by id. */
    GET(
            GetDecoder.TEMPLATE_ID,
            GetReplyDecoder.TEMPLATE_ID,
            Kind.READ,
            Role.READ,
            Routing.BY_POINT,
            Merge.REQUEST_ORDER,
            "get"),

    /** Finds the nearest neighbours of one vector. */
    SEARCH(
            SearchDecoder.TEMPLATE_ID,
            SearchReplyDecoder.TEMPLATE_ID,
            Kind.READ,
            Role.READ,
            Routing.ALL_SHARDS,
            Merge.TOP_K,
            "search"),

    /** Runs the stages of a query, retrieval, scroll, count or facet. */
    QUERY(
            QueryDecoder.TEMPLATE_ID,
            QueryReplyDecoder.TEMPLATE_ID,
            Kind.READ,
            Role.READ,
            Routing.ALL_SHARDS,
            Merge.CONCATENATE,
            "search"),

    /** Reads a range of points in their stored form, for a backup. */
    EXPORT_ROWS(
            ExportRowsDecoder.TEMPLATE_ID,
            QueryReplyDecoder.TEMPLATE_ID,
            Kind.READ,
            Role.READ,
            Routing.ALL_SHARDS,
            Merge.CONCATENATE),

    /** Like {@link #EXPORT_ROWS}, from a pinned state. The client addresses each group. */
    EXPORT_PINNED_ROWS(
            ExportPinnedRowsDecoder.TEMPLATE_ID,
            QueryReplyDecoder.TEMPLATE_ID,
            Kind.READ,
            Role.READ,
            Routing.ALL_SHARDS,
            Merge.NONE),
    /** Like {@link #EXPORT_ROWS}, at an earlier time. The client addresses each group. */
    EXPORT_PAST_ROWS(
            ExportPastRowsDecoder.TEMPLATE_ID,
            QueryReplyDecoder.TEMPLATE_ID,
            Kind.READ,
            Role.READ,
            Routing.ALL_SHARDS,
            Merge.NONE),
    /** Reports which earlier times of a collection one replica has. */
    READ_HISTORY(
            ReadHistoryDecoder.TEMPLATE_ID,
            HistoryReplyDecoder.TEMPLATE_ID,
            Kind.READ,
            Role.READ,
            Routing.DATA_GROUP,
            Merge.NONE),
    /** Makes a group's history final up to now. It enters the log, but changes no replicated state. */
    MARK_TIME(
            MarkTimeDecoder.TEMPLATE_ID,
            WriteReplyDecoder.TEMPLATE_ID,
            Kind.INLINE,
            Role.READ,
            Routing.DATA_GROUP,
            Merge.NONE),
    /** Pins a group's state for a backup. It enters the log, but changes no replicated state. */
    CHANGE_PIN(
            ChangePinDecoder.TEMPLATE_ID,
            PinReplyDecoder.TEMPLATE_ID,
            Kind.INLINE,
            Role.READ,
            Routing.ANY_GROUP,
            Merge.NONE),
    /** Records that a backup has succeeded. That silences an alert, so it needs more than the backup itself does. */
    RECORD_BACKUP(
            RecordBackupDecoder.TEMPLATE_ID,
            WriteReplyDecoder.TEMPLATE_ID,
            Kind.INLINE,
            Role.ADMIN,
            Routing.METADATA,
            Merge.NONE),
    /** Writes points in their stored form, for a restore. The client addresses each part to its group. */
    IMPORT_ROWS(
            ImportRowsDecoder.TEMPLATE_ID,
            WriteReplyDecoder.TEMPLATE_ID,
            Kind.WRITE,
            Role.WRITE,
            Routing.ALL_SHARDS,
            Merge.NONE),

    /** Reads committed writes from a group's log. */
    READ_CHANGES(
            ReadChangesDecoder.TEMPLATE_ID,
            ChangesReplyDecoder.TEMPLATE_ID,
            Kind.INLINE,
            Role.READ,
            Routing.DATA_GROUP,
            Merge.NONE),

    /** Creates a collection. */
    CREATE_COLLECTION(
            CreateCollectionDecoder.TEMPLATE_ID,
            WriteReplyDecoder.TEMPLATE_ID,
            Kind.WRITE,
            Role.ADMIN,
            Routing.METADATA,
            Merge.NONE,
            "collection"),

    /** Drops a collection and its points. */
    DROP_COLLECTION(
            DropCollectionDecoder.TEMPLATE_ID,
            WriteReplyDecoder.TEMPLATE_ID,
            Kind.WRITE,
            Role.ADMIN,
            Routing.METADATA,
            Merge.NONE,
            "collection"),

    /** Brings a dropped collection back. */
    UNDROP_COLLECTION(
            UndropCollectionDecoder.TEMPLATE_ID,
            WriteReplyDecoder.TEMPLATE_ID,
            Kind.WRITE,
            Role.ADMIN,
            Routing.METADATA,
            Merge.NONE),

    /** Renames a collection. */
    RENAME_COLLECTION(
            RenameCollectionDecoder.TEMPLATE_ID,
            WriteReplyDecoder.TEMPLATE_ID,
            Kind.WRITE,
            Role.ADMIN,
            Routing.METADATA,
            Merge.NONE),

    /** Gives a collection a name and aliases, optionally in place of another collection. */
    PUBLISH_COLLECTION(
            PublishCollectionDecoder.TEMPLATE_ID,
            WriteReplyDecoder.TEMPLATE_ID,
            Kind.WRITE,
            Role.ADMIN,
            Routing.METADATA,
            Merge.NONE),

    /** Changes the schema of a collection. */
    ALTER_COLLECTION(
            AlterCollectionDecoder.TEMPLATE_ID,
            WriteReplyDecoder.TEMPLATE_ID,
            Kind.WRITE,
            Role.ADMIN,
            Routing.METADATA,
            Merge.NONE,
            "collection"),
    /** Converts texts to vectors. Its handler requires write access for documents. It changes no replicated state. */
    EMBED(
            EmbedDecoder.TEMPLATE_ID,
            EmbedReplyDecoder.TEMPLATE_ID,
            Kind.INLINE,
            Role.READ,
            Routing.METADATA,
            Merge.NONE),
    /** Records the embedding model of a vector. The first write of a document does so, and thus needs no admin role. */
    RECORD_MODEL(
            RecordModelDecoder.TEMPLATE_ID,
            WriteReplyDecoder.TEMPLATE_ID,
            Kind.WRITE,
            Role.WRITE,
            Routing.METADATA,
            Merge.NONE),
    /** Changes aliases. */
    UPDATE_ALIASES(
            UpdateAliasesDecoder.TEMPLATE_ID,
            WriteReplyDecoder.TEMPLATE_ID,
            Kind.WRITE,
            Role.ADMIN,
            Routing.METADATA,
            Merge.NONE,
            "collection"),
    /** Lists the collections and their sizes. */
    LIST_COLLECTIONS(
            ListCollectionsDecoder.TEMPLATE_ID,
            CollectionsReplyDecoder.TEMPLATE_ID,
            Kind.READ,
            Role.READ,
            Routing.ALL_GROUPS,
            Merge.SUM_PER_COLLECTION),

    /** Starts or polls the compaction of a collection in one replica. It changes no replicated state. */
    COMPACT_COLLECTION(
            CompactCollectionDecoder.TEMPLATE_ID,
            CompactionReplyDecoder.TEMPLATE_ID,
            Kind.READ,
            Role.ADMIN,
            Routing.DATA_GROUP,
            Merge.NONE),
    /** Like {@link #COMPACT_COLLECTION}, but builds the graphs again. */
    REBUILD_COLLECTION(
            RebuildCollectionDecoder.TEMPLATE_ID,
            CompactionReplyDecoder.TEMPLATE_ID,
            Kind.READ,
            Role.ADMIN,
            Routing.DATA_GROUP,
            Merge.NONE),
    /** Advances the erasure of a collection's deleted data on one node. It changes no replicated state. */
    PURGE_COLLECTION(
            PurgeCollectionDecoder.TEMPLATE_ID,
            PurgeReplyDecoder.TEMPLATE_ID,
            Kind.READ,
            Role.ADMIN,
            Routing.METADATA,
            Merge.NONE),
    /** Reports the state of one replica. */
    STATUS(
            StatusDecoder.TEMPLATE_ID,
            StatusReplyDecoder.TEMPLATE_ID,
            Kind.READ,
            Role.READ,
            Routing.ANY_GROUP,
            Merge.NONE),

    /** Returns the shard table and the group leaders. */
    ROUTE_QUERY(
            RouteQueryDecoder.TEMPLATE_ID,
            RouteReplyDecoder.TEMPLATE_ID,
            Kind.READ,
            Role.READ,
            Routing.METADATA,
            Merge.NONE),

    /** Adds a node to the cluster or removes one. */
    CHANGE_NODE(
            ChangeNodeDecoder.TEMPLATE_ID,
            WriteReplyDecoder.TEMPLATE_ID,
            Kind.WRITE,
            Role.ADMIN,
            Routing.METADATA,
            Merge.NONE),

    /** Starts or aborts a shard migration. */
    MOVE_SHARD(
            MoveShardDecoder.TEMPLATE_ID,
            WriteReplyDecoder.TEMPLATE_ID,
            Kind.INLINE,
            Role.ADMIN,
            Routing.METADATA,
            Merge.NONE),

    /** Plans, controls or reports shard rebalancing. */
    REBALANCE(
            RebalanceRequestDecoder.TEMPLATE_ID,
            RebalanceReplyDecoder.TEMPLATE_ID,
            Kind.INLINE,
            Role.ADMIN,
            Routing.METADATA,
            Merge.NONE),

    /** Moves a replica, or drains or replaces a node. */
    CHANGE_PLACEMENT(
            ChangePlacementDecoder.TEMPLATE_ID,
            WriteReplyDecoder.TEMPLATE_ID,
            Kind.INLINE,
            Role.ADMIN,
            Routing.METADATA,
            Merge.NONE),

    /** Adds a node under a new id and returns its configuration. */
    JOIN_CLUSTER(
            JoinClusterDecoder.TEMPLATE_ID,
            JoinReplyDecoder.TEMPLATE_ID,
            Kind.INLINE,
            Role.ADMIN,
            Routing.METADATA,
            Merge.NONE),

    /** Reports which nodes hold each group. */
    PLACEMENT_QUERY(
            PlacementQueryDecoder.TEMPLATE_ID,
            PlacementReplyDecoder.TEMPLATE_ID,
            Kind.INLINE,
            Role.ADMIN,
            Routing.METADATA,
            Merge.NONE);

    /** How the server processes a request. */
    public enum Kind {
        /** Validated by the leader, appended to the Raft log and applied exactly once by every replica. */
        WRITE,
        /**
         * Executed by a query worker at the requested consistency level, or on local state if the message has none.
         */
        READ,
        /** Handled on the ingress thread, which owns the Raft log and the cluster controllers. */
        INLINE
    }

    /** Which groups receive a request. */
    public enum Routing {
        /**
         * The owners of the listed points. The message's first repeating group has fixed-length entries that start
         * with the id, and is followed by their shard key.
         */
        BY_POINT,
        /** Every group that owns shards. Together, the replies must cover each shard exactly once. */
        ALL_SHARDS,
        /** The metadata group and every data group. */
        ALL_GROUPS,
        /** One group chosen by the caller; by default the only data group. The node must be a member of it. */
        DATA_GROUP,
        /** One group chosen by the caller; by default the metadata group. */
        ANY_GROUP,
        /** The metadata group. */
        METADATA;

        /** Returns whether the shard table determines the groups. */
        public boolean isSharded() {
            return this == BY_POINT || this == ALL_SHARDS;
        }
    }

    /** How the client combines the replies of several groups. */
    public enum Merge {
        /** Each reply is delivered unchanged. */
        NONE,
        /** Adds the counts. */
        SUM,
        /** Adds the data groups' point counts for each collection that the metadata group lists. */
        SUM_PER_COLLECTION,
        /** Returns the points in the order of the requested ids. */
        REQUEST_ORDER,
        /** Keeps the best {@code k} hits. */
        TOP_K,
        /** Concatenates the reply frames, which the query coordinator merges on another thread. */
        CONCATENATE
    }

    /** Returned by {@link #offsetOf} if the request does not have the field. */
    public static final int NO_FIELD = -1;

    private static final @Nullable Operation[] BY_TEMPLATE = indexByTemplate();

    private final int templateId;
    private final int replyTemplateId;
    private final boolean replyHasPosition;
    private final Kind kind;
    private final Role role;
    private final Routing routing;
    private final Merge merge;
    private final @Nullable String metricLabel;
    private final int[] fieldOffsets = new int[RequestField.values().length];

    Operation(int templateId, int replyTemplateId, Kind kind, Role role, Routing routing, Merge merge) {
        this(templateId, replyTemplateId, kind, role, routing, merge, null);
    }

    Operation(
            int templateId,
            int replyTemplateId,
            Kind kind,
            Role role,
            Routing routing,
            Merge merge,
            @Nullable String metricLabel) {
        this.templateId = templateId;
        this.replyTemplateId = replyTemplateId;
        this.replyHasPosition =
                Objects.requireNonNull(MessageLayouts.of(replyTemplateId)).offsetOf("index") != null;
        this.kind = kind;
        this.role = role;
        this.routing = routing;
        this.merge = merge;
        this.metricLabel = metricLabel;
        BlockLayout layout = Objects.requireNonNull(MessageLayouts.of(templateId));
        for (RequestField field : RequestField.values()) {
            // In a request to the metadata group, groupId is an argument rather than the destination.
            boolean isArgument = field == RequestField.GROUP_ID && routing == Routing.METADATA;
            Integer offset = isArgument ? null : layout.offsetOf(field.schemaName());
            fieldOffsets[field.ordinal()] = offset == null ? NO_FIELD : MessageHeaderDecoder.ENCODED_LENGTH + offset;
        }
    }

    /** Returns the operation with the given request template id, or null if that message is not a request. */
    @HotPath
    public static @Nullable Operation of(int templateId) {
        return templateId >= 0 && templateId < BY_TEMPLATE.length ? BY_TEMPLATE[templateId] : null;
    }

    /** Returns the SBE template id of the request. */
    public int templateId() {
        return templateId;
    }

    /** Returns the SBE template id of a successful reply. */
    public int replyTemplateId() {
        return replyTemplateId;
    }

    /**
     * Returns whether the reply reports a log position, in {@code groupId} and {@code index} fields laid out as in
     * {@code WriteReply}.
     */
    public boolean replyHasPosition() {
        return replyHasPosition;
    }

    /** Returns how the server processes the request. */
    public Kind kind() {
        return kind;
    }

    /** Returns the least privileged role that may send the request. */
    public Role role() {
        return role;
    }

    /** Returns the {@link FeatureVersion} that the receiving group must have activated. */
    @HotPath
    public int minFeatureVersion() {
        return switch (this) {
            case EXPORT_PAST_ROWS, READ_HISTORY, MARK_TIME -> FeatureVersion.V6;
            case EMBED, RECORD_MODEL -> FeatureVersion.V5;
            default -> FeatureVersion.BASELINE;
        };
    }

    /** Returns which groups receive the request. */
    public Routing routing() {
        return routing;
    }

    /** Returns whether overload may reject the operation: any read of points, except those of a backup. */
    public boolean isSheddable() {
        return kind == Kind.READ && routing.isSharded() && !isExport();
    }

    /** Returns whether the operation reads points in their stored form. */
    public boolean isExport() {
        return this == EXPORT_ROWS || this == EXPORT_PINNED_ROWS || this == EXPORT_PAST_ROWS;
    }

    /** Returns how the client combines the replies of several groups. */
    public Merge merge() {
        return merge;
    }

    /** Returns the {@code kind} label in the request latency metric, or null if the operation is not timed. */
    public @Nullable String metricLabel() {
        return metricLabel;
    }

    /** Returns the offset of a field from the start of the message header, or {@link #NO_FIELD}. */
    @HotPath
    public int offsetOf(RequestField field) {
        return fieldOffsets[field.ordinal()];
    }

    private static @Nullable Operation[] indexByTemplate() {
        int maxTemplateId = 0;
        for (Operation operation : values()) {
            maxTemplateId = Math.max(maxTemplateId, operation.templateId);
        }
        @Nullable Operation[] byTemplate = new Operation[maxTemplateId + 1];
        for (Operation operation : values()) {
            byTemplate[operation.templateId] = operation;
        }
        return byTemplate;
    }
}
