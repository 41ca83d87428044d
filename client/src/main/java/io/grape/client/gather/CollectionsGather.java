package io.grape.client.gather;

import io.grape.client.session.ReplyHandler;
import io.grape.codecs.sbe.CollectionsReplyDecoder;
import io.grape.codecs.sbe.CollectionsReplyEncoder;
import io.grape.codecs.sbe.ElementType;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.Metric;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

/** Combines the metadata group's list of collections with the data groups' point counts. */
public final class CollectionsGather extends Gather {
    private record Definition(int id, int dimension, Metric metric, ElementType elementType, String name) {}

    private final List<Definition> definitions = new ArrayList<>();
    private final Map<Integer, Long> pointsById = new HashMap<>();

    /** Creates a gather whose part 0 is the metadata group. */
    public CollectionsGather(ReplyHandler target, int parts) {
        super(target, CollectionsReplyDecoder.TEMPLATE_ID, parts);
    }

    @Override
    void merge(int part, DirectBuffer buffer, int offset) {
        var reply = new CollectionsReplyDecoder().wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder());
        groupId = reply.groupId();
        index = reply.index();
        for (CollectionsReplyDecoder.CollectionsDecoder entry : reply.collections()) {
            int id = entry.collectionId();
            if (part == 0) {
                definitions.add(
                        new Definition(id, entry.dimension(), entry.metric(), entry.elementType(), entry.name()));
            } else {
                pointsById.merge(id, entry.points(), Long::sum);
                entry.skipName();
            }
        }
    }

    @Override
    void finish() {
        ExpandableArrayBuffer frame = new ExpandableArrayBuffer();
        var merged = new CollectionsReplyEncoder().wrapAndApplyHeader(frame, 0, new MessageHeaderEncoder());
        merged.groupId(groupId).index(index);
        CollectionsReplyEncoder.CollectionsEncoder out = merged.collectionsCount(definitions.size());
        for (Definition entry : definitions) {
            out.next().collectionId(entry.id()).points(pointsById.getOrDefault(entry.id(), 0L));
            out.dimension(entry.dimension()).metric(entry.metric()).elementType(entry.elementType());
            out.name(entry.name());
        }
        target.onReply(merged.sbeTemplateId(), frame, 0, merged.limit());
    }
}
