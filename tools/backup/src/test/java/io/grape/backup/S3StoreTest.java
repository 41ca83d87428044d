package io.grape.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.grape.client.Retries;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Imitates the answers of S3 and Google Cloud Storage that SeaweedFS, in the integration tests, does not give. */
class S3StoreTest {
    private final List<Duration> pauses = new CopyOnWriteArrayList<>();
    private volatile int status = 200;
    private volatile String body = "";
    private volatile String md5;
    private HttpServer server;
    private S3Store store;

    @BeforeEach
    void start() throws IOException {
        System.setProperty("aws.accessKeyId", "grape");
        System.setProperty("aws.secretAccessKey", "secret");
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::answer);
        server.start();
        // An outage ends during the first pause.
        store = new S3Store(
                "bucket/p", URI.create("http://127.0.0.1:" + server.getAddress().getPort()), new Retries(pause -> {
                    pauses.add(pause);
                    status = 200;
                    body = "";
                }));
    }

    @AfterEach
    void stop() {
        store.close();
        server.stop(0);
        System.clearProperty("aws.accessKeyId");
        System.clearProperty("aws.secretAccessKey");
    }

    private void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            exchange.getRequestBody().readAllBytes();
            md5 = exchange.getRequestHeaders().getFirst("Content-MD5");
            byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(status, bytes.length == 0 ? -1 : bytes.length);
            exchange.getResponseBody().write(bytes);
        }
    }

    private void failWith(int errorStatus, String code) {
        status = errorStatus;
        body = "<Error><Code>" + code + "</Code><Message>no</Message></Error>";
    }

    @Test
    @Tag("extended")
    void uploadOutlastsTheAttemptsOfTheSdk() {
        failWith(503, "SlowDown");

        store.put("chunks/a", new byte[1]);

        assertThat(pauses).hasSize(1);
    }

    @Test
    void uploadHasAChecksum() {
        store.put("chunks/a", "abc".getBytes(StandardCharsets.UTF_8));

        assertThat(md5).isEqualTo("kAFQmDzST7DWlj99KOF/cg==");
    }

    @Test
    void deletingAMissingKeySucceedsButNotInAMissingBucket() {
        failWith(404, "NoSuchKey");
        store.delete("backups/a");

        failWith(404, "NoSuchBucket");
        assertThatThrownBy(() -> store.delete("backups/a")).hasMessageContaining("check the bucket");
        assertThat(pauses).isEmpty();
    }

    @Test
    void newBackupUsesNoArchivedChunk() {
        String object = "<Contents><Key>p/chunks/%1$s</Key><Size>1</Size><StorageClass>%1$s</StorageClass></Contents>";
        body = "<ListBucketResult><IsTruncated>false</IsTruncated>" + object.formatted("GLACIER")
                + object.formatted("DEEP_ARCHIVE") + object.formatted("GLACIER_IR") + "</ListBucketResult>";

        assertThat(new BackupRepository(store, "s3://bucket/p").chunkSizes()).containsOnlyKeys("chunks/GLACIER_IR");
        assertThat(store.list("chunks")).hasSize(3);

        failWith(403, "InvalidObjectState");
        assertThatThrownBy(() -> store.get("chunks/GLACIER")).hasMessageContaining("it is archived");
    }
}
