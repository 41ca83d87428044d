package io.grape.vectors.graph;

import io.grape.platform.HotPath;

/**
 * Entries by the nearest of a few of them, so that a search need not look at all: it compares the heads of the groups and then the
 * members of the nearest groups. What is far from everything else, as a small cluster is, is a member of the group whose head
 * is nearest to it, and so found from there. Immutable; any thread.
 */
final class EntryGroups {
    /** Groups, which is how many heads a search looks at. */
    static final int GROUPS = 16;

    /** Members that a search looks at, at least. */
    static final int MEMBERS = 48;

    private final int[] heads = new int[GROUPS];
    private final int[] starts = new int[GROUPS + 1];
    private final int[] members;

    /** Groups nodes of which the first {@value #GROUPS} become the heads. */
    EntryGroups(int[] nodes, RowVectors rows) {
        int[] groups = new int[nodes.length];
        for (int i = 0; i < nodes.length; i++) {
            groups[i] = i < GROUPS ? i : nearest(nodes, i, rows);
        }
        members = new int[nodes.length];
        int placed = 0;
        for (int group = 0; group < GROUPS; group++) {
            heads[group] = nodes[group];
            starts[group] = placed;
            for (int i = GROUPS; i < nodes.length; i++) {
                if (groups[i] == group) {
                    members[placed++] = nodes[i];
                }
            }
        }
        starts[GROUPS] = placed;
    }

    private static int nearest(int[] nodes, int node, RowVectors rows) {
        int nearest = 0;
        float least = Float.POSITIVE_INFINITY;
        for (int group = 0; group < GROUPS; group++) {
            float distance = RowDistance.squared(
                    rows.address(nodes[node]),
                    rows.scale(nodes[node]),
                    rows.address(nodes[group]),
                    rows.scale(nodes[group]),
                    rows.strideBytes());
            if (distance < least) {
                least = distance;
                nearest = group;
            }
        }
        return nearest;
    }

    @HotPath
    int head(int group) {
        return heads[group];
    }

    /** Members of a group, without its head. */
    @HotPath
    int size(int group) {
        return starts[group + 1] - starts[group];
    }

    @HotPath
    int member(int group, int i) {
        return members[starts[group] + i];
    }
}
