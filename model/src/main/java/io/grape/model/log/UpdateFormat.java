package io.grape.model.log;

import io.grape.model.ModelException;
import io.grape.model.key.ShardKey;
import io.grape.model.key.ShardKeySelector;
import io.grape.model.update.Selector;
import io.grape.model.update.Update;
import io.grape.model.update.Updates;
import java.util.List;
import java.util.function.Consumer;

/** The binary form of operations. */
final class UpdateFormat {
    static final int VERSION = 1;

    private static final int UPSERT = 0;
    private static final int UPDATE_VECTORS = 1;
    private static final int DELETE = 2;
    private static final int SET_PAYLOAD = 3;
    private static final int OVERWRITE_PAYLOAD = 4;
    private static final int DELETE_PAYLOAD = 5;
    private static final int CLEAR_PAYLOAD = 6;
    private static final int DELETE_VECTORS = 7;
    private static final int INCREMENT = 8;
    private static final int APPEND = 9;
    private static final int KEY_CHANGE = 10;

    private static final List<Update.Mode> MODES =
            List.of(Update.Mode.UPSERT, Update.Mode.INSERT_ONLY, Update.Mode.UPDATE_ONLY);
    private static final List<Update.KeyChange> KEY_CHANGES = List.of(
            Update.KeyChange.CREATE,
            Update.KeyChange.CREATE_IF_ABSENT,
            Update.KeyChange.SHRINK,
            Update.KeyChange.DELETE);

    private UpdateFormat() {}

    static void readBody(BodyReader in, Consumer<Update> operations) {
        in.require(in.u8() == VERSION, "format version " + VERSION);
        for (int remaining = in.count(); remaining > 0; remaining--) {
            operations.accept(read(in));
        }
        in.requireEnd();
    }

    static void write(BodyWriter out, Update update) {
        Long version = Updates.unkeyed(update) instanceof Update.IfVersion guarded ? guarded.version() : null;
        out.optional(Updates.shardKeys(update), UpdateFormat::writeKey).optional(version, BodyWriter::varint);
        writeAction(out, update);
    }

    private static Update read(BodyReader in) {
        in.charge(BatchHeap.OPERATION_BYTES);
        ShardKey key = in.optional(UpdateFormat::readKey);
        Long version = in.optional(BodyReader::varint);
        Update action = readAction(in);
        Update guarded = version == null ? action : action.ifVersion(version);
        return key == null ? guarded : guarded.shardKey(key);
    }

    private static void writeAction(BodyWriter out, Update update) {
        switch (update) {
            case Update.Keyed keyed -> writeAction(out, keyed.update());
            case Update.IfVersion guarded -> writeAction(out, guarded.update());
            case Update.Upsert upsert ->
                out.u8(UPSERT)
                        .list(upsert.points(), PointFormat::write)
                        .code(upsert.mode(), MODES)
                        .put(upsert.condition(), FilterFormat::write);
            case Update.UpdateVectors vectors ->
                out.u8(UPDATE_VECTORS)
                        .list(vectors.points(), PointFormat::write)
                        .put(vectors.condition(), FilterFormat::write);
            case Update.Delete delete -> begin(out, DELETE, delete);
            case Update.SetPayload set ->
                begin(out, SET_PAYLOAD, set).json(set.payload()).optional(set.key(), ValueFormat::writePath);
            case Update.OverwritePayload overwrite ->
                begin(out, OVERWRITE_PAYLOAD, overwrite).json(overwrite.payload());
            case Update.DeletePayload delete ->
                begin(out, DELETE_PAYLOAD, delete).list(delete.keys(), ValueFormat::writePath);
            case Update.ClearPayload clear -> begin(out, CLEAR_PAYLOAD, clear);
            case Update.DeleteVectors delete ->
                begin(out, DELETE_VECTORS, delete).list(delete.names(), BodyWriter::string);
            case Update.Increment add ->
                begin(out, INCREMENT, add)
                        .put(add.key(), ValueFormat::writePath)
                        .put(add.delta(), ValueFormat::writeScalar);
            case Update.Append append ->
                begin(out, APPEND, append)
                        .put(append.key(), ValueFormat::writePath)
                        .list(append.values(), BodyWriter::json);
            case Update.KeyChange change -> out.u8(KEY_CHANGE).code(change, KEY_CHANGES);
        }
    }

    private static Update readAction(BodyReader in) {
        return switch (in.u8()) {
            case UPSERT -> new Update.Upsert(in.list(PointFormat::read), in.code(MODES), FilterFormat.read(in));
            case UPDATE_VECTORS -> new Update.UpdateVectors(in.list(PointFormat::read), FilterFormat.read(in));
            case DELETE -> new Update.Delete(readSelector(in));
            case SET_PAYLOAD ->
                new Update.SetPayload(readSelector(in), in.payload(), in.optional(ValueFormat::readPath));
            case OVERWRITE_PAYLOAD -> new Update.OverwritePayload(readSelector(in), in.payload());
            case DELETE_PAYLOAD -> new Update.DeletePayload(readSelector(in), in.list(ValueFormat::readPath));
            case CLEAR_PAYLOAD -> new Update.ClearPayload(readSelector(in));
            case DELETE_VECTORS -> new Update.DeleteVectors(readSelector(in), in.list(BodyReader::string));
            case INCREMENT ->
                new Update.Increment(readSelector(in), ValueFormat.readPath(in), ValueFormat.readNumber(in));
            case APPEND -> new Update.Append(readSelector(in), ValueFormat.readPath(in), in.list(BodyReader::json));
            case KEY_CHANGE -> in.code(KEY_CHANGES);
            default -> throw in.expected("the tag of an operation");
        };
    }

    private static BodyWriter begin(BodyWriter out, int tag, Update.Selecting update) {
        out.u8(tag);
        return switch (update.selector()) {
            case Selector.Ids listed -> out.bool(false).list(listed.ids(), PointFormat::writeId);
            case Selector.Where where -> out.bool(true).put(where.filter(), FilterFormat::write);
        };
    }

    private static Selector readSelector(BodyReader in) {
        return in.bool() ? new Selector.Where(FilterFormat.read(in)) : new Selector.Ids(in.list(PointFormat::readId));
    }

    /** The client resolves lists and fallbacks first, because their keys may be in different groups. */
    private static void writeKey(BodyWriter out, ShardKeySelector selector) {
        if (!(selector instanceof ShardKeySelector.Keys(List<ShardKey> keys)) || keys.size() != 1) {
            throw ModelException.malformed("an operation has the shard keys " + selector + ", but needs exactly one");
        }
        switch (keys.getFirst()) {
            case ShardKey.Numeric numeric -> out.bool(false).varint(numeric.number());
            case ShardKey.Text text -> out.bool(true).string(text.text());
        }
    }

    private static ShardKey readKey(BodyReader in) {
        return in.bool() ? ShardKey.of(in.string()) : ShardKey.of(in.varint());
    }
}
