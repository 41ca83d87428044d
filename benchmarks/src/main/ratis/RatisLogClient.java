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

/** Apache Ratis: an entry is a message of its asynchronous client, in order, answered once the entry is applied. */
final class RatisLogClient implements LogClient {
    private static final int MOST_IN_FLIGHT = 1_024;
    private static final int ATTEMPTS = 600;
    private static final TimeDuration BETWEEN_ATTEMPTS = TimeDuration.ONE_MILLISECOND.multiply(200);

    private final Outcomes outcomes;
    private final RaftClient client;
    private final ConcurrentLinkedQueue<Answer> answers = new ConcurrentLinkedQueue<>();
    private Message entry = Message.valueOf("first");
    private int inFlight;

    private record Answer(long correlation, RaftClientReply reply, Throwable failure) {}

    RatisLogClient(String endpoints, Outcomes outcomes) throws IOException {
        this.outcomes = outcomes;
        RaftProperties properties = new RaftProperties();
        RaftClientConfigKeys.Async.setOutstandingRequestsMax(properties, MOST_IN_FLIGHT);
        RaftClientConfigKeys.Rpc.setRequestTimeout(properties, TimeDuration.ONE_SECOND.multiply(10));
        client = RaftClient.newBuilder()
                .setProperties(properties)
                .setRaftGroup(RatisMember.group(endpoints))
                .setRetryPolicy(RetryPolicies.retryUpToMaximumCountWithFixedSleep(ATTEMPTS, BETWEEN_ATTEMPTS))
                .build();
        // Before anything is measured: it returns when somebody leads.
        client.io().send(entry);
    }

    @Override
    public void entryBytes(int bytes) {
        entry = Message.valueOf(ByteString.copyFrom(new byte[bytes]));
    }

    /** With more in flight its client would wait, and answers that have come would not be polled meanwhile. */
    @Override
    public boolean offer(long correlation) {
        if (inFlight == MOST_IN_FLIGHT) {
            return false;
        }
        inFlight++;
        client.async()
                .send(entry)
                .whenComplete((reply, failure) -> answers.add(new Answer(correlation, reply, failure)));
        return true;
    }

    @Override
    public int poll() {
        int count = 0;
        for (Answer answer = answers.poll(); answer != null; answer = answers.poll()) {
            if (answer.failure() != null) {
                outcomes.failed(answer.correlation(), answer.failure().toString());
            } else if (answer.reply().isSuccess()) {
                outcomes.committed(answer.correlation());
            } else {
                outcomes.failed(answer.correlation(), answer.reply().toString());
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
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
