package io.grape.benchmarks.replication;

import io.grape.testbed.process.ChildJvm;
import java.util.ArrayList;
import java.util.List;

/** A system under test whose members are child JVMs, which its launcher adds as it starts them. */
record MemberProcesses(String address, List<ChildJvm> members) implements SystemUnderTest {
    MemberProcesses(String address) {
        this(address, new ArrayList<>());
    }

    @Override
    public List<Long> processIds() {
        return members.stream().map(ChildJvm::pid).toList();
    }

    @Override
    public void close() {
        members.forEach(ChildJvm::close);
    }
}
