package io.grape.server.security;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.crypto.MACVerifier;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HexFormat;

/** The text with which applications sign tokens. Whoever has it can grant any access. Immutable. */
public final class SigningSecret {
    private static final int KEY_BYTES = 32;

    private final String text;
    private final long id;

    /** Wraps a text that is not empty. */
    public SigningSecret(String text) {
        this.text = text;
        this.id = ByteBuffer.wrap(ApiKey.hash(new byte[0], text)).getLong();
    }

    /** Generates a secret of 256 random bits. */
    public static SigningSecret generate(SecureRandom random) {
        byte[] bytes = new byte[KEY_BYTES];
        random.nextBytes(bytes);
        return new SigningSecret(HexFormat.of().formatHex(bytes));
    }

    /** Returns the secret itself, which must never be logged. */
    public String reveal() {
        return text;
    }

    long id() {
        return id;
    }

    boolean hasSigned(JWSObject token) throws JOSEException {
        // The library rejects short keys, which Qdrant accepts. HMAC itself pads a key with zeros (RFC 2104, section
        // 2).
        byte[] key = text.getBytes(StandardCharsets.UTF_8);
        return token.verify(new MACVerifier(Arrays.copyOf(key, Math.max(key.length, KEY_BYTES))));
    }

    @Override
    public String toString() {
        return "(redacted)";
    }
}
