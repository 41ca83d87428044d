package io.grape.store.query;

import io.grape.codecs.RequestView;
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
     * @param search decoder positioned after the vector
     * @return {@code OK}, {@code INVALID_EF} or {@code INVALID_FILTER}
     */
    @HotPath
    ErrorCode read(RequestView request, SearchDecoder search) {
        ErrorCode code = read(request, search.ef(), search.exact(), search.scoreLimit());
        return code != ErrorCode.OK
                ? code
                : readFilter(
                        request,
                        search.filter(),
                        search.filterIdsLength(),
                        search.limit() + SearchDecoder.filterIdsHeaderLength());
    }

    /** Decodes the options shared by all queries in a batch. */
    @HotPath
    ErrorCode read(RequestView request, SearchBatchDecoder search) {
        ErrorCode code = read(request, search.ef(), search.exact(), search.scoreLimit());
        return code != ErrorCode.OK
                ? code
                : readFilter(
                        request,
                        search.filter(),
                        search.filterIdsLength(),
                        search.limit() + SearchBatchDecoder.filterIdsHeaderLength());
    }

    @HotPath
    private ErrorCode read(RequestView request, int ef, BooleanType exact, float scoreLimit) {
        parameters.reset();
        if (ef != SearchDecoder.efNullValue()) {
            if (ef < 0 || ef > NodeLimits.MAX_EF) {
                return invalidEf(request, ef);
            }
            if (ef != 0 && exact == BooleanType.TRUE) {
                return efWithExactSearch(request, ef);
            }
            parameters.ef(ef);
        }
        parameters.exact(exact == BooleanType.TRUE).scoreLimit(scoreLimit);
        return ErrorCode.OK;
    }

    @HotPath
    private ErrorCode readFilter(RequestView request, IdFilter filter, int bytes, int offset) {
        if (filter != IdFilter.ALLOW && filter != IdFilter.DENY) {
            return bytes == 0 && filter != IdFilter.SBE_UNKNOWN ? ErrorCode.OK : invalidFilter(request, bytes);
        }
        if (bytes == 0 || bytes % ID_BYTES != 0 || bytes > NodeLimits.MAX_FILTER_IDS * ID_BYTES) {
            return invalidFilter(request, bytes);
        }
        parameters.idFilterMode(
                filter == IdFilter.ALLOW
                        ? SearchParameters.IdFilterMode.ALLOWED
                        : SearchParameters.IdFilterMode.DENIED);
        readIds(request.buffer(), offset, bytes);
        return ErrorCode.OK;
    }

    @HotPath
    private void readIds(DirectBuffer message, int offset, int bytes) {
        IdSet ids = parameters.ids();
        for (int position = offset; position < offset + bytes; position += ID_BYTES) {
            ids.add(message.getLong(position, ORDER), message.getLong(position + Long.BYTES, ORDER));
        }
    }

    private static ErrorCode invalidEf(RequestView request, int ef) {
        return request.reject(
                ErrorCode.INVALID_EF,
                "ef is " + ef + ", but must be between 1 and " + NodeLimits.MAX_EF + "; use 0 for the default");
    }

    private static ErrorCode efWithExactSearch(RequestView request, int ef) {
        return request.reject(
                ErrorCode.INVALID_EF,
                "ef is " + ef + ", but has no effect on an exact search; omit one of the two options");
    }

    private static ErrorCode invalidFilter(RequestView request, int bytes) {
        return request.reject(
                ErrorCode.INVALID_FILTER,
                "the filter has " + bytes / ID_BYTES + " ids in " + bytes
                        + " bytes, but must be an allow list or a deny list of 1 to " + NodeLimits.MAX_FILTER_IDS
                        + " ids of " + ID_BYTES + " bytes each; change the list or omit the filter");
    }
}
