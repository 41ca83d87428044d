package io.grape.store.query;

import io.grape.codecs.RequestView;
import io.grape.codecs.sbe.BooleanType;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.platform.HotPath;
import io.grape.store.config.NodeLimits;
import io.grape.vectors.query.SearchParameters;

/**
 * Decodes the options of a {@code Search} into a reusable {@link SearchParameters}. Confined to the query thread.
 */
final class SearchParametersReader {

    private final SearchParameters parameters = new SearchParameters();

    /** Returns the most recently decoded parameters. */
    @HotPath
    SearchParameters parameters() {
        return parameters;
    }

    /** Decodes the options, and returns {@code OK} or {@code INVALID_EF}. */
    @HotPath
    ErrorCode read(RequestView request, int defaultEf, int ef, BooleanType exact, float scoreLimit) {
        parameters.reset();
        if (ef < 0 || ef > NodeLimits.MAX_EF) {
            return invalidEf(request, ef);
        }
        if (ef != 0 && exact == BooleanType.TRUE) {
            return efWithExactSearch(request, ef);
        }
        parameters.ef(ef > 0 || exact == BooleanType.TRUE ? ef : defaultEf);
        parameters.exact(exact == BooleanType.TRUE).scoreLimit(scoreLimit);
        return ErrorCode.OK;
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
}
