package io.grape.benchmarks.queries;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.qdrant.client.grpc.CollectionsGrpc;
import io.qdrant.client.grpc.PointsGrpc;
import io.qdrant.client.grpc.SnapshotsGrpc;

/** An operation in both protocols. In a route, {@code C} stands for the path of the collection. */
@SuppressWarnings("ImmutableEnumChecker") // A method descriptor is immutable.
enum Endpoint {
    QUERY("POST C/points/query", PointsGrpc.getQueryMethod()),
    BATCH("POST C/points/query/batch", PointsGrpc.getQueryBatchMethod()),
    GROUPS("POST C/points/query/groups", PointsGrpc.getQueryGroupsMethod()),
    SEARCH("POST C/points/search", PointsGrpc.getSearchMethod()),
    SEARCH_BATCH("POST C/points/search/batch", PointsGrpc.getSearchBatchMethod()),
    SEARCH_GROUPS("POST C/points/search/groups", PointsGrpc.getSearchGroupsMethod()),
    RECOMMEND("POST C/points/recommend", PointsGrpc.getRecommendMethod()),
    RECOMMEND_BATCH("POST C/points/recommend/batch", PointsGrpc.getRecommendBatchMethod()),
    RECOMMEND_GROUPS("POST C/points/recommend/groups", PointsGrpc.getRecommendGroupsMethod()),
    DISCOVER("POST C/points/discover", PointsGrpc.getDiscoverMethod()),
    DISCOVER_BATCH("POST C/points/discover/batch", PointsGrpc.getDiscoverBatchMethod()),
    MATRIX_PAIRS("POST C/points/search/matrix/pairs", PointsGrpc.getSearchMatrixPairsMethod()),
    MATRIX_OFFSETS("POST C/points/search/matrix/offsets", PointsGrpc.getSearchMatrixOffsetsMethod()),
    FACET("POST C/facet", PointsGrpc.getFacetMethod()),
    COUNT("POST C/points/count", PointsGrpc.getCountMethod()),
    RETRIEVE("POST C/points", PointsGrpc.getGetMethod()),
    GET_POINT("GET C/points/$id", PointsGrpc.getGetMethod()),
    SCROLL("POST C/points/scroll", PointsGrpc.getScrollMethod()),

    INFO("GET C", CollectionsGrpc.getGetMethod()),
    EXISTS("GET C/exists", CollectionsGrpc.getCollectionExistsMethod()),
    CLUSTER_INFO("GET C/cluster", CollectionsGrpc.getCollectionClusterInfoMethod()),
    LIST_COLLECTIONS("GET /collections", CollectionsGrpc.getListMethod()),
    LIST_ALIASES("GET /aliases", CollectionsGrpc.getListAliasesMethod()),
    LIST_SNAPSHOTS("GET C/snapshots", SnapshotsGrpc.getListMethod()),

    UPSERT("PUT C/points?wait=true", PointsGrpc.getUpsertMethod()),
    DELETE("POST C/points/delete?wait=true", PointsGrpc.getDeleteMethod()),
    UPDATE_BATCH("POST C/points/batch?wait=true", PointsGrpc.getUpdateBatchMethod()),
    SET_PAYLOAD("POST C/points/payload?wait=true", PointsGrpc.getSetPayloadMethod()),
    OVERWRITE_PAYLOAD("PUT C/points/payload?wait=true", PointsGrpc.getOverwritePayloadMethod()),
    DELETE_PAYLOAD("POST C/points/payload/delete?wait=true", PointsGrpc.getDeletePayloadMethod()),
    CLEAR_PAYLOAD("POST C/points/payload/clear?wait=true", PointsGrpc.getClearPayloadMethod()),
    UPDATE_VECTORS("PUT C/points/vectors?wait=true", PointsGrpc.getUpdateVectorsMethod()),
    DELETE_VECTORS("POST C/points/vectors/delete?wait=true", PointsGrpc.getDeleteVectorsMethod()),

    CREATE_COLLECTION("PUT C", CollectionsGrpc.getCreateMethod()),
    UPDATE_COLLECTION("PATCH C", CollectionsGrpc.getUpdateMethod()),
    DROP_COLLECTION("DELETE C", CollectionsGrpc.getDeleteMethod()),
    UPDATE_ALIASES("POST /collections/aliases", CollectionsGrpc.getUpdateAliasesMethod()),
    CREATE_INDEX("PUT C/index?wait=true", PointsGrpc.getCreateFieldIndexMethod()),
    DELETE_INDEX("DELETE C/index/owner?wait=true", PointsGrpc.getDeleteFieldIndexMethod()),
    CREATE_VECTOR("PUT C/vectors/extra?wait=true", PointsGrpc.getCreateVectorNameMethod()),
    DELETE_VECTOR("DELETE C/vectors/extra?wait=true", PointsGrpc.getDeleteVectorNameMethod());

    final String route;
    final MethodDescriptor<? extends Message, ? extends Message> rpc;

    Endpoint(String route, MethodDescriptor<? extends Message, ? extends Message> rpc) {
        this.route = route;
        this.rpc = rpc;
    }
}
