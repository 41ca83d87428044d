package io.grape.transport.auth;

import io.grape.codecs.FrameValidator;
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
 * <p>The resources an attacker can consume are bounded. At most {@value #MAX_SESSIONS} sessions are tracked, each
 * with one nonce. Challenges and proofs are rate limited, and are sent only to nodes listed in the configuration or
 * the metadata group.
 *
 * <p>Aeron packets are not signed, so there is no protection against an attacker who can read or modify traffic.
 *
 * <p>Confined to the polling thread, except that the counters may be read from any thread.
 */
public final class PeerAuthenticator {
    /** Maximum number of tracked sessions. Each peer needs two. */
    public static final int MAX_SESSIONS = 256;

    /** Session id that indicates the publication does not exist yet. */
    public static final int NO_SESSION = Integer.MIN_VALUE;

    static final long HELLO_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(250);
    static final long AUTH_TTL_NS = TimeUnit.SECONDS.toNanos(30);
    static final long REAUTH_INTERVAL_NS = TimeUnit.SECONDS.toNanos(10);
    static final int MAX_HANDSHAKES_PER_SECOND = 64;

    private static final Logger LOG = LoggerFactory.getLogger(PeerAuthenticator.class);
    private static final long CHALLENGE_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(1);
    private static final int TEMPLATE_OFFSET = MessageHeaderDecoder.templateIdEncodingOffset();

    private final int nodeId;
    private final ClusterSecret secret;
    private final PeerStreams peerStreams;
    private final NanoClock clock;
    private final RandomGenerator random;
    private final int[] streamIds;
    private final Long2ObjectHashMap<Session> sessions = new Long2ObjectHashMap<>();
    private final ExpandableArrayBuffer sendBuffer = new ExpandableArrayBuffer(128);
    private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();
    private final MessageHeaderDecoder headerDecoder = new MessageHeaderDecoder();
    private final PeerHelloEncoder helloEncoder = new PeerHelloEncoder();
    private final PeerHelloDecoder helloDecoder = new PeerHelloDecoder();
    private final PeerChallengeEncoder challengeEncoder = new PeerChallengeEncoder();
    private final PeerChallengeDecoder challengeDecoder = new PeerChallengeDecoder();
    private final PeerProofEncoder proofEncoder = new PeerProofEncoder();
    private final PeerProofDecoder proofDecoder = new PeerProofDecoder();
    private long nowNs;
    private long lastHelloNs;
    private final RateLimiter challengeLimiter;
    private final RateLimiter proofLimiter;
    private volatile long droppedFrames;
    private volatile long rejectedProofs;

    /** Provides access to the outbound streams to peers. */
    public interface PeerStreams {
        /** Returns whether the node is a registered peer. */
        boolean isPeer(int peerNodeId);

        /** Returns the node ids of all registered peers. */
        int[] peerNodeIds();

        /** Returns the session id of the publication to a peer, or {@link #NO_SESSION} if there is none. */
        int sessionId(int peerNodeId, int streamId);

        /** Sends a handshake message. Failures can be ignored because the handshake is retried. */
        void send(int peerNodeId, int streamId, DirectBuffer message, int length);
    }

    /** Rate limiter with a fixed one-second window. */
    private static final class RateLimiter {
        private int permits = MAX_HANDSHAKES_PER_SECOND;
        private long lastRefillNs;

        RateLimiter(long nowNs) {
            lastRefillNs = nowNs;
        }

        boolean tryAcquire(long nowNs) {
            if (nowNs - lastRefillNs >= TimeUnit.SECONDS.toNanos(1)) {
                lastRefillNs = nowNs;
                permits = MAX_HANDSHAKES_PER_SECOND;
            }
            if (permits == 0) {
                return false;
            }
            permits--;
            return true;
        }
    }

    /** Authentication state of an inbound Aeron session. */
    private static final class Session {
        private boolean isAuthenticated;
        private long expiryNs;
        private long nextChallengeNs;
        private int claimedNodeId;
        private boolean isChallengePending;
        private long nonceHigh;
        private long nonceLow;
        private long lastChallengeNs;
    }

    /**
     * @param nodeId local node id
     * @param clock monotonic clock
     * @param random cryptographically secure source of nonces
     * @param streamIds ids of the streams to authenticate, starting with the Raft stream
     */
    public PeerAuthenticator(
            int nodeId,
            ClusterSecret secret,
            PeerStreams peerStreams,
            NanoClock clock,
            RandomGenerator random,
            int... streamIds) {
        this.nodeId = nodeId;
        this.secret = secret;
        this.peerStreams = peerStreams;
        this.clock = clock;
        this.random = random;
        this.streamIds = streamIds.clone();
        this.nowNs = clock.nanoTime();
        this.lastHelloNs = nowNs - HELLO_INTERVAL_NS;
        this.challengeLimiter = new RateLimiter(nowNs);
        this.proofLimiter = new RateLimiter(nowNs);
    }

    /**
     * Filters an inbound message, consuming it if it is part of the handshake.
     *
     * @return true if it is an application message from an authenticated session
     */
    @HotPath
    public boolean accept(int streamId, int sessionId, DirectBuffer message, int offset, int length) {
        int templateId = length < MessageHeaderDecoder.ENCODED_LENGTH
                ? 0
                : message.getShort(offset + TEMPLATE_OFFSET, ByteOrder.LITTLE_ENDIAN) & 0xFFFF;
        if (templateId >= PeerHelloDecoder.TEMPLATE_ID && templateId <= PeerProofDecoder.TEMPLATE_ID) {
            onHandshakeMessage(templateId, streamId, sessionId, message, offset, length);
            return false;
        }
        Session session = sessions.get(key(streamId, sessionId));
        if (session != null && session.isAuthenticated && nowNs - session.expiryNs < 0) {
            return true;
        }
        countDropped();
        return false;
    }

    @HotPath
    private static long key(int streamId, int sessionId) {
        return (long) streamId << Integer.SIZE | (sessionId & 0xFFFF_FFFFL);
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // single writer
    private void countDropped() {
        droppedFrames++;
    }

    private void onHandshakeMessage(
            int templateId, int streamId, int sessionId, DirectBuffer message, int offset, int length) {
        if (FrameValidator.validate(message, offset, length) != ErrorCode.OK) {
            countDropped();
        } else if (templateId == PeerHelloDecoder.TEMPLATE_ID) {
            onHello(helloDecoder.wrapAndApplyHeader(message, offset, headerDecoder), streamId, sessionId);
        } else if (templateId == PeerChallengeDecoder.TEMPLATE_ID) {
            onChallenge(challengeDecoder.wrapAndApplyHeader(message, offset, headerDecoder));
        } else {
            onProof(proofDecoder.wrapAndApplyHeader(message, offset, headerDecoder), streamId, sessionId);
        }
    }

    private void onHello(PeerHelloDecoder decoder, int streamId, int sessionId) {
        int source = decoder.sourceNodeId();
        if (decoder.destinationNodeId() != nodeId || decoder.streamId() != streamId || !peerStreams.isPeer(source)) {
            countDropped();
            return;
        }
        Session session = sessions.get(key(streamId, sessionId));
        if (session == null) {
            if (sessions.size() >= MAX_SESSIONS && !evictUnauthenticatedSession()) {
                countDropped();
                return;
            }
            session = new Session();
            session.nextChallengeNs = nowNs;
            session.lastChallengeNs = nowNs - CHALLENGE_TIMEOUT_NS;
            sessions.put(key(streamId, sessionId), session);
        }
        boolean isAwaitingProof = session.isChallengePending && nowNs - session.lastChallengeNs < CHALLENGE_TIMEOUT_NS;
        // Authenticated sessions bypass the rate limiter so that an attacker cannot starve their renewal.
        if (isAwaitingProof
                || nowNs - session.nextChallengeNs < 0
                || !(session.isAuthenticated || challengeLimiter.tryAcquire(nowNs))) {
            return;
        }
        // Reuse the nonce of a pending challenge: its proof may be queued behind a snapshot for seconds.
        if (!session.isChallengePending || session.claimedNodeId != source) {
            session.nonceHigh = random.nextLong();
            session.nonceLow = random.nextLong();
        }
        session.claimedNodeId = source;
        session.isChallengePending = true;
        session.lastChallengeNs = nowNs;
        challengeEncoder
                .wrapAndApplyHeader(sendBuffer, 0, headerEncoder)
                .sourceNodeId(nodeId)
                .destinationNodeId(source)
                .streamId(streamId)
                .aeronSessionId(sessionId)
                .nonceHigh(session.nonceHigh)
                .nonceLow(session.nonceLow);
        peerStreams.send(
                source,
                streamIds[0],
                sendBuffer,
                MessageHeaderEncoder.ENCODED_LENGTH + challengeEncoder.encodedLength());
    }

    private boolean evictUnauthenticatedSession() {
        Long2ObjectHashMap<Session>.EntryIterator iterator = sessions.entrySet().iterator();
        while (iterator.hasNext()) {
            iterator.next();
            Session session = iterator.getValue();
            if (!session.isAuthenticated && nowNs - session.lastChallengeNs >= CHALLENGE_TIMEOUT_NS) {
                iterator.remove();
                return true;
            }
        }
        return false;
    }

    private void onChallenge(PeerChallengeDecoder decoder) {
        int challengerId = decoder.sourceNodeId();
        int streamId = decoder.streamId();
        boolean isForLocalPublication = decoder.destinationNodeId() == nodeId
                && peerStreams.isPeer(challengerId)
                && requiresAuthentication(streamId)
                && peerStreams.sessionId(challengerId, streamId) == decoder.aeronSessionId();
        if (!isForLocalPublication || !proofLimiter.tryAcquire(nowNs)) {
            countDropped();
            return;
        }
        ClusterSecret.Claim claim = new ClusterSecret.Claim(
                nodeId, challengerId, streamId, decoder.aeronSessionId(), decoder.nonceHigh(), decoder.nonceLow());
        proofEncoder
                .wrapAndApplyHeader(sendBuffer, 0, headerEncoder)
                .sourceNodeId(nodeId)
                .destinationNodeId(challengerId)
                .streamId(streamId)
                .aeronSessionId(claim.sessionId())
                .nonceHigh(claim.nonceHigh())
                .nonceLow(claim.nonceLow())
                .putMac(secret.sign(claim), 0, ClusterSecret.MAC_LENGTH);
        peerStreams.send(
                challengerId, streamId, sendBuffer, MessageHeaderEncoder.ENCODED_LENGTH + proofEncoder.encodedLength());
    }

    private boolean requiresAuthentication(int streamId) {
        for (int stream : streamIds) {
            if (stream == streamId) {
                return true;
            }
        }
        return false;
    }

    private void onProof(PeerProofDecoder decoder, int streamId, int sessionId) {
        @Nullable Session session = sessions.get(key(streamId, sessionId));
        if (session == null
                || !session.isChallengePending
                || decoder.nonceHigh() != session.nonceHigh
                || decoder.nonceLow() != session.nonceLow) {
            rejectProof(decoder.sourceNodeId(), "stale or unsolicited proof");
            return;
        }
        // Consume the nonce even if the proof is invalid, so that each guess costs a rate-limited challenge.
        session.isChallengePending = false;
        byte[] mac = new byte[ClusterSecret.MAC_LENGTH];
        int macLength = decoder.macLength();
        int copied = decoder.getMac(mac, 0, mac.length);
        ClusterSecret.Claim claim = new ClusterSecret.Claim(
                session.claimedNodeId, nodeId, streamId, sessionId, session.nonceHigh, session.nonceLow);
        boolean isValid = macLength == mac.length
                && copied == mac.length
                && decoder.sourceNodeId() == session.claimedNodeId
                && secret.verify(claim, mac);
        if (!isValid) {
            rejectProof(decoder.sourceNodeId(), "invalid proof");
            return;
        }
        if (!session.isAuthenticated) {
            LOG.info(
                    "Peer authenticated: nodeId={} streamId={} sessionId={}",
                    session.claimedNodeId,
                    streamId,
                    sessionId);
        }
        session.isAuthenticated = true;
        session.expiryNs = nowNs + AUTH_TTL_NS;
        session.nextChallengeNs = nowNs + REAUTH_INTERVAL_NS;
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // single writer
    private void rejectProof(int source, String reason) {
        if (rejectedProofs++ % 1000 == 0) {
            LOG.warn("Peer authentication failed: nodeId={} reason={} (logged once per 1000 failures)", source, reason);
        }
    }

    /** Discards the state of a session whose image has become unavailable. */
    public void removeSession(int streamId, int sessionId) {
        sessions.remove(key(streamId, sessionId));
    }

    /** Updates the cached time and periodically sends a hello on each open stream. Returns the work count. */
    @HotPath
    public int doWork() {
        nowNs = clock.nanoTime();
        if (nowNs - lastHelloNs < HELLO_INTERVAL_NS) {
            return 0;
        }
        lastHelloNs = nowNs;
        return sendHellos();
    }

    private int sendHellos() {
        for (int peerNodeId : peerStreams.peerNodeIds()) {
            for (int streamId : streamIds) {
                // Sending would open the publication and allocate term buffers, so skip unopened streams other than
                // Raft.
                if (streamId == streamIds[0] || peerStreams.sessionId(peerNodeId, streamId) != NO_SESSION) {
                    helloEncoder
                            .wrapAndApplyHeader(sendBuffer, 0, headerEncoder)
                            .sourceNodeId(nodeId)
                            .destinationNodeId(peerNodeId)
                            .streamId(streamId);
                    peerStreams.send(
                            peerNodeId,
                            streamId,
                            sendBuffer,
                            MessageHeaderEncoder.ENCODED_LENGTH + helloEncoder.encodedLength());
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
    public long rejectedProofs() {
        return rejectedProofs;
    }

    /** Returns the number of tracked sessions. */
    int sessionCount() {
        return sessions.size();
    }
}
