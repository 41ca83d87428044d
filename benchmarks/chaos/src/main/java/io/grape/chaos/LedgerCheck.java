package io.grape.chaos;

import io.grape.model.PointId;
import io.grape.model.query.Hit;
import io.grape.store.ownership.OwnedShards;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Compares the points that nodes return with a ledger, all of whose ids must be read. Not thread-safe. */
final class LedgerCheck {
    private final Map<Long, ChaosClient.LedgerEntry> ledger;
    private final SortedSet<Long> unchecked;
    private final List<String> mismatches = new ArrayList<>();

    LedgerCheck(Map<Long, ChaosClient.LedgerEntry> ledger) {
        this.ledger = ledger;
        this.unchecked = new TreeSet<>(ledger.keySet());
    }

    /** Checks the points that a node returned for the given ids. */
    void verify(int node, long[] ids, List<Hit> hits) {
        Map<PointId, Hit> found = hits.stream().collect(Collectors.toMap(Hit::id, hit -> hit));
        for (long id : ids) {
            ChaosClient.LedgerEntry expected = Objects.requireNonNull(ledger.get(id));
            unchecked.remove(id);
            Hit hit = found.get(PointId.of(id));
            if (hit == null) {
                mismatches.add("point " + id + " was acknowledged or read but is missing on node " + node);
            } else if (OwnedShards.indexOf(hit.version()) != expected.version()
                    || hit.vector()[0] != expected.value()) {
                mismatches.add("point " + id + " on node " + node + " has the wrong version or value: found version "
                        + hit.version() + ", expected " + expected.version());
            }
        }
    }

    List<String> violations() {
        List<String> violations = new ArrayList<>(mismatches);
        if (!unchecked.isEmpty()) {
            violations.add(unchecked.size() + " of " + ledger.size()
                    + " acknowledged points were not checked on any node, starting with point " + unchecked.first());
        }
        return violations;
    }
}
