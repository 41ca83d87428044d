package io.grape.transport.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.X509ExtendedKeyManager;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TlsContextTest {
    private static final List<String> HOSTS = List.of("localhost", "::1");

    @TempDir
    private Path directory;

    @Test
    void keepsPreviousCertificateUntilTheKeyIsReplacedToo() throws IOException {
        AtomicLong nowNs = new AtomicLong();
        TlsFiles files = DevelopmentCa.issue(directory, "old", HOSTS);
        TlsFiles next = DevelopmentCa.issue(directory, "new", HOSTS);
        var keys = (X509ExtendedKeyManager) TlsContext.load(files, nowNs::get).keyManager();

        Files.write(files.certificate(), Files.readAllBytes(next.certificate()));
        nowNs.addAndGet(TlsContext.RELOAD_INTERVAL_NS);
        String before = keys.chooseServerAlias("EC", null, null);
        Files.write(files.key(), Files.readAllBytes(next.key()));
        nowNs.addAndGet(TlsContext.RELOAD_INTERVAL_NS);
        String after = keys.chooseServerAlias("EC", null, null);

        assertThat(keys.getCertificateChain(before)[0].getSubjectX500Principal())
                .hasToString("CN=old");
        assertThat(keys.getCertificateChain(after)[0].getSubjectX500Principal()).hasToString("CN=new");
        assertThat(keys.getClientAliases("RSA", null)).isEmpty();
    }

    @Test
    void reportsExpiryOfTheCertificateRatherThanOfItsAuthority() {
        TlsFiles files = DevelopmentCa.issue(directory, "node", HOSTS);
        Instant issued =
                KeyMaterial.read(files).chain().getFirst().getNotBefore().toInstant();

        assertThat(TlsContext.load(files, () -> 0).certificateExpiry())
                .isEqualTo(issued.plus(DevelopmentCa.VALIDITY).getEpochSecond());
    }

    @Test
    void detectsCertificateThatItsOwnAuthoritiesDoNotTrust() {
        TlsFiles files = DevelopmentCa.issue(directory, "node", HOSTS);
        Path otherCa =
                DevelopmentCa.issue(directory.resolve("other"), "node", HOSTS).ca();

        assertThat(KeyMaterial.read(files).certificateProblem()).isEmpty();
        assertThat(KeyMaterial.read(TlsFiles.trusting(otherCa)).certificateProblem())
                .isEmpty();
        assertThat(KeyMaterial.read(new TlsFiles(otherCa, files.certificate(), files.key()))
                        .certificateProblem())
                .isPresent();
    }

    @Test
    void errorsNameTheFileAndTheCause() {
        TlsFiles files = DevelopmentCa.issue(directory, "node", HOSTS);
        assertThatThrownBy(() -> KeyMaterial.read(TlsFiles.trusting(directory.resolve("absent.pem"))))
                .hasMessageContaining("absent.pem: no such file");
        assertThatThrownBy(() -> KeyMaterial.read(new TlsFiles(files.ca(), files.ca(), files.key())))
                .hasMessageContaining("node.key: it does not belong to the certificate");
        assertThatThrownBy(() -> KeyMaterial.read(new TlsFiles(files.ca(), files.certificate(), files.ca())))
                .hasMessageContaining("openssl pkcs8");
        assertThatThrownBy(() -> DevelopmentCa.issue(directory, "ca", HOSTS)).hasMessageContaining("other than 'ca'");
        assertThatThrownBy(() -> DevelopmentCa.issue(directory, "node", List.of("db:9410")))
                .hasMessageContaining("without a port");
    }

    @ParameterizedTest
    @CsvSource({
        "db1.example.org, DB1.example.org, true",
        "db1.example.org, db2.example.org, false",
        "db1.example.org, db1, false",
        "db1.example.org, db1xexample.org, false",
        "*.example.org, db1.example.org, true",
        "*.example.org, a.db1.example.org, false",
        "*.example.org, example.org, false",
        "10.0.0.1, 10.0.0.1, true",
        "10.0.0.1, 10.0.0.2, false",
        "localhost, 127.0.0.1, false",
        "fd00::2, fd00:0:0:0:0:0:0:2, true",
        "fd00:0:0:0:0:0:0:2, fd00::2, true",
        // The common name counts only without a DNS name.
        "10.0.0.1, node, true",
        "db1, node, false"
    })
    void certificateMustNameTheHost(String issuedFor, String host, boolean isAccepted) {
        TlsFiles issued = DevelopmentCa.issue(directory, "node", List.of(issuedFor));
        var files = new TlsFiles(issued.ca(), issued.certificate(), issued.key(), host);

        Throwable failure = catchThrowable(() -> TlsContext.load(files, () -> 0));

        if (isAccepted) {
            assertThat(failure).isNull();
        } else {
            assertThat(failure).hasMessageContaining("this node's host is " + host);
        }
    }
}
