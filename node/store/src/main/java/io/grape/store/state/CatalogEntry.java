package io.grape.store.state;

import io.grape.codecs.sbe.ElementType;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.SetCatalogDecoder;
import io.grape.codecs.sbe.SetCatalogEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * One revision of the catalog, as propagated from the metadata group to the data groups. Immutable.
 *
 * @param revision metadata log index of the last catalog change
 * @param nextCollectionId id to assign to the next collection
 * @param collections the schemas, by ascending id
 */
public record CatalogEntry(long revision, int nextCollectionId, List<CollectionSchema> collections) {
    /** Copies the list. */
    public CatalogEntry {
        collections = List.copyOf(collections);
    }

    /** Encodes this revision as a {@code SetCatalog} command and returns its length in bytes. */
    public int encode(MutableDirectBuffer buffer) {
        SetCatalogEncoder encoder = new SetCatalogEncoder()
                .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .revision(revision)
                .nextCollectionId(nextCollectionId);
        SetCatalogEncoder.CollectionsEncoder entry = encoder.collectionsCount(collections.size());
        for (CollectionSchema collection : collections) {
            byte[] name = collection.name().getBytes(StandardCharsets.UTF_8);
            entry.next()
                    .collectionId(collection.id())
                    .dimension(collection.dimension())
                    .metric(collection.metric())
                    .elementType(ElementType.FLOAT32)
                    .putName(name, 0, name.length);
        }
        return MessageHeaderEncoder.ENCODED_LENGTH + encoder.encodedLength();
    }

    /** Decodes a {@code SetCatalog} command. */
    static CatalogEntry decode(DirectBuffer payload, int offset) {
        SetCatalogDecoder decoder =
                new SetCatalogDecoder().wrapAndApplyHeader(payload, offset, new MessageHeaderDecoder());
        long revision = decoder.revision();
        int nextId = decoder.nextCollectionId();
        List<CollectionSchema> collections = new ArrayList<>();
        for (SetCatalogDecoder.CollectionsDecoder entry : decoder.collections()) {
            collections.add(
                    new CollectionSchema(entry.collectionId(), entry.name(), entry.dimension(), entry.metric()));
        }
        return new CatalogEntry(revision, nextId, collections);
    }
}
