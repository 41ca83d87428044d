package io.grape.server.security;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSObject;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.security.Principal;
import io.grape.common.security.Token;
import io.grape.model.Parsers;
import java.nio.charset.StandardCharsets;
import java.text.ParseException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;

/**
 * Accepts the API keys of another authenticator, and JSON Web Tokens (RFC 7519) that one of its secrets has signed with HS256.
 * It remembers no token. Thread-safe.
 */
public final class TokenAuthenticator implements Authenticator {
    /** The library's decoder skips other characters, so one token would have any number of spellings. */
    private static final Pattern COMPACT_FORM = Pattern.compile("[\\w-]++\\.[\\w-]++\\.[\\w-]*+");

    /** RFC 7519, section 4, allows either rejecting a repeated claim or keeping the last, which could widen the access. */
    private static final Parsers CLAIMS = Parsers.json().rejectingDuplicates();

    private final Authenticator keys;
    private final EpochClock clock;

    /** Wraps an authenticator, and closes it when it is closed. */
    public TokenAuthenticator(Authenticator keys, EpochClock clock) {
        this.keys = keys;
        this.clock = clock;
    }

    @Override
    public @Nullable Principal authenticate(byte[] credentials) {
        Principal key = keys.authenticate(credentials);
        try {
            return key == null ? verify(credentials) : key;
        } catch (GrapeException _) {
            // A caller that can pass the reason on asks for it.
            return null;
        }
    }

    @Override
    public Optional<GrapeException> explainRejection(byte[] credentials) {
        try {
            var _ = verify(credentials);
            return Optional.empty();
        } catch (GrapeException rejection) {
            return Optional.of(rejection);
        }
    }

    /** Returns null if the credentials are no token, and throws if they are an invalid one. */
    private @Nullable Principal verify(byte[] credentials) {
        String text = new String(credentials, StandardCharsets.US_ASCII);
        if (!COMPACT_FORM.matcher(text).matches()) {
            return null;
        }
        List<SigningSecret> secrets = keys.signingSecrets();
        if (secrets.isEmpty()) {
            throw TokenClaims.invalid("this node accepts no tokens; set " + ServerKey.QDRANT_JWT_VARIABLE
                    + " beside the API key, or run 'grape keys secret'");
        }
        if (credentials.length > MAX_CREDENTIALS_LENGTH) {
            throw TokenClaims.invalid("it has " + credentials.length + " bytes, but the limit is "
                    + MAX_CREDENTIALS_LENGTH + "; name fewer collections");
        }
        try {
            JWSObject token = JWSObject.parse(text);
            if (!token.getHeader().getAlgorithm().equals(JWSAlgorithm.HS256)) {
                throw malformed();
            }
            for (SigningSecret secret : secrets) {
                if (secret.hasSigned(token)) {
                    return TokenClaims.principal(CLAIMS.parse(token.getPayload().toBytes()), secret.id(), clock.time());
                }
            }
        } catch (ParseException | JOSEException | RuntimeException failure) {
            // The parsers' messages can quote the token.
            throw failure instanceof GrapeException known && isDenial(known.code()) ? known : malformed();
        }
        throw new GrapeException(
                ErrorCode.FORBIDDEN,
                "InvalidSignature: the token is not signed with this node's secret; get a new one");
    }

    private static boolean isDenial(ErrorCode code) {
        return code == ErrorCode.FORBIDDEN || code == ErrorCode.AUTHENTICATION_FAILED;
    }

    private static GrapeException malformed() {
        return TokenClaims.invalid("it must be well-formed and signed with the algorithm HS256");
    }

    @Override
    public boolean isValid(Principal principal) {
        Token token = principal.token();
        if (token == null) {
            return keys.isValid(principal);
        }
        List<SigningSecret> secrets = keys.signingSecrets();
        for (int i = 0; i < secrets.size(); i++) {
            if (secrets.get(i).id() == token.secretId()) {
                return clock.time() < token.expiresAtMs();
            }
        }
        return false;
    }

    @Override
    public long generation() {
        return keys.generation();
    }

    @Override
    public long keysDigest() {
        return keys.keysDigest();
    }

    @Override
    public Optional<String> reloadFailure() {
        return keys.reloadFailure();
    }

    @Override
    public void close() {
        keys.close();
    }
}
