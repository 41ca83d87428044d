package io.grape.store.catalog;

import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.SetCatalogDecoder;
import io.grape.codecs.sbe.SetCatalogEncoder;
import io.grape.model.json.CatalogCodec;
import io.grape.model.log.LogDecoder;
import io.grape.model.schema.CollectionDefinition;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * One revision of the catalog, as a difference from an earlier one. Collections in neither list are removed. Immutable.
 *
 * @param revision metadata log index of the last catalog change
 * @param nextCollectionId id to assign to the next collection
 * @param changed the new and changed definitions
 * @param unchanged ids of the other collections
 */
public record CatalogEntry(
        long revision, int nextCollectionId, List<CollectionDefinition> changed, List<Integer> unchanged) {
    /** Copies the lists. */
    public CatalogEntry {
        changed = List.copyOf(changed);
        unchanged = List.copyOf(unchanged);
    }

    /** Creates an entry that contains every definition. */
    public CatalogEntry(long revision, int nextCollectionId, List<CollectionDefinition> collections) {
        this(revision, nextCollectionId, collections, List.of());
    }

    /** Encodes this revision as a {@code SetCatalog} command and returns its length in bytes. */
    public int encode(MutableDirectBuffer buffer) {
        SetCatalogEncoder encoder = new SetCatalogEncoder()
                .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .revision(revision)
                .nextCollectionId(nextCollectionId);
        SetCatalogEncoder.ChangedEncoder definitions = encoder.changedCount(changed.size());
        for (CollectionDefinition definition : changed) {
            byte[] json = CatalogCodec.encodeDefinition(definition);
            definitions.next().putDefinition(json, 0, json.length);
        }
        SetCatalogEncoder.UnchangedEncoder ids = encoder.unchangedCount(unchanged.size());
        unchanged.forEach(id -> ids.next().collectionId(id));
        return encoder.limit();
    }

    /** Decodes a {@code SetCatalog} command. */
    public static CatalogEntry decode(DirectBuffer payload, int offset) {
        SetCatalogDecoder decoder =
                new SetCatalogDecoder().wrapAndApplyHeader(payload, offset, new MessageHeaderDecoder());
        List<CollectionDefinition> changed = new ArrayList<>();
        for (SetCatalogDecoder.ChangedDecoder entry : decoder.changed()) {
            byte[] json = new byte[entry.definitionLength()];
            entry.getDefinition(json, 0, json.length);
            changed.add(LogDecoder.definition(json));
        }
        List<Integer> unchanged = new ArrayList<>();
        decoder.unchanged().forEach(entry -> unchanged.add(entry.collectionId()));
        return new CatalogEntry(decoder.revision(), decoder.nextCollectionId(), changed, unchanged);
    }
}
