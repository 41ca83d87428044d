package io.grape.benchmarks.replication;

import com.alipay.sofa.jraft.RouteTable;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.option.CliOptions;
import com.alipay.sofa.jraft.rpc.impl.cli.CliClientServiceImpl;
import com.alipay.sofa.jraft.util.Endpoint;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeoutException;

/** SOFAJRaft client. Sends each entry as an RPC to the leader, which responds after applying it. */
final class JraftLogClient implements LogClient {
    private static final int CONNECT_ATTEMPTS = 600;
    private static final int ATTEMPT_MS = 200;
    private static final int TIMEOUT_MS = 10_000;

    private final CommitListener listener;
    private final CliClientServiceImpl rpc = new CliClientServiceImpl();
    private final Endpoint leader;
    private final ConcurrentLinkedQueue<Response> responses = new ConcurrentLinkedQueue<>();
    private int entryBytes = Long.BYTES;

    private record Response(long correlationId, String error) {}

    JraftLogClient(String endpoints, CommitListener listener) throws InterruptedException {
        this.listener = listener;
        rpc.init(new CliOptions());
        RouteTable.getInstance().updateConfiguration(JraftMember.GROUP, endpoints);
        leader = awaitLeader().getEndpoint();
    }

    private PeerId awaitLeader() throws InterruptedException {
        for (int attempt = 0; attempt < CONNECT_ATTEMPTS; attempt++) {
            try {
                if (RouteTable.getInstance()
                        .refreshLeader(rpc, JraftMember.GROUP, ATTEMPT_MS)
                        .isOk()) {
                    return RouteTable.getInstance().selectLeader(JraftMember.GROUP);
                }
            } catch (TimeoutException ex) {
                continue;
            }
            // The call fails immediately while there is no leader, so poll. This happens before measurement starts.
            Thread.sleep(ATTEMPT_MS);
        }
        throw new IllegalStateException("no leader elected after " + CONNECT_ATTEMPTS + " attempts");
    }

    @Override
    public void setEntryBytes(int bytes) {
        entryBytes = Math.max(Long.BYTES, bytes);
    }

    @Override
    public boolean offer(long correlationId) {
        try {
            rpc.getRpcClient()
                    .invokeAsync(
                            leader,
                            new JraftEntry(new byte[entryBytes]),
                            (result, failure) -> responses.add(new Response(
                                    correlationId, failure == null ? String.valueOf(result) : failure.toString())),
                            TIMEOUT_MS);
            return true;
        } catch (RemotingException ex) {
            return false;
        } catch (InterruptedException ex) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    @Override
    public int poll() {
        int count = 0;
        for (Response response = responses.poll(); response != null; response = responses.poll()) {
            if (response.error().isEmpty()) {
                listener.onCommit(response.correlationId());
            } else {
                listener.onFailure(response.correlationId(), response.error());
            }
            count++;
        }
        return count;
    }

    @Override
    public void close() {
        rpc.shutdown();
    }
}
