package io.grape.benchmarks.chaos.nodes;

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
 * A build with one known defect: the body of a method that keeps a promise is replaced before its class is loaded, in the process of a
 * chaos node only. There is no switch for it in what is shipped.
 */
public enum BrokenBuild {
    /** Followers and leader count what is not on disk. Seen by cutting the power. */
    NO_FORCE_BEFORE_ACK(
            new Change(
                    "io.grape.raft.core.Role",
                    "io.grape.raft.core.RaftRules",
                    "ownMatch",
                    code -> code.lload(3).lreturn()),
            new Change(
                    "io.grape.raft.core.Role",
                    "io.grape.raft.core.RaftRules",
                    "appendReplies",
                    code -> code.aload(1)
                            .invokevirtual(
                                    ClassDesc.of("io.grape.raft.core.RaftOutput"),
                                    "sendNow",
                                    MethodTypeDesc.of(ClassDesc.of("io.grape.raft.core.MessageList")))
                            .areturn())),
    /** Entries of older terms are committed by counting. */
    OLDER_TERM_COMMITTED(new Change(
            "io.grape.raft.core.Role",
            "io.grape.raft.core.RaftRules",
            "mayCommitByCounting",
            code -> code.iconst_1().ireturn())),
    /** A leader answers linearizable reads without asking whether it still leads. */
    LEASE_WITHOUT_CHECK(new Change(
            "io.grape.raft.core.read.package-info",
            "io.grape.raft.core.read.ReadQueue",
            "ready",
            code -> code.aload(0)
                    .getfield(ClassDesc.of("io.grape.raft.core.read.ReadQueue"), "count", ConstantDescs.CD_int)
                    .ifThenElse(
                            yes -> yes.iconst_1().ireturn(), no -> no.iconst_0().ireturn()))),
    /** A shard that is about to be handed over goes on taking writes. */
    HANDOFF_WITHOUT_SEAL(new Change(
            "io.grape.store.group.package-info",
            "io.grape.store.group.OwnedShards",
            "judge",
            BrokenBuild::judgeOnlyOwnership)),
    /** A repeated write is applied again. */
    DEDUPE_OFF(new Change(
            "io.grape.store.state.Replies",
            "io.grape.store.state.ClientWindow",
            "holds",
            code -> code.iconst_0().ireturn())),
    /** A checkpoint names rows that were not forced. Seen by cutting the power of a file system. */
    CHECKPOINT_NOT_FORCED(
            new Change(
                    "io.grape.vectors.segment.package-info",
                    "io.grape.vectors.segment.StoreImage",
                    "writeAhead",
                    CodeBuilder::return_),
            new Change(
                    "io.grape.store.checkpoint.CheckpointStep",
                    "io.grape.store.checkpoint.PlatformCheckpointFiles",
                    "forceStore",
                    CodeBuilder::return_));

    @SuppressWarnings("ImmutableEnumChecker") // List.of, of records
    private final List<Change> changes;

    /**
     * A method with another body.
     *
     * @param neighbour a class of the same package that does not load the changed one
     */
    private record Change(String neighbour, ChangedMethod method) {
        Change(String neighbour, String className, String method, Consumer<CodeBuilder> body) {
            this(neighbour, new ChangedMethod(className, method, body));
        }

        String className() {
            return method.className();
        }
    }

    BrokenBuild(Change... changes) {
        this.changes = List.of(changes);
    }

    private static void judgeOnlyOwnership(CodeBuilder code) {
        ClassDesc owned = ClassDesc.of("io.grape.store.group.OwnedShards");
        ClassDesc shards = ClassDesc.of("io.grape.shards.migration.group.GroupShards");
        ClassDesc access = ClassDesc.of("io.grape.shards.migration.group.Access");
        ClassDesc errors = ClassDesc.of("io.grape.codecs.sbe.ErrorCode");
        code.aload(0)
                .getfield(owned, "shards", shards)
                .aload(0)
                .iload(1)
                .lload(2)
                .lload(4)
                .invokevirtual(
                        owned,
                        "shardOf",
                        MethodTypeDesc.of(
                                ConstantDescs.CD_int,
                                ConstantDescs.CD_int,
                                ConstantDescs.CD_long,
                                ConstantDescs.CD_long))
                .invokevirtual(shards, "access", MethodTypeDesc.of(access, ConstantDescs.CD_int))
                .getstatic(access, "NOT_OWNED", access)
                .ifThenElse(
                        Opcode.IF_ACMPEQ,
                        no -> no.getstatic(errors, "NOT_OWNER", errors).areturn(),
                        yes -> yes.getstatic(errors, "OK", errors).areturn());
    }

    /** Returns the name on the command line. */
    public String commandName() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns the one of a name. */
    public static BrokenBuild of(String name) {
        for (BrokenBuild build : values()) {
            if (build.commandName().equals(name)) {
                return build;
            }
        }
        throw new IllegalArgumentException("no defect '" + name + "'; there are "
                + List.of(values()).stream().map(BrokenBuild::commandName).toList());
    }

    /**
     * Breaks this process. Before any of the changed classes is loaded.
     *
     * @throws IOException if a class or a method of the name is not there, so that nothing would be broken
     */
    void apply() throws IOException {
        for (String className :
                changes.stream().map(Change::className).distinct().toList()) {
            List<Change> here = changes.stream()
                    .filter(change -> change.className().equals(className))
                    .toList();
            ChangedMethod.define(
                    here.getFirst().neighbour(),
                    here.stream().map(Change::method).toList());
        }
    }

    /** Checks that every change finds its method, without changing this process. */
    int checkedChanges() throws IOException {
        int count = 0;
        for (Change change : changes) {
            count += ChangedMethod.classWith(List.of(change.method())).length > 0 ? 1 : 0;
        }
        return count;
    }
}
