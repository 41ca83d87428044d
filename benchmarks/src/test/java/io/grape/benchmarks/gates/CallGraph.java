package io.grape.benchmarks.gates;

import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaCodeUnitAccess;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** Follows the calls and method references among the imported classes. It does not follow a call to the methods that override its target. */
final class CallGraph {
    private CallGraph() {}

    /**
     * Returns a chain of calls for each forbidden access that the roots can reach.
     *
     * @param isExempt selects accesses that are neither followed nor reported
     */
    static List<String> chains(
            List<? extends JavaCodeUnit> roots,
            Predicate<JavaCodeUnitAccess<?>> isForbidden,
            Predicate<JavaCodeUnitAccess<?>> isExempt) {
        Map<JavaCodeUnit, String> reached = new HashMap<>();
        roots.forEach(root -> reached.put(root, nameOf(root)));
        Deque<JavaCodeUnit> pending = new ArrayDeque<>(roots);
        List<String> chains = new ArrayList<>();
        while (!pending.isEmpty()) {
            JavaCodeUnit caller = pending.remove();
            List<JavaCodeUnitAccess<?>> accesses = new ArrayList<>(caller.getCallsFromSelf());
            accesses.addAll(caller.getCodeUnitReferencesFromSelf());
            accesses.removeIf(isExempt);
            for (JavaCodeUnitAccess<?> access : accesses) {
                String chain =
                        reached.get(caller) + " > " + access.getTargetOwner().getSimpleName() + "." + access.getName();
                JavaCodeUnit callee = access.getTarget().resolveMember().orElse(null);
                if (isForbidden.test(access)) {
                    chains.add(chain);
                } else if (callee != null && reached.putIfAbsent(callee, chain) == null) {
                    pending.add(callee);
                }
            }
        }
        return chains;
    }

    static String nameOf(JavaCodeUnit unit) {
        return unit.getOwner().getSimpleName() + "." + unit.getName();
    }
}
