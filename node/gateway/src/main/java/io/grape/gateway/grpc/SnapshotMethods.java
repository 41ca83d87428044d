package io.grape.gateway.grpc;

import com.google.protobuf.Timestamp;
import io.grape.gateway.core.Access;
import io.grape.gateway.core.SnapshotInfo;
import io.grape.gateway.core.SnapshotJobs;
import io.grape.gateway.core.SnapshotOperations;
import io.grape.model.json.Input;
import io.qdrant.client.grpc.SnapshotsGrpc;
import io.qdrant.client.grpc.SnapshotsService.SnapshotDescription;
import java.util.List;
import java.util.concurrent.Future;

/** The methods of {@code qdrant.Snapshots} that concern one collection. */
final class SnapshotMethods {
    private SnapshotMethods() {}

    static List<Rpc> all() {
        return List.of(
                Rpc.of(SnapshotsGrpc.getCreateMethod(), Access.WRITE_EXTRAS, SnapshotMethods::create),
                Rpc.of(SnapshotsGrpc.getListMethod(), Access.READ_EXTRAS, SnapshotMethods::list),
                Rpc.of(SnapshotsGrpc.getDeleteMethod(), Access.WRITE_EXTRAS, SnapshotMethods::delete));
    }

    private static void create(RpcCall call) {
        Future<SnapshotInfo> job = snapshots(call).create();
        if (call.get("wait").or(true, Input::bool)) {
            call.reply("snapshot_description", describe(SnapshotJobs.await(job)));
        }
    }

    private static void list(RpcCall call) {
        call.reply(
                "snapshot_descriptions",
                snapshots(call).list().stream().map(SnapshotMethods::describe).toList());
    }

    private static void delete(RpcCall call) {
        snapshots(call).delete(call.get("snapshot_name").string());
    }

    private static SnapshotOperations snapshots(RpcCall call) {
        return call.operations().snapshots(call.collectionName());
    }

    private static SnapshotDescription describe(SnapshotInfo snapshot) {
        SnapshotDescription.Builder description = SnapshotDescription.newBuilder()
                .setName(snapshot.name())
                .setCreationTime(
                        Timestamp.newBuilder().setSeconds(snapshot.created().getEpochSecond()))
                .setSize(snapshot.bytes());
        String checksum = snapshot.checksum();
        if (checksum != null) {
            description.setChecksum(checksum);
        }
        return description.build();
    }
}
