package io.grape.testbed;

import java.io.IOException;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.Opcode;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/**
 * A deliberate defect that the chaos test must detect. Each mutant replaces safety-critical method bodies in a chaos
 * node's process before their classes are loaded, so production code needs no test switches.
 */
public enum Mutant {
    /** Leaders and followers acknowledge entries before syncing them. Detected by power cuts. */
    NO_SYNC_BEFORE_ACK(
            new Mutation(
                    "io.grape.raft.core.Role",
                    "io.grape.raft.core.RaftRules",
                    "ownMatch",
                    code -> code.lload(3).lreturn()),
            new Mutation(
                    "io.grape.raft.core.Role",
                    "io.grape.raft.core.RaftRules",
                    "appendReplies",
                    code -> code.aload(1)
                            .invokevirtual(
                                    ClassDesc.of("io.grape.raft.core.RaftOutput"),
                                    "sendNow",
                                    MethodTypeDesc.of(ClassDesc.of("io.grape.raft.core.MessageList")))
                            .areturn())),
    /** The leader commits entries from earlier terms by counting replicas. */
    OLDER_TERM_COMMITTED(new Mutation(
            "io.grape.raft.core.Role",
            "io.grape.raft.core.RaftRules",
            "mayCommitByCounting",
            code -> code.iconst_1().ireturn())),
    /** The leader serves linearizable reads without confirming its leadership. */
    LEASE_WITHOUT_CHECK(new Mutation(
            "io.grape.raft.core.read.package-info",
            "io.grape.raft.core.read.ReadQueue",
            "ready",
            code -> code.aload(0)
                    .getfield(ClassDesc.of("io.grape.raft.core.read.ReadQueue"), "count", ConstantDescs.CD_int)
                    .ifThenElse(
                            yes -> yes.iconst_1().ireturn(), no -> no.iconst_0().ireturn()))),
    /** A shard keeps accepting writes after it is sealed for migration. */
    MIGRATION_WITHOUT_SEAL(new Mutation(
            "io.grape.store.ownership.package-info",
            "io.grape.store.ownership.OwnedShards",
            "checkShard",
            Mutant::checkOwnershipOnly)),
    /** A retried write is applied twice. */
    DEDUPE_OFF(new Mutation(
            "io.grape.store.deduplication.package-info",
            "io.grape.store.deduplication.DeduplicationWindow",
            "contains",
            code -> code.iconst_0().ireturn())),
    /** Appends take the place of heartbeats, and share their stream. Detected by large batches on a slow link. */
    HEARTBEATS_BEHIND_DATA(
            new Mutation(
                    "io.grape.transport.StreamId",
                    "io.grape.transport.NodeTransport",
                    "isControl",
                    code -> code.iconst_0().ireturn()),
            new Mutation(
                    "io.grape.raft.core.Role",
                    "io.grape.raft.core.Replicator",
                    "coalescedHeartbeatDueNs",
                    code -> code.loadConstant(Long.MAX_VALUE).lreturn())),
    /** A read of an earlier time misses the rows that a compaction has archived. */
    HISTORY_WITHOUT_ARCHIVE(new Mutation(
            "io.grape.vectors.package-info", "io.grape.vectors.PastRows", "addArchive", CodeBuilder::return_)),
    /** A checkpoint refers to unsynced rows. Detected by power cuts on a dedicated file system. */
    CHECKPOINT_NOT_SYNCED(
            new Mutation(
                    "io.grape.vectors.segment.package-info",
                    "io.grape.vectors.segment.StoreImage",
                    "syncIncrementally",
                    CodeBuilder::return_),
            new Mutation(
                    "io.grape.durability.checkpoint.CheckpointStep",
                    "io.grape.durability.checkpoint.PlatformCheckpointFiles",
                    "syncStore",
                    CodeBuilder::return_));

    @SuppressWarnings("ImmutableEnumChecker") // immutable list of records
    private final List<Mutation> mutations;

    /**
     * A method replacement and the class used to access its package.
     *
     * @param lookupClassName a class in the same package that does not load the target class
     */
    private record Mutation(String lookupClassName, MethodReplacement method) {
        Mutation(String lookupClassName, String className, String method, Consumer<CodeBuilder> body) {
            this(lookupClassName, new MethodReplacement(className, method, body));
        }

        String className() {
            return method.className();
        }
    }

    Mutant(Mutation... mutations) {
        this.mutations = List.of(mutations);
    }

    private static void checkOwnershipOnly(CodeBuilder code) {
        ClassDesc owned = ClassDesc.of("io.grape.store.ownership.OwnedShards");
        ClassDesc shards = ClassDesc.of("io.grape.shards.migration.group.GroupShards");
        ClassDesc access = ClassDesc.of("io.grape.shards.migration.group.ShardAccess");
        ClassDesc errors = ClassDesc.of("io.grape.codecs.sbe.ErrorCode");
        code.aload(0)
                .getfield(owned, "shards", shards)
                .iload(1)
                .invokevirtual(shards, "access", MethodTypeDesc.of(access, ConstantDescs.CD_int))
                .getstatic(access, "NOT_OWNED", access)
                .ifThenElse(
                        Opcode.IF_ACMPEQ,
                        no -> no.getstatic(errors, "NOT_OWNER", errors).areturn(),
                        yes -> yes.getstatic(errors, "OK", errors).areturn());
    }

    /** Returns the name used with {@code --defect}. */
    public String commandName() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns the mutant with the given command-line name. */
    public static Mutant of(String name) {
        for (Mutant mutant : values()) {
            if (mutant.commandName().equals(name)) {
                return mutant;
            }
        }
        throw new IllegalArgumentException("unknown defect '" + name + "'; expected one of "
                + List.of(values()).stream().map(Mutant::commandName).toList());
    }

    /**
     * Applies this mutant to the current process. Must be called before any target class is loaded.
     *
     * @throws IOException if a target class or method does not exist
     */
    void apply() throws IOException {
        for (String className :
                mutations.stream().map(Mutation::className).distinct().toList()) {
            List<Mutation> classMutations = mutations.stream()
                    .filter(mutation -> mutation.className().equals(className))
                    .toList();
            MethodReplacement.define(
                    classMutations.getFirst().lookupClassName(),
                    classMutations.stream().map(Mutation::method).toList());
        }
    }

    /** Verifies that every target method exists, without applying the mutant. Returns the number of mutations. */
    int validateMutations() throws IOException {
        int count = 0;
        for (Mutation mutation : mutations) {
            count += MethodReplacement.transformClass(List.of(mutation.method())).length > 0 ? 1 : 0;
        }
        return count;
    }
}
