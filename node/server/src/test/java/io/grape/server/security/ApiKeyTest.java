package io.grape.server.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.codecs.GrapeException;
import io.grape.codecs.Role;
import io.grape.codecs.sbe.CreateCollectionDecoder;
import io.grape.codecs.sbe.SearchDecoder;
import io.grape.codecs.sbe.UpsertDecoder;
import io.grape.common.PrivateFiles;
import io.grape.common.security.Principal;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ApiKeyTest {
    private static final SecureRandom RANDOM = new SecureRandom();

    @TempDir
    private Path directory;

    @Test
    void digestCoversSecretsAndPermissionsButNotTheirOrder() {
        ApiKey key = ApiKey.generate("a", Role.READ, List.of("x", "y"), new SecureRandom())
                .key();
        assertThat(new ApiKey("a", Role.READ, List.of("y", "x"), null, key.salt(), key.hash()).digest())
                .isEqualTo(key.digest());
        assertThat(List.of(
                        key,
                        new ApiKey("a", Role.WRITE, key.collections(), null, key.salt(), key.hash()),
                        new ApiKey("a", Role.READ, List.of("x"), null, key.salt(), key.hash()),
                        ApiKey.generate("a", Role.READ, key.collections(), new SecureRandom())
                                .key()))
                .map(ApiKey::digest)
                .doesNotHaveDuplicates();
    }

    @Test
    void reloadIsAuditedAndIgnoresTheModificationTime() throws Exception {
        Path file = directory.resolve("keys.yaml");
        ApiKey kept = ApiKey.generate("kept", Role.READ, RANDOM).key();
        KeyFile.write(
                file,
                List.of(
                        kept,
                        ApiKey.generate("a", Role.READ, RANDOM).key(),
                        ApiKey.generate("b", Role.READ, RANDOM).key()),
                null);
        FileTime modified = Files.getLastModifiedTime(file);
        List<String> lines = new ArrayList<>();
        try (KeyAuthenticator authenticator = KeyAuthenticator.open(file, new AuditLog(lines::add, () -> 0))) {
            KeyFile.write(
                    file,
                    List.of(
                            kept,
                            ApiKey.generate("b", Role.ADMIN, RANDOM).key(),
                            ApiKey.generate("c", Role.READ, RANDOM).key()),
                    null);
            Files.setLastModifiedTime(file, modified);
            authenticator.reloadIfModified();
        }
        assertThat(lines)
                .containsExactlyInAnyOrder(
                        "Audit: key=(unknown) action=REMOVE_KEY target=\"a READ [*]\" outcome=OK",
                        "Audit: key=(unknown) action=CHANGE_KEY target=\"b ADMIN [*]\" outcome=OK",
                        "Audit: key=(unknown) action=ADD_KEY target=\"c READ [*]\" outcome=OK");
    }

    @Test
    void authenticatesOnlyExactToken() throws Exception {
        ApiKey.Generated reader = ApiKey.generate("reader", Role.READ, RANDOM);
        ApiKey.Generated other = ApiKey.generate("other", Role.ADMIN, RANDOM);
        Path file = directory.resolve("keys.yaml");
        KeyFile.write(file, List.of(reader.key(), other.key()), null);
        try (KeyAuthenticator authenticator = KeyAuthenticator.open(file, AuditLog.disabled())) {
            assertThat(authenticator.authenticate(bytes(reader.token()))).isEqualTo(new Principal("reader", Role.READ));
            assertThat(authenticator.authenticate(bytes(other.token()))).isEqualTo(new Principal("other", Role.ADMIN));
            assertThat(authenticator.authenticate(bytes(reader.token() + "x"))).isNull();
            assertThat(authenticator.authenticate(bytes(reader.token().substring(0, 20))))
                    .isNull();
            assertThat(authenticator.authenticate(bytes(other.token().replace("other", "reader"))))
                    .isNull();
            assertThat(authenticator.authenticate(bytes("grape_nobody_" + "A".repeat(43))))
                    .isNull();
            assertThat(authenticator.authenticate(new byte[0])).isNull();
            assertThat(authenticator.authenticate(new byte[] {(byte) 0xFF, 0})).isNull();
        }
    }

    @Test
    void keyFileOmitsSecretsAndIsOwnerOnly() throws Exception {
        ApiKey.Generated generated = ApiKey.generate("reader", Role.READ, RANDOM);
        Path file = directory.resolve("keys.yaml");
        KeyFile.write(file, List.of(generated.key()), null);
        String secret = generated.token().substring("grape_reader_".length());
        assertThat(Files.readString(file)).doesNotContain(secret).contains("reader", "read");
        assertThat(Files.getPosixFilePermissions(file)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }

    @Test
    void reloadAppliesValidChangesAndIgnoresMalformedFile() throws Exception {
        ApiKey.Generated first = ApiKey.generate("first", Role.WRITE, RANDOM);
        Path file = directory.resolve("keys.yaml");
        KeyFile.write(file, List.of(first.key()), null);
        try (KeyAuthenticator authenticator = KeyAuthenticator.open(file, AuditLog.disabled())) {
            Principal principal = authenticator.authenticate(bytes(first.token()));
            assertThat(principal).isNotNull();
            long generation = authenticator.generation();

            Files.writeString(file, "keys: [{name: first}]");
            Files.setLastModifiedTime(file, FileTime.fromMillis(1_000));
            authenticator.reloadIfModified();
            assertThat(authenticator.generation()).isEqualTo(generation);
            assertThat(authenticator.isValid(principal)).isTrue();

            KeyFile.write(
                    file,
                    List.of(new ApiKey(
                            "first",
                            Role.READ,
                            Principal.UNSCOPED,
                            null,
                            first.key().salt(),
                            first.key().hash())),
                    null);
            Files.setLastModifiedTime(file, FileTime.fromMillis(2_000));
            authenticator.reloadIfModified();
            assertThat(authenticator.generation()).isGreaterThan(generation);
            assertThat(authenticator.isValid(principal)).as("role has changed").isFalse();

            KeyFile.write(file, List.of(), null);
            Files.setLastModifiedTime(file, FileTime.fromMillis(3_000));
            authenticator.reloadIfModified();
            assertThat(authenticator.authenticate(bytes(first.token()))).isNull();
        }
    }

    @Test
    void replacingKeyInvalidatesPrincipalWithSameName() throws Exception {
        ApiKey.Generated leaked = ApiKey.generate("reader", Role.READ, RANDOM);
        ApiKey.Generated replacement = ApiKey.generate("reader", Role.READ, RANDOM);
        ApiKey.Generated other = ApiKey.generate("other", Role.READ, RANDOM);
        Path file = directory.resolve("keys.yaml");
        KeyFile.write(file, List.of(leaked.key(), other.key()), null);
        try (KeyAuthenticator authenticator = KeyAuthenticator.open(file, AuditLog.disabled())) {
            Principal revoked = authenticator.authenticate(bytes(leaked.token()));
            Principal unaffected = authenticator.authenticate(bytes(other.token()));

            // The key is removed and recreated between two polls.
            KeyFile.write(file, List.of(replacement.key(), other.key()), null);
            Files.setLastModifiedTime(file, FileTime.fromMillis(1_000));
            authenticator.reloadIfModified();
            assertThat(authenticator.isValid(revoked)).isFalse();
            assertThat(authenticator.isValid(unaffected)).isTrue();
            assertThat(authenticator.isValid(authenticator.authenticate(bytes(replacement.token()))))
                    .isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "keys: 7",
                "[]",
                "keys: [{name: a, role: read}]",
                "keys: [{name: a, role: king, salt: '00', hash: '00'}]",
                "keys: [{name: A_b, role: read, salt: '00', hash: '00'}]",
                "keys: [{name: a, role: read, salt: 'zz', hash: '00'}]",
                "keys: [{name: a, role: read, salt: '00', hash: '00'}, {name: a, role: read, salt: '00', hash: '00'}]",
                "{",
                "keys: \"\\UFFFFFFFF\""
            })
    void rejectsMalformedKeyFile(String text) throws Exception {
        Path file = Files.writeString(directory.resolve("keys.yaml"), text);
        assertThatThrownBy(() -> KeyFile.read(file))
                .isInstanceOf(GrapeException.class)
                .hasMessageContaining("keys.yaml");
    }

    @Test
    void syntaxErrorDoesNotQuoteTheKeyFile() throws IOException {
        Path file = Files.writeString(directory.resolve("keys.yaml"), "keys:\n- {hash: c0ffee: }}");

        assertThatThrownBy(() -> KeyFile.read(file)).hasMessageEndingWith("invalid YAML in line 2");
    }

    @Test
    void signingSecretIsNotWrittenToAnOpenFile() throws IOException {
        Path file = PrivateFiles.publish(directory.resolve("keys.yaml"), "keys: []");

        assertThatThrownBy(() -> KeyFile.write(file, List.of(), new SigningSecret("text")))
                .hasMessageContaining("chmod");
        assertThat(file).hasContent("keys: []");
    }

    @Test
    void missingKeyFileErrorSuggestsCommand() {
        assertThatThrownBy(() -> KeyFile.read(directory.resolve("none.yaml")))
                .isInstanceOf(GrapeException.class)
                .hasMessageContaining("does not exist")
                .hasMessageContaining("grape keys add");
    }

    @Test
    void eachRoleIncludesLowerRoles() {
        assertThat(Role.READ.allows(SearchDecoder.TEMPLATE_ID)).isTrue();
        assertThat(Role.READ.allows(UpsertDecoder.TEMPLATE_ID)).isFalse();
        assertThat(Role.WRITE.allows(SearchDecoder.TEMPLATE_ID)).isTrue();
        assertThat(Role.WRITE.allows(UpsertDecoder.TEMPLATE_ID)).isTrue();
        assertThat(Role.WRITE.allows(CreateCollectionDecoder.TEMPLATE_ID)).isFalse();
        assertThat(Role.ADMIN.allows(CreateCollectionDecoder.TEMPLATE_ID)).isTrue();
        assertThat(Role.WRITE.allows(65_000)).as("unknown request type").isFalse();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    @Test
    void narrowingAScopeInvalidatesSessionsAndAMalformedScopeGrantsNothing(@TempDir Path temporary) throws IOException {
        Path keys = temporary.resolve("scoped.yaml");
        ApiKey.Generated key = ApiKey.generate("shop", Role.READ, List.of("a", "b"), RANDOM);
        KeyFile.write(keys, List.of(key.key()), null);
        String yaml = Files.readString(keys);
        try (KeyAuthenticator reloading = KeyAuthenticator.open(keys, AuditLog.disabled())) {
            Principal before = reloading.authenticate(bytes(key.token()));
            assertThat(before.collections()).containsExactly("a", "b");
            Files.setLastModifiedTime(Files.writeString(keys, yaml.replace("[a, b]", "[a]")), FileTime.fromMillis(1));
            reloading.reloadIfModified();
            assertThat(reloading.isValid(before)).isFalse();
        }
        for (String scope : List.of(
                "collection: [a]",
                "collections:",
                "collections: []",
                "collections: a",
                "collections: [a*b]",
                "collections: [a, '*']")) {
            Files.writeString(keys, yaml.replace("collections: [a, b]", scope));
            assertThatThrownBy(() -> KeyFile.read(keys)).as(scope).hasMessageContaining("key 'shop'");
        }
    }
}
