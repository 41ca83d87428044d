package io.grape.codecs;

import io.grape.platform.HotPath;

/** What a client may do; each role may do what the one before it may. */
public enum Role {
    /** Search and read. */
    READ(1),
    /** Store and delete points. */
    WRITE(2),
    /** Make and drop collections, and everything else. */
    ADMIN(3);

    private final int rank;

    Role(int rank) {
        this.rank = rank;
    }

    /** Returns whether a client in this role may send a request of this kind. A kind that is not known here needs ADMIN. */
    @HotPath
    public boolean allows(int templateId) {
        Operation operation = Operation.of(templateId);
        return rank >= (operation == null ? ADMIN : operation.role()).rank;
    }
}
