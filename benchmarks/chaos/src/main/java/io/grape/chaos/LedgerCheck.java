package io.grape.chaos;

import io.grape.client.StoredPoint;
import io.grape.store.ownership.OwnedShards;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;

/** Compares the points that nodes return with a ledger, all of whose ids must be read. Not thread-safe. */
final class LedgerCheck {
    private final Map<Long, ChaosClient.LedgerEntry> ledger;
    private final SortedSet<Long> unchecked;
    private final List<String> mismatches = new ArrayList<>();

    LedgerCheck(Map<Long, ChaosClient.LedgerEntry> ledger) {
        this.ledger = ledger;
        this.unchecked = new TreeSet<>(ledger.keySet());
    }

    void verify(int node, StoredPoint point) {
        ChaosClient.LedgerEntry expected = Objects.requireNonNull(ledger.get(point.id()));
        unchecked.remove(point.id());
        float[] vector = point.vector();
        if (vector == null) {
            mismatches.add("point " + point.id() + " was acknowledged or read but is missing on node " + node);
        } else if (OwnedShards.indexOf(point.version()) != expected.version() || vector[0] != expected.value()) {
            mismatches.add(
                    "point " + point.id() + " on node " + node + " has the wrong version or value: found version "
                            + point.version() + ", expected " + expected.version());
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
