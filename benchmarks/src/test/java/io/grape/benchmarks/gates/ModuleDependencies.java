package io.grape.benchmarks.gates;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** The permitted dependencies between modules, which are identified by their paths in the repository. */
final class ModuleDependencies {
    private static final String PREFIX = "io.grape.";

    /** Direct dependencies of each module. Transitive dependencies are permitted too. */
    static final Map<String, Set<String>> ALLOWED = Map.ofEntries(
            Map.entry("platform", Set.of()),
            Map.entry("codecs", Set.of("platform")),
            Map.entry("common", Set.of("codecs")),
            Map.entry("transport", Set.of("common")),
            Map.entry("raft", Set.of("common")),
            Map.entry("shards", Set.of("codecs")),
            Map.entry("vectors", Set.of("platform")),
            Map.entry("model", Set.of("common")),
            Map.entry("client", Set.of("model", "transport", "shards")),
            Map.entry("tools/mapping", Set.of()),
            Map.entry("tools/ingest", Set.of("client", "tools/mapping", "node/engine")),
            Map.entry("tools/backup", Set.of("client", "node/engine")),
            Map.entry("node/engine", Set.of("model", "shards", "vectors")),
            Map.entry("node/store", Set.of("node/engine", "raft")),
            Map.entry("node/durability", Set.of("node/store")),
            Map.entry("node/reads", Set.of("node/store")),
            Map.entry("node/cluster", Set.of("node/durability", "node/reads")),
            Map.entry("node/server", Set.of("node/cluster", "transport")),
            Map.entry("node/runtime", Set.of("node/server", "client")),
            Map.entry("node/gateway", Set.of("client", "tools/backup")),
            Map.entry("node/cli", Set.of("node/runtime", "node/gateway", "tools/ingest", "tools/backup")),
            Map.entry("simulation", Set.of("node/cli")),
            Map.entry("benchmarks/testbed", Set.of("node/cli")),
            Map.entry("benchmarks/chaos", Set.of("benchmarks/testbed", "simulation")),
            Map.entry("benchmarks", Set.of("benchmarks/testbed")));

    private ModuleDependencies() {}

    /** Returns one message for each forbidden dependency. */
    static List<String> violations(JavaClasses classes) {
        Set<String> violations = new TreeSet<>();
        for (JavaClass type : classes) {
            String module = moduleOf(type.getPackageName());
            for (Dependency dependency : type.getDirectDependenciesFromSelf()) {
                String target = moduleOf(
                        dependency.getTargetClass().getBaseComponentType().getPackageName());
                if (!target.isEmpty() && !mayDependOn(module, target)) {
                    violations.add(module + " must not depend on " + target + ": " + dependency.getDescription());
                }
            }
        }
        return List.copyOf(violations);
    }

    /** Returns the module that owns a package, or an empty string for an external package. */
    static String moduleOf(String packageName) {
        if (!packageName.startsWith(PREFIX)) {
            return "";
        }
        String suffix = packageName.substring(PREFIX.length());
        int dot = suffix.indexOf('.');
        String name = dot < 0 ? suffix : suffix.substring(0, dot);
        return switch (name) {
            case "engine", "store", "durability", "reads", "cluster", "server", "gateway", "cli" -> "node/" + name;
            case "mapping", "ingest", "backup" -> "tools/" + name;
            case "node" -> "node/runtime";
            case "testbed", "chaos" -> "benchmarks/" + name;
            default -> name;
        };
    }

    private static boolean mayDependOn(String module, String target) {
        return module.equals(target)
                || ALLOWED.getOrDefault(module, Set.of()).stream().anyMatch(direct -> mayDependOn(direct, target));
    }
}
