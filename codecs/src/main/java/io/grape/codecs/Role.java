package io.grape.codecs;

import io.grape.platform.HotPath;

/** A client's access level. Each role includes the permissions of the roles declared before it. */
public enum Role {
    /** May search and read points. */
    READ(1),
    /** May also upsert and delete points. */
    WRITE(2),
    /** May perform every operation, including creating and dropping collections. */
    ADMIN(3);

    private final int rank;

    Role(int rank) {
        this.rank = rank;
    }

    /** Returns whether this role may send the given request type. Unknown types require {@link #ADMIN}. */
    @HotPath
    public boolean allows(int templateId) {
        Operation operation = Operation.of(templateId);
        return rank >= (operation == null ? ADMIN : operation.role()).rank;
    }
}
