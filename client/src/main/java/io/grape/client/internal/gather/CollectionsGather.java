package io.grape.client.internal.gather;

import io.grape.client.internal.session.ReplyHandler;
import io.grape.codecs.sbe.CollectionsReplyDecoder;
import io.grape.codecs.sbe.CollectionsReplyEncoder;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.model.json.CatalogCodec;
import io.grape.model.json.RecallCodec;
import io.grape.model.schema.MeasuredRecall;
import io.grape.model.stage.CollectionCounts;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

/** Combines the metadata group's definitions of collections with the data groups' counts. */
public final class CollectionsGather extends Gather {
    /** Replaces {@code minRevision} if counts are missing, because a group has already dropped a listed collection. */
    public static final long OUTDATED = -1;

    private final Map<Integer, String> definitions = new TreeMap<>();
    private final Map<Integer, CollectionCounts> counts = new HashMap<>();
    private final Map<Integer, Set<String>> automaticIndexes = new HashMap<>();
    private final Map<Integer, List<MeasuredRecall>> recall = new HashMap<>();
    private String callerKeys = "";
    private long revision;
    private long minRevision = Long.MAX_VALUE;

    /** The ids of the collections in each catalog revision that a data group has reported. */
    private final NavigableMap<Long, Set<Integer>> idsByRevision = new TreeMap<>();

    /** Creates a gather whose part 0 is the metadata group. */
    public CollectionsGather(ReplyHandler target, int parts) {
        super(target, CollectionsReplyDecoder.TEMPLATE_ID);
        expect(parts);
    }

    @Override
    void merge(int part, DirectBuffer buffer, int offset) {
        var reply = new CollectionsReplyDecoder().wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder());
        groupId = reply.groupId();
        index = reply.index();
        minRevision = Math.min(minRevision, reply.minRevision());
        if (part == 0) {
            revision = reply.revision();
        }
        Set<Integer> ids = idsByRevision.computeIfAbsent(reply.revision(), unused -> new TreeSet<>());
        for (CollectionsReplyDecoder.CollectionsDecoder entry : reply.collections()) {
            if (part == 0) {
                definitions.put(entry.collectionId(), entry.definition());
            } else {
                counts.merge(
                        entry.collectionId(),
                        new CollectionCounts(
                                entry.points(),
                                entry.bytes(),
                                entry.unindexedVectors(),
                                entry.unindexedPayloads(),
                                List.of(),
                                List.of()),
                        CollectionCounts::plus);
                entry.skipDefinition();
                ids.add(entry.collectionId());
            }
        }
        CatalogCodec.decodeAutomaticIndexes(reply.automaticIndexes()).forEach((id, paths) -> {
            Set<String> union = new TreeSet<>(paths);
            union.addAll(automaticIndexes.getOrDefault(id, Set.of()));
            automaticIndexes.put(id, union);
        });
        RecallCodec.decodeById(reply.recall())
                .forEach((id, measured) -> recall.merge(id, measured, MeasuredRecall::worstOf));
        if (part == 0) {
            callerKeys = reply.callerKeys();
        }
    }

    @Override
    void finish() {
        ExpandableArrayBuffer frame = new ExpandableArrayBuffer();
        var merged = new CollectionsReplyEncoder().wrapAndApplyHeader(frame, 0, new MessageHeaderEncoder());
        boolean isCurrent = idsByRevision.tailMap(revision, false).values().stream()
                .allMatch(ids -> ids.containsAll(definitions.keySet()));
        merged.groupId(groupId).index(index).revision(revision).minRevision(isCurrent ? minRevision : OUTDATED);
        CollectionsReplyEncoder.CollectionsEncoder out = merged.collectionsCount(definitions.size());
        definitions.forEach((id, definition) -> {
            CollectionCounts sum = counts.getOrDefault(id, CollectionCounts.NONE);
            out.next()
                    .collectionId(id)
                    .points(sum.points())
                    .bytes(sum.bytes())
                    .unindexedVectors(sum.unindexedVectors())
                    .unindexedPayloads(sum.unindexedPayloads())
                    .definition(definition);
        });
        merged.automaticIndexes(CatalogCodec.encodeAutomaticIndexes(automaticIndexes))
                .recall(RecallCodec.encodeById(recall))
                .callerKeys(callerKeys);
        target.onReply(merged.sbeTemplateId(), frame, 0, merged.limit());
    }
}
