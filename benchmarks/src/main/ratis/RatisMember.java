package io.grape.benchmarks.replication;

import java.io.File;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.NetUtils;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/**
 * Runs one Apache Ratis member with its segmented log, gRPC and a no-op state machine. Compiled on demand, because
 * Ratis is not a dependency of the build.
 *
 * <p>Arguments: local endpoint, all member endpoints, data directory, whether to fsync.
 */
final class RatisMember {
    private RatisMember() {}

    public static void main(String[] arguments) throws Exception {
        RaftProperties properties = properties(Boolean.parseBoolean(arguments[3]));
        GrpcConfigKeys.Server.setHost(properties, "127.0.0.1");
        GrpcConfigKeys.Server.setPort(
                properties, NetUtils.createSocketAddr(arguments[0]).getPort());
        RaftServerConfigKeys.setStorageDir(properties, List.of(new File(arguments[2])));
        RaftServer.newBuilder()
                .setServerId(id(arguments[0]))
                .setGroup(group(arguments[1]))
                .setProperties(properties)
                .setStateMachine(new NoOpStateMachine())
                .setOption(RaftStorage.StartupOption.FORMAT)
                .build()
                .start();
        System.out.println("started " + arguments[0]);
        new CountDownLatch(1).await();
    }

    /** Returns the Ratis defaults, overriding those that would put it at a disadvantage in this benchmark. */
    private static RaftProperties properties(boolean sync) {
        RaftProperties properties = new RaftProperties();
        RaftServerConfigKeys.Log.setUnsafeFlushEnabled(properties, !sync);
        // Do not append a metadata entry each time the commit index advances.
        RaftServerConfigKeys.Log.setLogMetadataEnabled(properties, false);
        // The log and retry caches must fit in the heap size used for all systems.
        RaftServerConfigKeys.Log.setSegmentSizeMax(properties, SizeInBytes.valueOf("16MB"));
        RaftServerConfigKeys.Log.setSegmentCacheNumMax(properties, 2);
        RaftServerConfigKeys.RetryCache.setExpiryTime(properties, TimeDuration.ONE_SECOND.multiply(5));
        // Pauses during JVM warm-up must not trigger elections.
        RaftServerConfigKeys.Rpc.setTimeoutMin(properties, TimeDuration.ONE_SECOND);
        RaftServerConfigKeys.Rpc.setTimeoutMax(properties, TimeDuration.ONE_SECOND.multiply(2));
        return properties;
    }

    static RaftGroup group(String endpoints) {
        List<RaftPeer> peers = Arrays.stream(endpoints.split(","))
                .map(endpoint -> RaftPeer.newBuilder()
                        .setId(id(endpoint))
                        .setAddress(endpoint)
                        .build())
                .toList();
        return RaftGroup.valueOf(RaftGroupId.valueOf(new UUID(0, 1)), peers);
    }

    private static RaftPeerId id(String endpoint) {
        return RaftPeerId.valueOf(endpoint.replace(':', '_'));
    }

    /** Acknowledges each committed entry. */
    private static final class NoOpStateMachine extends BaseStateMachine {
        @Override
        public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
            LogEntryProto entry = transaction.getLogEntry();
            updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
            return CompletableFuture.completedFuture(Message.EMPTY);
        }
    }
}
