package io.grape.server.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AvailableMemoryTest {
    private static final String MEMINFO = "MemFree:         1 kB\nMemAvailable:   10 kB";

    @TempDir
    private Path root;

    @Test
    void isUnknownWithoutProc() {
        assertThat(AvailableMemory.bytes(root)).isNaN();
    }

    @Test
    void isThatOfTheMachineUnlessAnAncestorGroupHasLess() throws IOException {
        write("proc/meminfo", MEMINFO);
        write("proc/self/cgroup", "0::/pod/node");
        write("sys/fs/cgroup/pod/node/memory.max", "max");
        assertThat(AvailableMemory.bytes(root)).isEqualTo(10_240.0);

        write("sys/fs/cgroup/pod/memory.max", "5000");
        write("sys/fs/cgroup/pod/memory.current", "4000");
        write("sys/fs/cgroup/pod/memory.stat", "file 900\ninactive_file 200\nactive_file 30");
        assertThat(AvailableMemory.bytes(root)).isEqualTo(1230.0);
    }

    @Test
    void respectsTheLimitOfAContainerWithCgroupV1() throws IOException {
        write("proc/meminfo", MEMINFO);
        write("proc/self/cgroup", "4:memory:/docker/abc\n1:cpu:/\n0::/");
        write("sys/fs/cgroup/memory/memory.limit_in_bytes", "5000");
        write("sys/fs/cgroup/memory/memory.usage_in_bytes", "4000");
        write("sys/fs/cgroup/memory/memory.stat", "active_file 1\ntotal_inactive_file 200\ntotal_active_file 30");

        assertThat(AvailableMemory.bytes(root)).isEqualTo(1230.0);
    }

    private void write(String name, String text) throws IOException {
        Path file = root.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, text + "\n");
    }
}
