package io.grape.gateway.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.codecs.Role;
import io.grape.common.security.Principal;
import io.grape.gateway.core.SnapshotDirectory.Location;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotDirectoryTest {
    private Path root;
    private SnapshotDirectory directory;

    @BeforeEach
    void open(@TempDir Path parent) throws IOException {
        root = parent.toRealPath().resolve("snapshots");
        directory = SnapshotDirectory.open(root, 0);
    }

    private String publish(String collection) throws IOException {
        return directory
                .publish(directory.createTemporary(), collection, 3, Instant.EPOCH)
                .name();
    }

    private static void assertFails(int status, ThrowingCallable action) {
        assertThatThrownBy(action)
                .isInstanceOfSatisfying(
                        ApiException.class, ex -> assertThat(ex.status()).isEqualTo(status));
    }

    @Test
    void snapshotsOfOneSecondHaveDifferentNames() throws IOException {
        assertThat(List.of(publish("a"), publish("a")))
                .containsExactly("a-3-1970-01-01-00-00-00.snapshot", "a-3-1970-01-01-00-00-01.snapshot");
    }

    @Test
    void everyCollectionHasItsOwnFolderInsideTheDirectory() throws IOException {
        for (String collection : List.of("..", ".", ".tmp", "a\nb", "語".repeat(255), "a".repeat(128))) {
            assertThat(directory
                            .find(new Location(collection, publish(collection)))
                            .getParent())
                    .hasParent(root);
            assertThat(directory.list(collection)).hasSize(1);
        }
    }

    @Test
    void namesAndUrlsCannotLeaveTheirFolder() throws IOException {
        String name = publish("a");
        publish("b");
        String base = root.toUri().toString();
        assertThat(directory.locate(base + "b/../a/" + name)).isEqualTo(new Location("a", name));
        for (String escape : List.of("../a/" + name, root + "/a/" + name, "..", "", "\0.snapshot")) {
            assertThat(directory.find(new Location("b", escape))).isNull();
        }
        for (String path : List.of("../x", "%2e%2e/x", "b/..%2Fa%2Fx", "../snapshots-old/x")) {
            assertFails(403, () -> directory.locate(base + path));
        }
        assertFails(403, () -> directory.locate("HTTP://localhost/x"));
        for (String url : List.of("s3://bucket/x", "file:x", "file://host" + root + "/x", root + "/x", "%")) {
            assertFails(400, () -> directory.locate(url));
        }
    }

    @Test
    void symbolicLinksAreNotFollowed() throws IOException {
        String name = publish("theirs");
        publish("mine");
        Files.createSymbolicLink(root.resolve("mine/link.snapshot"), root.resolve("theirs/" + name));
        Files.createSymbolicLink(root.resolve("linked"), root.resolve("theirs"));
        assertThat(directory.list("mine")).hasSize(1);
        assertFails(403, () -> directory.find(new Location("mine", "link.snapshot")));
        assertFails(403, () -> directory.find(new Location("linked", name)));
        assertFails(403, () -> directory.list("linked"));
        assertFails(403, () -> publish("linked"));
    }

    @Test
    void writesLeaveTheReservedSpaceAndLeftoversAreDeleted() throws IOException {
        Path leftover = directory.createTemporary();
        SnapshotDirectory full = SnapshotDirectory.open(root, Long.MAX_VALUE);
        assertThat(leftover).doesNotExist();
        try (OutputStream out = full.openForWriting(full.createTemporary(), Principal.ANONYMOUS)) {
            assertFails(507, () -> out.write(new byte[1]));
        }
    }

    @Test
    void scopedKeyLeavesSpaceInProportionToTheSnapshots() throws IOException {
        var scoped = new Principal("a", Role.ADMIN, List.of("a*"));
        var tight = SnapshotDirectory.open(root, Files.getFileStore(root).getUsableSpace() - (4L << 30));
        try (var sparse = new RandomAccessFile(tight.createTemporary().toFile(), "rw")) {
            sparse.setLength(64L << 30);
        }
        try (OutputStream limited = tight.openForWriting(tight.createTemporary(), scoped);
                OutputStream unlimited = tight.openForWriting(tight.createTemporary(), Principal.ANONYMOUS)) {
            assertFails(507, () -> limited.write(new byte[1]));
            unlimited.write(new byte[1]);
        }
    }
}
