package io.grape.benchmarks.replication;

import io.grape.testbed.process.ChildJvm;
import io.grape.benchmarks.vectors.data.Processes;
import io.grape.transport.FreePorts;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/**
 * A cluster of three {@link RaftLibrary} member processes. Dependencies are fetched, and the member and
 * client are compiled, on demand into a directory that only these processes have on their class path.
 */
final class RaftLibrarySystem {
    private RaftLibrarySystem() {}

    /**
     * Launches a Raft library with the given durability.
     *
     * @param sync whether log writes are synced to disk
     * @param cacheDir directory for the library's jars and compiled classes
     */
    record LibraryLauncher(RaftLibrary library, boolean sync, Path cacheDir) implements SystemUnderTest.Launcher {
        @Override
        public String name() {
            return library.displayName() + ", sync " + (sync ? "on" : "off");
        }

        @Override
        public String kind() {
            return library.option();
        }

        @Override
        public String clientClassPath() {
            return libraryClassPath() + File.pathSeparator + System.getProperty("java.class.path");
        }

        @Override
        public List<String> clientOptions() {
            return library.jvmOptions();
        }

        private String libraryClassPath() {
            try (Stream<Path> jars = Files.list(cacheDir.resolve("lib"))) {
                return cacheDir.resolve("classes")
                        + File.pathSeparator
                        + jars.map(Path::toString).collect(Collectors.joining(File.pathSeparator));
            } catch (IOException ex) {
                throw new UncheckedIOException(ex);
            }
        }

        @Override
        public SystemUnderTest start(Path directory) throws IOException {
            prepare();
            List<Integer> ports = FreePorts.find(ReplicationBenchmark.MEMBERS);
            List<String> endpoints = new ArrayList<>();
            for (int member = 0; member < ReplicationBenchmark.MEMBERS; member++) {
                endpoints.add("127.0.0.1:" + ports.get(member));
            }
            MemberProcesses system = new MemberProcesses(String.join(",", endpoints));
            List<String> options = new ArrayList<>(ReplicationBenchmark.HEAP_OPTIONS);
            options.addAll(library.jvmOptions());
            for (String endpoint : endpoints) {
                Path home = directory.resolve("member-" + endpoints.indexOf(endpoint));
                system.members()
                        .add(ChildJvm.start(
                                library.memberClass(),
                                clientClassPath(),
                                options,
                                home.resolve("member.log"),
                                List.of(endpoint, system.address(), home.toString(), Boolean.toString(sync))));
            }
            return system;
        }

        private void prepare() throws IOException {
            Path home = Path.of(System.getProperty("grape.home", "."));
            Path sources = home.resolve("benchmarks/src/main").resolve(library.directory());
            Processes.fetchLibraries(home, sources, cacheDir.resolve("lib"));
            Path classes = cacheDir.resolve("classes");
            if (!Files.isDirectory(classes)) {
                Files.createDirectories(classes);
                compile(sources, classes);
            }
        }

        private void compile(Path sources, Path classes) throws IOException {
            List<String> arguments = new ArrayList<>(
                    List.of("-nowarn", "-proc:none", "-d", classes.toString(), "-cp", clientClassPath()));
            try (Stream<Path> files = Files.list(sources)) {
                files.map(Path::toString).filter(file -> file.endsWith(".java")).forEach(arguments::add);
            }
            int exitCode = ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.toArray(String[]::new));
            if (exitCode != 0) {
                Files.delete(classes);
                throw new IOException("failed to compile the " + library.displayName() + " member and client");
            }
        }
    }
}
