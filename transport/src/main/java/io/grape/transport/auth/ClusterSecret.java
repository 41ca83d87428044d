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
 * Computes and verifies authentication proofs, which are HMACs (RFC 2104) keyed with the cluster's shared secret.
 *
 * <pre>
 * mac = HMAC-SHA-256(secret, "grape-peer-1" source destination stream session nonceHigh nonceLow)
 *       ids are 32 bits, nonce halves are 64 bits, all big-endian
 * </pre>
 *
 * <p>A proof is bound to one direction, stream and Aeron session. It also covers a nonce chosen by the verifier,
 * which prevents replay. Not thread-safe.
 */
public final class ClusterSecret {
    /** Minimum length of the secret in characters, to resist brute-force attacks. */
    public static final int MIN_LENGTH = 32;

    /** Length of a proof in bytes. */
    public static final int MAC_LENGTH = 32;

    private static final String ALGORITHM = "HmacSHA256";
    private static final byte[] CONTEXT = "grape-peer-1".getBytes(StandardCharsets.US_ASCII);

    private final Mac mac;

    /**
     * @param secret the secret, which must be identical on every node
     * @throws GrapeException with {@code INVALID_CONFIGURATION} if the secret is too short
     */
    public ClusterSecret(String secret) {
        if (secret.length() < MIN_LENGTH) {
            throw new GrapeException(
                    ErrorCode.INVALID_CONFIGURATION,
                    "security.cluster-secret-file: the secret has " + secret.length() + " characters, but at least "
                            + MIN_LENGTH + " are required. Generate one with: openssl rand -base64 48");
        }
        try {
            mac = Mac.getInstance(ALGORITHM);
            mac.init(new SecretKeySpec(secret.getBytes(StandardCharsets.UTF_8), ALGORITHM));
        } catch (NoSuchAlgorithmException | InvalidKeyException e) {
            throw new IllegalStateException("cannot initialize " + ALGORITHM, e);
        }
    }

    /**
     * The fields covered by a proof.
     *
     * @param source id of the node being authenticated
     * @param destination id of the node that issued the challenge
     * @param streamId id of the stream from source to destination
     * @param sessionId Aeron session id of that stream
     * @param nonceHigh high 64 bits of the challenge nonce
     * @param nonceLow low 64 bits of the challenge nonce
     */
    public record Claim(int source, int destination, int streamId, int sessionId, long nonceHigh, long nonceLow) {}

    /** Returns the {@value #MAC_LENGTH}-byte proof for a claim. */
    public byte[] sign(Claim claim) {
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

    /** Returns whether the proof is valid for the claim, using a constant-time comparison. */
    public boolean verify(Claim claim, byte[] proof) {
        return MessageDigest.isEqual(sign(claim), proof);
    }
}
