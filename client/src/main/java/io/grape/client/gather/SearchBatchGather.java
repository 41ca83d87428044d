package io.grape.client.gather;

import io.grape.client.session.ReplyHandler;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.SearchBatchReplyDecoder;
import io.grape.codecs.sbe.SearchBatchReplyEncoder;
import io.grape.shards.ShardTable;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

/**
 * Keeps the best {@code k} hits of each query in a batch. Equal scores are ordered by group, regardless of arrival
 * order.
 */
public final class SearchBatchGather extends CoveringGather {
    private record Hit(int part, long idHigh, long idLow, float score, long version) {}

    private static final class Query {
        final List<Hit> hits = new ArrayList<>();
        long scanned;
        boolean isExact = true;
        int ef;
    }

    private final List<Query> queries = new ArrayList<>();
    private final int k;
    private final Comparator<Hit> bestFirst;

    /** Creates a gather for {@code parts} replies. If {@code isAscending}, lower scores are better. */
    public SearchBatchGather(
            ReplyHandler target, ShardTable table, int parts, int k, boolean isAscending, boolean isLinearizable) {
        super(target, SearchBatchReplyDecoder.TEMPLATE_ID, table, parts, isLinearizable);
        Comparator<Hit> byScore = Comparator.comparingDouble(Hit::score);
        this.bestFirst = (isAscending ? byScore : byScore.reversed()).thenComparingInt(Hit::part);
        this.k = k;
    }

    @Override
    void merge(int part, DirectBuffer buffer, int offset) {
        var reply = new SearchBatchReplyDecoder().wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder());
        groupId = reply.groupId();
        index = reply.index();
        addCoverage(reply.shardCount(), reply.shardsHash());
        SearchBatchReplyDecoder.QueriesDecoder results = reply.queries();
        int[] hitCounts = new int[results.count()];
        if (queries.isEmpty()) {
            Stream.generate(Query::new).limit(hitCounts.length).forEach(queries::add);
        } else if (queries.size() != hitCounts.length) {
            throw new IllegalArgumentException("expected " + queries.size() + " results, but got " + hitCounts.length);
        }
        for (int i = 0; i < hitCounts.length; i++) {
            hitCounts[i] = results.next().hitCount();
            Query query = queries.get(i);
            query.scanned += results.scanned();
            query.isExact &= results.exact() == 1;
            query.ef = Math.max(query.ef, results.ef());
        }
        SearchBatchReplyDecoder.HitsDecoder hit = reply.hits();
        for (int i = 0; i < hitCounts.length; i++) {
            List<Hit> hits = queries.get(i).hits;
            for (int j = 0; j < hitCounts[i]; j++) {
                hit.next();
                hits.add(new Hit(part, hit.id().high(), hit.id().low(), hit.score(), hit.version()));
            }
            hits.sort(bestFirst);
            hits.subList(Math.min(k, hits.size()), hits.size()).clear();
        }
    }

    @Override
    void finish() {
        if (!requireFullCoverage(new BitSet())) {
            return;
        }
        ExpandableArrayBuffer frame = new ExpandableArrayBuffer();
        var merged = new SearchBatchReplyEncoder().wrapAndApplyHeader(frame, 0, new MessageHeaderEncoder());
        merged.groupId(groupId).index(index);
        SearchBatchReplyEncoder.QueriesEncoder results = merged.queriesCount(queries.size());
        List<Hit> hits = new ArrayList<>();
        for (Query query : queries) {
            results.next().hitCount(query.hits.size()).scanned(query.scanned);
            results.exact(query.isExact ? 1 : 0).ef(query.ef);
            hits.addAll(query.hits);
        }
        SearchBatchReplyEncoder.HitsEncoder out = merged.hitsCount(hits.size());
        for (Hit hit : hits) {
            out.next().score(hit.score()).version(hit.version());
            out.id().high(hit.idHigh()).low(hit.idLow());
        }
        target.onReply(merged.sbeTemplateId(), frame, 0, merged.limit());
    }
}
