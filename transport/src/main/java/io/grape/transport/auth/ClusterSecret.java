package io.grape.transport.auth;

import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.InvalidKeyException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * What the nodes of a cluster know and nobody else does, and the proofs that are made of it.
 *
 * <pre>
 * mac = HMAC-SHA-256(secret, "grape-peer-1" source destination stream session nonceHigh nonceLow)
 *       integers of 32 bits, the nonce of twice 64, big-endian
 * </pre>
 *
 * <p>A proof names its direction, its stream and its Aeron session, so that it is worth nothing anywhere else, and holds a number that
 * its receiver drew for it, so that it is worth nothing a second time. RFC 2104. One thread.
 */
public final class ClusterSecret {
    /** Fewer characters could be guessed. */
    public static final int LEAST_LENGTH = 32;

    /** Bytes of a proof. */
    public static final int MAC_LENGTH = 32;

    private static final String ALGORITHM = "HmacSHA256";
    private static final byte[] CONTEXT = "grape-peer-1".getBytes(StandardCharsets.US_ASCII);

    private final Mac mac;

    /**
     * @param text the secret, the same on every node
     * @throws GrapeException INVALID_CONFIGURATION if it is too short
     */
    public ClusterSecret(String text) {
        if (text.length() < LEAST_LENGTH) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION,
                    "security.cluster-secret-file: the secret has " + text.length() + " characters; at least "
                            + LEAST_LENGTH + " are needed: openssl rand -base64 48");
        }
        try {
            mac = Mac.getInstance(ALGORITHM);
            mac.init(new SecretKeySpec(text.getBytes(StandardCharsets.UTF_8), ALGORITHM));
        } catch (NoSuchAlgorithmException | InvalidKeyException absent) {
            throw new IllegalStateException("every Java platform has " + ALGORITHM, absent);
        }
    }

    /**
     * What a proof is about.
     *
     * @param source      node that proves itself
     * @param destination node that wanted the proof
     * @param streamId    stream of the source to the destination
     * @param sessionId   Aeron session of that stream
     * @param nonceHigh   upper half of what the destination drew
     * @param nonceLow    lower half of it
     */
    public record Claim(int source, int destination, int streamId, int sessionId, long nonceHigh, long nonceLow) {}

    /** Returns the proof of a claim, {@value #MAC_LENGTH} bytes. */
    public byte[] prove(Claim claim) {
        mac.update(CONTEXT);
        return mac.doFinal(ByteBuffer.allocate(4 * Integer.BYTES + 2 * Long.BYTES)
                .putInt(claim.source())
                .putInt(claim.destination())
                .putInt(claim.streamId())
                .putInt(claim.sessionId())
                .putLong(claim.nonceHigh())
                .putLong(claim.nonceLow())
                .array());
    }

    /** Returns whether a proof is that of the claim; takes the same time whatever the proof is. */
    public boolean verify(Claim claim, byte[] proof) {
        return MessageDigest.isEqual(prove(claim), proof);
    }
}
