package io.grape.store.backup;

import io.grape.codecs.sbe.PinAction;
import io.grape.common.security.Principal;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Keeps scoped keys, together, within half of each group's pins, so that they cannot prevent a backup. Ingress thread only. */
public final class ScopedPins {
    private static final int MAX_PINS = BackupPins.MAX_PINS / 2;

    private final Map<Pin, Lease> leases = new HashMap<>();

    private record Pin(int groupId, long id) {}

    private record Lease(List<String> holder, long renewedNs) {}

    /** Returns whether a scoped caller may change a pin, and if so, counts the change. */
    public boolean admit(int groupId, long pinId, PinAction action, Principal caller, long nowNs) {
        leases.values().removeIf(lease -> nowNs - lease.renewedNs() >= BackupPins.LEASE_NS);
        Pin pin = new Pin(groupId, pinId);
        if (action == PinAction.UNPIN) {
            leases.remove(pin);
            return true;
        }
        List<List<String>> others = leases.entrySet().stream()
                .filter(other ->
                        other.getKey().groupId() == groupId && !other.getKey().equals(pin))
                .map(other -> other.getValue().holder())
                .toList();
        int held = Collections.frequency(others, caller.shareHolder()) + 1;
        if (!leases.containsKey(pin) && caller.exceedsShare(held, MAX_PINS - others.size() - 1L)) {
            return false;
        }
        leases.put(pin, new Lease(caller.shareHolder(), nowNs));
        return true;
    }
}
