package io.grape.reads.control;

import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.CollectionsReplyEncoder;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.ListCollectionsDecoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.common.security.Principal;
import io.grape.engine.filter.Expiry;
import io.grape.model.json.CatalogCodec;
import io.grape.model.json.RecallCodec;
import io.grape.model.key.ShardKey;
import io.grape.model.schema.MeasuredRecall;
import io.grape.model.stage.CollectionCounts;
import io.grape.reads.points.ReadHandler;
import io.grape.reads.points.ReadMeter;
import io.grape.store.catalog.Catalog;
import io.grape.store.catalog.CollectionDescriptor;
import io.grape.store.group.HostedGroup;
import io.grape.store.group.HostedGroups;
import io.grape.store.request.ResponseSender;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.EpochClock;

/** Lists the collections that the caller may access, with the number of points that the group holds for each. */
public record ListCollectionsHandler(EpochClock expiryClock, ResponseSender replies) implements ReadHandler {
    @Override
    public ErrorCode execute(RequestView request, HostedGroup group, ReadMeter meter) {
        long index = group.appliedIndex().getAsLong();
        boolean isMetadata = group.groupId() == HostedGroups.METADATA;
        Catalog<?> catalog =
                isMetadata ? group.state().catalog() : group.state().stores().collections();
        ListCollectionsDecoder list = request.decode(new ListCollectionsDecoder());
        boolean listsDropped = list.listsDropped() == BooleanType.TRUE;
        String name = list.name();
        Principal caller = replies.principal(request.sessionId());
        if (isMetadata && !Listings.mayAsk(catalog, name, caller)) {
            return request.reject(ErrorCode.FORBIDDEN, caller.describeDenial("access to '%.255s'".formatted(name)));
        }
        // During a change, a data group may resolve the name differently, so it reports all of its counts.
        List<? extends CollectionDescriptor> all = Listings.accessible(
                listsDropped ? catalog.dropped() : Listings.live(catalog, isMetadata ? name : ""), caller);
        ExpandableArrayBuffer reply = new ExpandableArrayBuffer();
        CollectionsReplyEncoder collections = new CollectionsReplyEncoder()
                .wrapAndApplyHeader(reply, 0, new MessageHeaderEncoder())
                .sessionId(request.sessionId())
                .correlationId(request.correlationId())
                .groupId(group.groupId())
                .index(index)
                .revision(catalog.revision())
                .minRevision(catalog.revision());
        CollectionsReplyEncoder.CollectionsEncoder entries = collections.collectionsCount(all.size());
        long timeMs = listsDropped ? Expiry.NO_TIME : expiryClock.time();
        Map<Integer, List<String>> automatic = new TreeMap<>();
        Map<Integer, List<MeasuredRecall>> recall = new TreeMap<>();
        Map<Integer, List<ShardKey>> callerKeys = new TreeMap<>();
        for (CollectionDescriptor collection : all) {
            List<ShardKey> keys = Listings.callerKeys(collection, caller);
            callerKeys.put(collection.id(), keys);
            byte[] definition = collection.encodedDefinition();
            CollectionCounts counts = Listings.counts(group, collection.id(), keys, timeMs, meter);
            entries.next()
                    .collectionId(collection.id())
                    .points(counts.points())
                    .bytes(counts.bytes())
                    .unindexedVectors(counts.unindexedVectors())
                    .unindexedPayloads(counts.unindexedPayloads())
                    .putDefinition(definition, 0, isMetadata ? definition.length : 0);
            automatic.put(collection.id(), counts.automaticIndexes());
            recall.put(collection.id(), counts.recall());
        }
        collections
                .automaticIndexes(CatalogCodec.encodeAutomaticIndexes(automatic))
                .recall(RecallCodec.encodeById(recall))
                .callerKeys(CatalogCodec.encodeCallerKeys(callerKeys));
        replies.send(request.sessionId(), reply, collections.limit());
        return ErrorCode.OK;
    }
}
