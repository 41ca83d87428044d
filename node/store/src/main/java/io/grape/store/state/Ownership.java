package io.grape.store.state;

import io.grape.codecs.sbe.DeleteDecoder;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.PointIdDecoder;
import io.grape.platform.HotPath;
import io.grape.store.request.UpsertView;

/** Whether a group may write all the points of a command, as of the entry that is applied; those are counted. Thread: the apply agent's. */
final class Ownership {
    private final GroupCommands commands;

    Ownership(GroupCommands commands) {
        this.commands = commands;
    }

    /** Returns the first answer that is not OK. */
    @HotPath
    ErrorCode judge(int collectionId, UpsertView upsert) {
        int count = upsert.count();
        for (int i = 0; i < count; i++) {
            ErrorCode code = commands.judge(collectionId, upsert.idMost(i), upsert.idLeast(i));
            if (code != ErrorCode.OK) {
                return code;
            }
        }
        for (int i = 0; i < count; i++) {
            int bytes = upsert.dimension() * Float.BYTES + upsert.payloadLength(i);
            commands.wrote(collectionId, upsert.idMost(i), upsert.idLeast(i), bytes);
        }
        return ErrorCode.OK;
    }

    /** Returns the first answer that is not OK; the decoder is at its end then, or behind that point. */
    @HotPath
    ErrorCode judge(int collectionId, DeleteDecoder.PointsDecoder points) {
        while (points.hasNext()) {
            PointIdDecoder id = points.next().id();
            ErrorCode code = commands.judge(collectionId, id.most(), id.least());
            if (code != ErrorCode.OK) {
                return code;
            }
            commands.wrote(collectionId, id.most(), id.least(), 0);
        }
        return ErrorCode.OK;
    }
}
