package io.grape.model.json;

import io.grape.model.query.FacetCount;
import io.grape.model.query.GroupsRequest;
import io.grape.model.query.Hit;
import io.grape.model.query.MatrixRequest;
import io.grape.model.query.PayloadSelector;
import io.grape.model.query.RetrieveRequest;
import io.grape.model.query.ScrollRequest;
import io.grape.model.query.VectorSelector;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The conversions that only a REST client needs. They complete the round trips of the server's codecs. */
final class ClientSyntax {
    private ClientSyntax() {}

    static ObjectNode encodeRetrieve(RetrieveRequest request) {
        return QueryCodec.putSelectors(
                QueryCodec.putShardKey(
                        Trees.object("ids", Trees.array(request.ids(), PointCodec::encodeId)), request.shardKey()),
                request.withPayload(),
                request.withVectors());
    }

    static ObjectNode encodeScroll(ScrollRequest request) {
        ObjectNode tree = FilterCodec.put(
                        QueryCodec.putShardKey(Trees.object(), request.shardKey()), "filter", request.filter())
                .put("limit", request.limit());
        if (request.offset() != null) {
            tree.set("offset", PointCodec.encodeId(request.offset()));
        }
        if (request.orderBy() != null) {
            tree.set("order_by", QueryCodec.encodeOrderBy(request.orderBy()));
        }
        return QueryCodec.putSelectors(tree, request.withPayload(), request.withVectors());
    }

    static ObjectNode encodeMatrix(MatrixRequest request) {
        return FilterCodec.put(QueryCodec.putShardKey(Trees.object(), request.shardKey()), "filter", request.filter())
                .put("sample", request.sample())
                .put("limit", request.limit())
                .put("using", request.using());
    }

    static ObjectNode encodeGroups(GroupsRequest request) {
        ObjectNode tree = QueryCodec.encode(request.query())
                .set("group_by", Trees.scalar(request.groupBy()))
                .put("group_size", request.groupSize());
        GroupsRequest.Lookup lookup = request.lookup();
        if (lookup != null) {
            QueryCodec.putSelectors(
                    tree.putObject("with_lookup").put("collection", lookup.collection()),
                    lookup.withPayload(),
                    lookup.withVectors());
        }
        return tree;
    }

    static ObjectNode encodeHit(Hit hit) {
        return ResultCodec.encodeHit(hit, PayloadSelector.NONE, VectorSelector.NONE);
    }

    static Hit decodeHit(JsonNode tree) {
        Input in = Input.of(tree);
        return new Hit(
                PointCodec.id(in.get("id")),
                in.get("version").integer(),
                in.get("score").float32(),
                in.get("payload").payloadOrEmpty(),
                in.get("vector").or(Map.of(), PointCodec::vectors),
                in.get("order_value").orNull(Input::exactNumber),
                in.get("shard_key").orNull(ShardKeyCodec::key),
                List.of());
    }

    static List<FacetCount> decodeFacets(JsonNode tree) {
        return Input.of(tree)
                .get("hits")
                .list(in ->
                        new FacetCount(in.get("value").key(), in.get("count").integer()));
    }
}
