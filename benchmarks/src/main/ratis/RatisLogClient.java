package io.grape.benchmarks.replication;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.client.RaftClientConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.retry.RetryPolicies;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.TimeDuration;

/**
 * Apache Ratis client. Sends entries through the ordered asynchronous API; each is acknowledged after it is applied.
 */
final class RatisLogClient implements LogClient {
    private static final int MAX_IN_FLIGHT = 1_024;
    private static final int ATTEMPTS = 600;
    private static final TimeDuration RETRY_INTERVAL = TimeDuration.ONE_MILLISECOND.multiply(200);

    private final CommitListener listener;
    private final RaftClient client;
    private final ConcurrentLinkedQueue<Response> responses = new ConcurrentLinkedQueue<>();
    private Message entry = Message.valueOf("first");
    private int inFlight;

    private record Response(long correlationId, RaftClientReply reply, Throwable failure) {}

    RatisLogClient(String endpoints, CommitListener listener) throws IOException {
        this.listener = listener;
        RaftProperties properties = new RaftProperties();
        RaftClientConfigKeys.Async.setOutstandingRequestsMax(properties, MAX_IN_FLIGHT);
        RaftClientConfigKeys.Rpc.setRequestTimeout(properties, TimeDuration.ONE_SECOND.multiply(10));
        client = RaftClient.newBuilder()
                .setProperties(properties)
                .setRaftGroup(RatisMember.group(endpoints))
                .setRetryPolicy(RetryPolicies.retryUpToMaximumCountWithFixedSleep(ATTEMPTS, RETRY_INTERVAL))
                .build();
        // Blocks until a leader is elected, so the election is not measured.
        client.io().send(entry);
    }

    @Override
    public void setEntryBytes(int bytes) {
        entry = Message.valueOf(ByteString.copyFrom(new byte[bytes]));
    }

    /** Returns false at the in-flight limit, where the Ratis client would block and delay the polling of responses. */
    @Override
    public boolean offer(long correlationId) {
        if (inFlight == MAX_IN_FLIGHT) {
            return false;
        }
        inFlight++;
        client.async()
                .send(entry)
                .whenComplete((reply, failure) -> responses.add(new Response(correlationId, reply, failure)));
        return true;
    }

    @Override
    public int poll() {
        int count = 0;
        for (Response response = responses.poll(); response != null; response = responses.poll()) {
            if (response.failure() != null) {
                listener.onFailure(response.correlationId(), response.failure().toString());
            } else if (response.reply().isSuccess()) {
                listener.onCommit(response.correlationId());
            } else {
                listener.onFailure(response.correlationId(), response.reply().toString());
            }
            count++;
        }
        inFlight -= count;
        return count;
    }

    @Override
    public void close() {
        try {
            client.close();
        } catch (IOException ex) {
            throw new UncheckedIOException(ex);
        }
    }
}
