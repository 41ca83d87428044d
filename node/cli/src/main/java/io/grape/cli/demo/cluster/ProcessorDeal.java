package io.grape.cli.demo.cluster;

import io.grape.vectors.priority.Processors;
import java.util.List;
import java.util.OptionalInt;

/**
 * Deals the processors of a machine out to nodes that outnumber them, in turn. Left alone, the threads that wake each other
 * by datagrams queue behind one another while compilers run (docs/adr/0091-nodes-that-share-processors.md). Immutable.
 *
 * @param processors that may be used, by the system's numbers
 * @param nodes      that the cluster is formed with
 */
public record ProcessorDeal(List<Integer> processors, int nodes) {
    /** Copies the list. */
    public ProcessorDeal {
        processors = List.copyOf(processors);
    }

    /** Of the processors that this process may use. */
    public static ProcessorDeal among(int nodes) {
        return new ProcessorDeal(Processors.allowed(), nodes);
    }

    /** Returns the processor of a node, numbered from 1; none where each node can have one for itself, or there is no choice. */
    public OptionalInt of(int nodeId) {
        boolean areShared = processors.size() > 1 && nodes > processors.size();
        return areShared ? OptionalInt.of(processors.get((nodeId - 1) % processors.size())) : OptionalInt.empty();
    }

    /** Returns the processor that is next in turn, for a client on the same machine. */
    public OptionalInt ofClient() {
        return of(nodes + 1);
    }

    /** Returns the section of a node's configuration that binds its pipeline, or nothing. Its other threads go where there is room. */
    public String section(int nodeId) {
        OptionalInt processor = of(nodeId);
        return processor.isEmpty() ? "" : "threads:\n  processors: { pipeline: " + processor.getAsInt() + " }\n";
    }
}
