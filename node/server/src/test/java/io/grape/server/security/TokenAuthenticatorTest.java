package io.grape.server.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.codecs.Role;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.security.Principal;
import io.grape.platform.testing.Mutator;
import io.grape.platform.testing.SeededTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TokenAuthenticatorTest {
    private static final String HS256 = "{'alg':'HS256'}";
    private static final String KEY = "short";
    private long nowMs = 1_000_000;
    private final Authenticator tokens = open(KEY, "true");

    @ParameterizedTest
    @ValueSource(ints = {1, 31, 32, 64, 65, 1024})
    void adminKeyOfAnyLengthSignsTokens(int length) {
        String key = "k".repeat(length);
        assertThat(open(key, "true").authenticate(sign(HS256, "{}", key)).role())
                .isEqualTo(Role.ADMIN);
        assertThat(open(key, "true").authenticate(sign(HS256, "{}", key + "k"))).isNull();
    }

    @Test
    void tokensMustBeEnabledAndTheReadOnlyKeySignsNone() {
        assertRejected(open(KEY, "false"), sign(HS256, "{}", KEY), ServerKey.QDRANT_JWT_VARIABLE);
        assertRejected(tokens, sign(HS256, "{'access':'r'}", "reader"), "InvalidSignature");
        assertThat(tokens.authenticate(KEY.getBytes(UTF_8)).token()).isNull();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'alg':'none'}",
                "{'alg':'HS512'}",
                "{'alg':'RS256'}",
                "{'alg':'hs256'}",
                "{}",
                "null",
                "[[",
                "{'alg':'HS256','crit':['a'],'a':1}"
            })
    void otherHeadersAreRejected(String header) {
        byte[] token = sign(header, "{}", KEY);
        assertRejected(tokens, token, "");
        assertRejected(
                tokens, new String(token, UTF_8).replaceFirst("[^.]*$", "").getBytes(UTF_8), "HS256");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            {'value_exists':{'collection':'a','matches':[]}}                              | value_exists
            {'payload':{'a':1}}                                                           | payload
            {'scope':'read'}                                                              | scope
            {'access':[{'collection':'a','access':'r','payload':{'a':1}}]}                | payload
            {'access':[{'collection':'a','access':'r','shard_key':'b'}]}                  | shard_key
            {'access':[{'collection':'a','access':'m'}]}                                  | each entry
            {'access':[{'collection':1,'access':'r'}]}                                    | each entry
            {'access':[],'access':'m'}                                                    | well-formed
            {'access':['a']}                                                              | each entry
            {'access':[{'collection':'a','access':'r'},{'collection':'a','access':'rw'}]} | twice
            {'access':'rw'}                                                               | 'access' must
            {'access':null}                                                               | 'access' must
            {'access':{'collection':'a','access':'r'}}                                    | 'access' must
            {'exp':'2000'}                                                                | 'exp' must
            {'exp':0}                                                                     | expired
            {'nbf':1031}                                                                  | nbf
            []                                                                            | object
            {                                                                             | well-formed
            """)
    void claimsThatAreNotEnforcedOrMalformedAreRejected(String claims, String reason) {
        assertRejected(tokens, sign(HS256, claims, KEY), reason);
    }

    @Test
    void claimsThatRestrictNothingAreIgnored() {
        String claims = "{'value_exists':null,'exp':null,'sub':{},'iss':'a','aud':'b','iat':1,'user':7,"
                + "'access':[{'collection':'a','access':'r','payload':null}]}";
        assertThat(tokens.authenticate(sign(HS256, claims, KEY)).collections()).containsExactly("a");
    }

    @Test
    void emptyAccessListPermitsNothing() {
        assertThat(tokens.authenticate(sign(HS256, "{'access':[]}", KEY)).mayAccess("a", List.of()))
                .isFalse();
    }

    @Test
    void tokenExpiresAfterQdrantsLeeway() {
        byte[] token = sign(HS256, "{'exp':1000.5}", KEY);
        nowMs = 1_030_499;
        Principal caller = tokens.authenticate(token);
        assertThat(tokens.isValid(caller)).isTrue();
        nowMs++;
        assertThat(tokens.isValid(caller)).isFalse();
        assertThat(tokens.explainRejection(token).orElseThrow().code()).isEqualTo(ErrorCode.FORBIDDEN);
    }

    @Test
    void overlongTokenIsRejected() {
        assertRejected(tokens, sign(HS256, "{'a':'" + "a".repeat(13_000) + "'}", KEY), "limit is 16384");
    }

    @Test
    void newSecretInAKeyFileRevokesTokens(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("keys.yaml");
        KeyFile.write(file, List.of(), new SigningSecret("123"));
        KeyAuthenticator keys = KeyAuthenticator.open(file, AuditLog.disabled());
        try (var authenticator = new TokenAuthenticator(keys, () -> 0)) {
            Principal caller = authenticator.authenticate(sign(HS256, "{}", "123"));
            long digest = authenticator.keysDigest();
            assertThat(authenticator.isValid(caller)).isTrue();

            KeyFile.write(file, List.of(), new SigningSecret("other"));
            keys.reloadIfModified();
            assertThat(authenticator.isValid(caller)).isFalse();
            assertThat(authenticator.keysDigest()).isNotEqualTo(digest);
        }
        for (String value : List.of("[hidden]", "'hidden", "!hidden a", "*hidden")) {
            Files.writeString(file, "keys: []\njwt-secret: " + value);
            assertThatThrownBy(() -> KeyFile.readSecret(file)).message().doesNotContain("hidden");
        }
    }

    @Test
    void auditNamesTheSubjectAndThrottlesAllTokensTogether() {
        List<String> lines = new ArrayList<>();
        var audit = new AuditLog(lines::add, () -> 0);
        for (int i = 0; i < 2 * AuditLog.MAX_DENIALS_PER_SECOND; i++) {
            byte[] token = sign(HS256, "{'sub':'id','subject':'ann\\n" + i + "'}", KEY);
            audit.record(
                    tokens.authenticate(token), "REQUEST", "GET /" + new String(token, UTF_8), ErrorCode.FORBIDDEN);
        }
        assertThat(lines)
                .hasSize(AuditLog.MAX_DENIALS_PER_SECOND)
                .startsWith("Audit: key=jwt:\"ann\\n0\" action=REQUEST target=\"GET /(redacted)\" outcome=FORBIDDEN");
    }

    private static void assertRejected(Authenticator authenticator, byte[] token, String reason) {
        assertThat(authenticator.authenticate(token)).isNull();
        assertThat(authenticator.explainRejection(token).orElseThrow())
                .hasNoCause()
                .message()
                .contains(reason)
                .doesNotContain(new String(token, UTF_8).split("\\."))
                .doesNotContain(KEY);
    }

    private Authenticator open(String key, String isEnabled) {
        ServerKey keys = ServerKey.from(Map.of(
                ServerKey.QDRANT_VARIABLE,
                key,
                ServerKey.QDRANT_READ_ONLY_VARIABLE,
                "reader",
                ServerKey.QDRANT_JWT_VARIABLE,
                isEnabled));
        return new TokenAuthenticator(keys.authenticator(null), () -> nowMs);
    }

    private static byte[] sign(String header, String claims, String key) {
        try {
            String text = encode(header) + "." + encode(claims);
            Mac mac = Mac.getInstance(header.contains("HS512") ? "HmacSHA512" : "HmacSHA256");
            mac.init(new SecretKeySpec(key.getBytes(UTF_8), mac.getAlgorithm()));
            return (text + "."
                            + Base64.getUrlEncoder().withoutPadding().encodeToString(mac.doFinal(text.getBytes(UTF_8))))
                    .getBytes(UTF_8);
        } catch (GeneralSecurityException ex) {
            throw new AssertionError(ex);
        }
    }

    private static String encode(String json) {
        return Base64.getUrlEncoder()
                .withoutPadding()
                .encodeToString(json.replace('\'', '"').getBytes(UTF_8));
    }

    @SeededTest(cases = 2)
    void damagedTokenIsAcceptedOrExplained(long seed) {
        Mutator mutator = new Mutator(seed);
        List<byte[]> headers = List.of(HS256.getBytes(UTF_8));
        List<byte[]> claims =
                List.of("{'exp':2000,'sub':'1','access':[{'collection':'a1','access':'r'}]}".getBytes(UTF_8));
        for (int i = 0; i < 500; i++) {
            String header = i % 2 == 0 ? HS256 : new String(mutator.mutate(headers), UTF_8);
            byte[] token = sign(header, new String(mutator.mutate(claims), UTF_8), KEY);
            boolean isCompact = !header.isEmpty() && !new String(token, UTF_8).contains("..");

            assertThat(tokens.explainRejection(token).isPresent())
                    .isEqualTo(isCompact && tokens.authenticate(token) == null);
        }
    }
}
