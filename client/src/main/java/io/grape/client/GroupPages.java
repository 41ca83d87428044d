package io.grape.client;

import io.grape.client.RowTransfer.GroupPage;
import io.grape.client.internal.routing.ClientRequest;
import io.grape.client.internal.routing.ExportRange;
import io.grape.client.internal.routing.RequestRouter;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.QueryReplyDecoder;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntFunction;
import org.agrona.DirectBuffer;

/** Reads pages of a state that does not change, with one request for each group. Thread-safe. */
final class GroupPages {
    private final RequestRouter router;
    private final Map<Integer, CachedPage> cache = new ConcurrentHashMap<>();

    /** The rows of a shard key are in one group, so the other groups would send the same page until that key ends. */
    private record CachedPage(ExportRange range, GroupPage page) {
        boolean answers(ExportRange next) {
            return range.withRows()
                    && next.equals(new ExportRange(next.from(), range.until(), range.pageBytes(), true))
                    && next.from().compareTo(range.from()) >= 0
                    && (page.rows().isEmpty()
                            || next.from().compareTo(page.rows().getFirst().id()) <= 0);
        }
    }

    GroupPages(RequestRouter router) {
        this.router = router;
    }

    /** @param requests encodes the request for a group */
    List<GroupPage> read(ExportRange range, Set<Integer> groupIds, IntFunction<ClientRequest> requests) {
        router.checkNotPollingThread();
        Map<Integer, CompletableFuture<GroupPage>> replies = new TreeMap<>();
        for (int groupId : groupIds) {
            CachedPage cached = cache.get(groupId);
            replies.put(
                    groupId,
                    cached != null && cached.answers(range)
                            ? CompletableFuture.completedFuture(cached.page())
                            : router.call(requests.apply(groupId), (buffer, offset, at) -> decode(buffer, offset)));
        }
        Map<Integer, GroupPage> pages = ClusterSnapshot.awaitAll(replies);
        pages.forEach((groupId, page) -> cache.put(groupId, new CachedPage(range, page)));
        return List.copyOf(pages.values());
    }

    private static GroupPage decode(DirectBuffer buffer, int offset) {
        var reply = new QueryReplyDecoder().wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder());
        reply.skipSealedShards();
        byte[] body = new byte[reply.bodyLength()];
        reply.getBody(body, 0, body.length);
        return GroupPage.decode(ByteBuffer.wrap(body));
    }
}
