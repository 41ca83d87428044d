package io.grape.transport.auth;

import io.grape.codecs.FrameCheck;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.MessageHeaderDecoder;
import io.grape.codecs.sbe.MessageHeaderEncoder;
import io.grape.codecs.sbe.PeerChallengeDecoder;
import io.grape.codecs.sbe.PeerChallengeEncoder;
import io.grape.codecs.sbe.PeerHelloDecoder;
import io.grape.codecs.sbe.PeerHelloEncoder;
import io.grape.codecs.sbe.PeerProofDecoder;
import io.grape.codecs.sbe.PeerProofEncoder;
import io.grape.platform.HotPath;
import java.nio.ByteOrder;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Authenticates inbound Aeron sessions by challenge-response with the cluster secret, and drops messages from
 * unauthenticated sessions.
 *
 * <pre>
 * sender S, on each stream to R, every 250 ms:  PeerHello(S, R, stream)
 * receiver R, to the registered address of S:   PeerChallenge(R, S, stream, session, nonce)
 * S, on the challenged stream:                  PeerProof(S, R, stream, session, nonce, mac)
 * R trusts the session for 30 s and challenges it again after 10 s.
 * </pre>
 *
 * <p>The resources an attacker can consume are bounded. At most {@value #MOST_SESSIONS} sessions are tracked, each
 * with one nonce. Challenges and proofs are rate limited, and are sent only to nodes listed in the configuration or
 * the metadata group.
 *
 * <p>Aeron packets are not signed, so there is no protection against an attacker who can read or modify traffic.
 *
 * <p>Confined to the polling thread, except that the counters may be read from any thread.
 */
public final class PeerGuard {
    /** Maximum number of tracked sessions. Each peer needs two. */
    public static final int MOST_SESSIONS = 256;

    /** Session id that indicates the publication does not exist yet. */
    public static final int NO_SESSION = Integer.MIN_VALUE;

    static final long HELLO_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(250);
    static final long BELIEVED_NS = TimeUnit.SECONDS.toNanos(30);
    static final long ASKED_AGAIN_NS = TimeUnit.SECONDS.toNanos(10);
    static final int MOST_A_SECOND = 64;

    private static final Logger LOG = LoggerFactory.getLogger(PeerGuard.class);
    private static final long CHALLENGE_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(1);
    private static final int TEMPLATE_OFFSET = MessageHeaderDecoder.templateIdEncodingOffset();

    private final int nodeId;
    private final ClusterSecret secret;
    private final Links links;
    private final NanoClock clock;
    private final RandomGenerator random;
    private final int[] streams;
    private final Long2ObjectHashMap<Session> sessions = new Long2ObjectHashMap<>();
    private final ExpandableArrayBuffer out = new ExpandableArrayBuffer(128);
    private final MessageHeaderEncoder headerOut = new MessageHeaderEncoder();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final PeerHelloEncoder helloOut = new PeerHelloEncoder();
    private final PeerHelloDecoder hello = new PeerHelloDecoder();
    private final PeerChallengeEncoder challengeOut = new PeerChallengeEncoder();
    private final PeerChallengeDecoder challenge = new PeerChallengeDecoder();
    private final PeerProofEncoder proofOut = new PeerProofEncoder();
    private final PeerProofDecoder proof = new PeerProofDecoder();
    private long nowNs;
    private long helloNs;
    private final Allowance challenges;
    private final Allowance proofs;
    private volatile long droppedFrames;
    private volatile long refusedProofs;

    /** Provides access to the outbound streams to peers. */
    public interface Links {
        /** Returns whether the node is a registered peer. */
        boolean isKnown(int node);

        /** Returns the node ids of all registered peers. */
        int[] nodes();

        /** Returns the session id of the publication to a peer, or {@link #NO_SESSION} if there is none. */
        int sessionId(int node, int streamId);

        /** Sends a handshake message. Failures can be ignored because the handshake is retried. */
        void send(int node, int streamId, DirectBuffer message, int length);
    }

    /** Rate limiter with a fixed one-second window. */
    private static final class Allowance {
        private int left = MOST_A_SECOND;
        private long refillNs;

        Allowance(long nowNs) {
            refillNs = nowNs;
        }

        boolean take(long nowNs) {
            if (nowNs - refillNs >= TimeUnit.SECONDS.toNanos(1)) {
                refillNs = nowNs;
                left = MOST_A_SECOND;
            }
            if (left == 0) {
                return false;
            }
            left--;
            return true;
        }
    }

    /** Authentication state of an inbound Aeron session. */
    private static final class Session {
        private boolean isBelieved;
        private long believedUntilNs;
        private long askNs;
        private int claimedNode;
        private boolean isChallenged;
        private long nonceHigh;
        private long nonceLow;
        private long challengedNs;
    }

    /**
     * @param nodeId local node id
     * @param clock monotonic clock
     * @param random cryptographically secure source of nonces
     * @param streams ids of the streams to authenticate, starting with the Raft stream
     */
    public PeerGuard(
            int nodeId, ClusterSecret secret, Links links, NanoClock clock, RandomGenerator random, int... streams) {
        this.nodeId = nodeId;
        this.secret = secret;
        this.links = links;
        this.clock = clock;
        this.random = random;
        this.streams = streams.clone();
        this.nowNs = clock.nanoTime();
        this.helloNs = nowNs - HELLO_INTERVAL_NS;
        this.challenges = new Allowance(nowNs);
        this.proofs = new Allowance(nowNs);
    }

    /**
     * Filters an inbound message, consuming it if it is part of the handshake.
     *
     * @return true if it is an application message from an authenticated session
     */
    @HotPath
    public boolean admits(int streamId, int sessionId, DirectBuffer message, int offset, int length) {
        int template = length < MessageHeaderDecoder.ENCODED_LENGTH
                ? 0
                : message.getShort(offset + TEMPLATE_OFFSET, ByteOrder.LITTLE_ENDIAN) & 0xFFFF;
        if (template >= PeerHelloDecoder.TEMPLATE_ID && template <= PeerProofDecoder.TEMPLATE_ID) {
            onOwn(template, streamId, sessionId, message, offset, length);
            return false;
        }
        Session session = sessions.get(key(streamId, sessionId));
        if (session != null && session.isBelieved && nowNs - session.believedUntilNs < 0) {
            return true;
        }
        drop();
        return false;
    }

    @HotPath
    private static long key(int streamId, int sessionId) {
        return (long) streamId << Integer.SIZE | (sessionId & 0xFFFF_FFFFL);
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // single writer
    private void drop() {
        droppedFrames++;
    }

    private void onOwn(int template, int streamId, int sessionId, DirectBuffer message, int offset, int length) {
        if (FrameCheck.check(message, offset, length) != ErrorCode.OK) {
            drop();
        } else if (template == PeerHelloDecoder.TEMPLATE_ID) {
            onHello(hello.wrapAndApplyHeader(message, offset, header), streamId, sessionId);
        } else if (template == PeerChallengeDecoder.TEMPLATE_ID) {
            onChallenge(challenge.wrapAndApplyHeader(message, offset, header));
        } else {
            onProof(proof.wrapAndApplyHeader(message, offset, header), streamId, sessionId);
        }
    }

    private void onHello(PeerHelloDecoder asked, int streamId, int sessionId) {
        int source = asked.sourceNodeId();
        if (asked.destinationNodeId() != nodeId || asked.streamId() != streamId || !links.isKnown(source)) {
            drop();
            return;
        }
        Session session = sessions.get(key(streamId, sessionId));
        if (session == null) {
            if (sessions.size() >= MOST_SESSIONS && !forgetOneThatIsNotBelieved()) {
                drop();
                return;
            }
            session = new Session();
            session.askNs = nowNs;
            session.challengedNs = nowNs - CHALLENGE_TIMEOUT_NS;
            sessions.put(key(streamId, sessionId), session);
        }
        boolean isOpen = session.isChallenged && nowNs - session.challengedNs < CHALLENGE_TIMEOUT_NS;
        // Authenticated sessions bypass the rate limiter so that an attacker cannot starve their renewal.
        if (isOpen || nowNs - session.askNs < 0 || !(session.isBelieved || challenges.take(nowNs))) {
            return;
        }
        // Reuse the nonce of a pending challenge: its proof may be queued behind a snapshot for seconds.
        if (!session.isChallenged || session.claimedNode != source) {
            session.nonceHigh = random.nextLong();
            session.nonceLow = random.nextLong();
        }
        session.claimedNode = source;
        session.isChallenged = true;
        session.challengedNs = nowNs;
        challengeOut
                .wrapAndApplyHeader(out, 0, headerOut)
                .sourceNodeId(nodeId)
                .destinationNodeId(source)
                .streamId(streamId)
                .aeronSessionId(sessionId)
                .nonceHigh(session.nonceHigh)
                .nonceLow(session.nonceLow);
        links.send(source, streams[0], out, MessageHeaderEncoder.ENCODED_LENGTH + challengeOut.encodedLength());
    }

    private boolean forgetOneThatIsNotBelieved() {
        Long2ObjectHashMap<Session>.EntryIterator each = sessions.entrySet().iterator();
        while (each.hasNext()) {
            each.next();
            Session session = each.getValue();
            if (!session.isBelieved && nowNs - session.challengedNs >= CHALLENGE_TIMEOUT_NS) {
                each.remove();
                return true;
            }
        }
        return false;
    }

    private void onChallenge(PeerChallengeDecoder asked) {
        int asking = asked.sourceNodeId();
        int streamId = asked.streamId();
        boolean isMine = asked.destinationNodeId() == nodeId
                && links.isKnown(asking)
                && isGuarded(streamId)
                && links.sessionId(asking, streamId) == asked.aeronSessionId();
        if (!isMine || !proofs.take(nowNs)) {
            drop();
            return;
        }
        ClusterSecret.Claim claim = new ClusterSecret.Claim(
                nodeId, asking, streamId, asked.aeronSessionId(), asked.nonceHigh(), asked.nonceLow());
        proofOut.wrapAndApplyHeader(out, 0, headerOut)
                .sourceNodeId(nodeId)
                .destinationNodeId(asking)
                .streamId(streamId)
                .aeronSessionId(claim.sessionId())
                .nonceHigh(claim.nonceHigh())
                .nonceLow(claim.nonceLow())
                .putMac(secret.prove(claim), 0, ClusterSecret.MAC_LENGTH);
        links.send(asking, streamId, out, MessageHeaderEncoder.ENCODED_LENGTH + proofOut.encodedLength());
    }

    private boolean isGuarded(int streamId) {
        for (int stream : streams) {
            if (stream == streamId) {
                return true;
            }
        }
        return false;
    }

    private void onProof(PeerProofDecoder given, int streamId, int sessionId) {
        @Nullable Session session = sessions.get(key(streamId, sessionId));
        if (session == null
                || !session.isChallenged
                || given.nonceHigh() != session.nonceHigh
                || given.nonceLow() != session.nonceLow) {
            refuse(given.sourceNodeId(), "stale or unsolicited proof");
            return;
        }
        // Consume the nonce even if the proof is invalid, so that each guess costs a rate-limited challenge.
        session.isChallenged = false;
        byte[] mac = new byte[ClusterSecret.MAC_LENGTH];
        int macLength = given.macLength();
        int copied = given.getMac(mac, 0, mac.length);
        ClusterSecret.Claim claim = new ClusterSecret.Claim(
                session.claimedNode, nodeId, streamId, sessionId, session.nonceHigh, session.nonceLow);
        boolean isGood = macLength == mac.length
                && copied == mac.length
                && given.sourceNodeId() == session.claimedNode
                && secret.verify(claim, mac);
        if (!isGood) {
            refuse(given.sourceNodeId(), "invalid proof");
            return;
        }
        if (!session.isBelieved) {
            LOG.info("Peer authenticated: nodeId={} streamId={} sessionId={}", session.claimedNode, streamId, sessionId);
        }
        session.isBelieved = true;
        session.believedUntilNs = nowNs + BELIEVED_NS;
        session.askNs = nowNs + ASKED_AGAIN_NS;
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // single writer
    private void refuse(int source, String why) {
        if (refusedProofs++ % 1000 == 0) {
            LOG.warn("Peer authentication failed: nodeId={} reason={} (logged once per 1000 failures)", source, why);
        }
    }

    /** Discards the state of a session whose image has become unavailable. */
    public void forget(int streamId, int sessionId) {
        sessions.remove(key(streamId, sessionId));
    }

    /** Updates the cached time and periodically sends a hello on each open stream. Returns the work count. */
    @HotPath
    public int doWork() {
        nowNs = clock.nanoTime();
        if (nowNs - helloNs < HELLO_INTERVAL_NS) {
            return 0;
        }
        helloNs = nowNs;
        return sayHello();
    }

    private int sayHello() {
        for (int node : links.nodes()) {
            for (int streamId : streams) {
                // Sending would open the publication and allocate term buffers, so skip unopened streams other than
                // Raft.
                if (streamId == streams[0] || links.sessionId(node, streamId) != NO_SESSION) {
                    helloOut.wrapAndApplyHeader(out, 0, headerOut)
                            .sourceNodeId(nodeId)
                            .destinationNodeId(node)
                            .streamId(streamId);
                    links.send(node, streamId, out, MessageHeaderEncoder.ENCODED_LENGTH + helloOut.encodedLength());
                }
            }
        }
        return 1;
    }

    /** Returns the number of messages dropped as unauthenticated or invalid. Thread-safe. */
    public long droppedFrames() {
        return droppedFrames;
    }

    /** Returns the number of rejected proofs. Thread-safe. */
    public long refusedProofs() {
        return refusedProofs;
    }

    /** Returns the number of tracked sessions. */
    int sessionCount() {
        return sessions.size();
    }
}
