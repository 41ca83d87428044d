package io.grape.store.query;

import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.codecs.sbe.IdFilter;
import io.grape.codecs.sbe.SearchBatchDecoder;
import io.grape.codecs.sbe.SearchDecoder;
import io.grape.platform.HotPath;
import io.grape.store.config.NodeLimits;
import io.grape.vectors.query.IdSet;
import io.grape.vectors.query.SearchParameters;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;

/**
 * Decodes the options of a {@code Search} or {@code SearchBatch} into a reusable {@link SearchParameters}. Fields
 * that older clients omit take their defaults. Confined to the query thread.
 */
final class SearchParametersReader {
    private static final int ID_BYTES = 2 * Long.BYTES;
    private static final ByteOrder ORDER = ByteOrder.LITTLE_ENDIAN;

    private final SearchParameters parameters = new SearchParameters();

    /** Returns the most recently decoded parameters. */
    @HotPath
    SearchParameters parameters() {
        return parameters;
    }

    /**
     * Decodes the options of a search.
     *
     * @param request decoder positioned after the vector
     * @param message buffer that contains the request
     * @return {@code OK}, {@code INVALID_EF} or {@code INVALID_FILTER}
     */
    @HotPath
    ErrorCode read(SearchDecoder request, DirectBuffer message) {
        ErrorCode code = read(request.ef(), request.exact(), request.scoreLimit());
        return code != ErrorCode.OK
                ? code
                : readFilter(
                        request.filter(),
                        request.filterIdsLength(),
                        message,
                        request.limit() + SearchDecoder.filterIdsHeaderLength());
    }

    /** Decodes the options shared by all queries in a batch. */
    @HotPath
    ErrorCode read(SearchBatchDecoder request, DirectBuffer message) {
        ErrorCode code = read(request.ef(), request.exact(), request.scoreLimit());
        return code != ErrorCode.OK
                ? code
                : readFilter(
                        request.filter(),
                        request.filterIdsLength(),
                        message,
                        request.limit() + SearchBatchDecoder.filterIdsHeaderLength());
    }

    @HotPath
    private ErrorCode read(int ef, BooleanType exact, float scoreLimit) {
        parameters.reset();
        if (ef != SearchDecoder.efNullValue()) {
            if (ef < 0 || ef > NodeLimits.MAX_EF) {
                return ErrorCode.INVALID_EF;
            }
            parameters.ef(ef);
        }
        parameters.exact(exact == BooleanType.TRUE).scoreLimit(scoreLimit);
        return ErrorCode.OK;
    }

    @HotPath
    private ErrorCode readFilter(IdFilter filter, int bytes, DirectBuffer message, int offset) {
        if (filter != IdFilter.ALLOW && filter != IdFilter.DENY) {
            return bytes == 0 ? ErrorCode.OK : ErrorCode.INVALID_FILTER;
        }
        if (bytes == 0 || bytes % ID_BYTES != 0 || bytes > NodeLimits.MAX_FILTER_IDS * ID_BYTES) {
            return ErrorCode.INVALID_FILTER;
        }
        parameters.idFilterMode(
                filter == IdFilter.ALLOW
                        ? SearchParameters.IdFilterMode.ALLOWED
                        : SearchParameters.IdFilterMode.DENIED);
        readIds(message, offset, bytes);
        return ErrorCode.OK;
    }

    @HotPath
    private void readIds(DirectBuffer message, int offset, int bytes) {
        IdSet ids = parameters.ids();
        for (int position = offset; position < offset + bytes; position += ID_BYTES) {
            ids.add(message.getLong(position, ORDER), message.getLong(position + Long.BYTES, ORDER));
        }
    }
}
