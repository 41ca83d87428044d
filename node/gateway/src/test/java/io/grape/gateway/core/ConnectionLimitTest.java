package io.grape.gateway.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grape.gateway.core.ConnectionLimit.Slot;
import io.grape.gateway.core.ConnectionLimit.State;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ConnectionLimitTest {
    private final ConnectionLimit limit = new ConnectionLimit(6);
    private final List<String> closed = new ArrayList<>();

    private Slot open(String name, State state) {
        Slot slot = limit.newSlot(() -> closed.add(name));
        slot.set(state);
        return slot;
    }

    @Test
    void closesTheLongestIdleConnectionAndSparesRequestsInProgress() {
        open("search", State.EXECUTING);
        open("upload", State.TRANSFERRING);
        Slot reused = open("reused", State.IDLE);
        open("gone", State.IDLE).release();
        List.of("a", "b", "c").forEach(name -> open(name, State.IDLE));
        reused.set(State.IDLE);
        assertThat(closed).isEmpty();

        List.of("d", "e", "f", "g").forEach(name -> open(name, State.IDLE));
        assertThat(closed).containsExactly("a", "b", "c", "reused");
    }

    @Test
    void stalledTransfersCannotMakeNewConnectionsDisplaceEachOther() {
        List.of("a", "b", "c", "d", "e", "f").forEach(name -> open(name, State.TRANSFERRING));
        List.of("x", "y", "z").forEach(name -> open(name, State.IDLE));
        assertThat(closed).containsExactly("a", "b", "c");
    }

    @Test
    void rejectsRequestsBeforeTheyTakeEveryConnection() {
        List.of("a", "b", "c").forEach(name -> open(name, State.EXECUTING));
        limit.checkCapacity();
        open("d", State.EXECUTING);
        assertThatThrownBy(limit::checkCapacity).hasMessageContaining("more than 3 connections");
    }
}
