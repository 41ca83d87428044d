package io.grape.benchmarks.replication;

import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.RaftGroupService;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.rpc.RaftRpcServerFactory;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import com.alipay.sofa.jraft.rpc.RpcServer;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;

/**
 * Runs one SOFAJRaft member with its default storage (RocksDB) and RPC (Bolt) and a no-op state machine. Compiled on
 * demand, because SOFAJRaft is not a dependency of the build.
 *
 * <p>Arguments: local endpoint, all member endpoints, data directory, whether to fsync.
 */
final class JraftMember {
    static final String GROUP = "bench";
    private static final int ELECTION_TIMEOUT_MS = 1_000;

    private JraftMember() {}

    public static void main(String[] arguments) throws Exception {
        PeerId self = PeerId.parsePeer(arguments[0]);
        Configuration members = new Configuration();
        members.parse(arguments[1]);
        Path directory = Files.createDirectories(Path.of(arguments[2]));
        boolean sync = Boolean.parseBoolean(arguments[3]);
        RaftOptions raft = new RaftOptions();
        raft.setSync(sync);
        raft.setSyncMeta(sync);
        NodeOptions options = new NodeOptions();
        options.setFsm(new NoOpStateMachine());
        options.setLogUri(directory.resolve("log").toString());
        options.setRaftMetaUri(directory.resolve("meta").toString());
        options.setInitialConf(members);
        options.setElectionTimeoutMs(ELECTION_TIMEOUT_MS);
        options.setRaftOptions(raft);
        RpcServer server = RaftRpcServerFactory.createRaftRpcServer(self.getEndpoint());
        AppendProcessor append = new AppendProcessor();
        server.registerProcessor(append);
        RaftGroupService service = new RaftGroupService(GROUP, self, options, server);
        append.node = service.start();
        System.out.println("started " + self);
        new CountDownLatch(1).await();
    }

    /** Acknowledges each committed entry. */
    private static final class NoOpStateMachine extends StateMachineAdapter {
        @Override
        public void onApply(Iterator entries) {
            while (entries.hasNext()) {
                if (entries.done() != null) {
                    entries.done().run(Status.OK());
                }
                entries.next();
            }
        }
    }

    /** Proposes the entries received from clients. */
    private static final class AppendProcessor implements RpcProcessor<JraftEntry> {
        private volatile Node node;

        @Override
        public void handleRequest(RpcContext context, JraftEntry entry) {
            Node running = node;
            if (running == null) {
                context.sendResponse("starting");
                return;
            }
            running.apply(new Task(
                    ByteBuffer.wrap(entry.bytes()),
                    status -> context.sendResponse(status.isOk() ? "" : status.toString())));
        }

        @Override
        public String interest() {
            return JraftEntry.class.getName();
        }
    }
}
