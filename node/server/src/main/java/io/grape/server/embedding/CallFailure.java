package io.grape.server.embedding;

import io.grape.codecs.sbe.ErrorCode;

/** One call of an endpoint has failed. The message continues "the endpoint ...", and has no remedy yet. */
final class CallFailure extends Exception {
    private static final long serialVersionUID = 1;

    /** What may be behind the failure, and what to advise if it lasts. */
    enum Kind {
        /** One of the texts, their number, or a setting. */
        REFUSED(ErrorCode.IO_FAILURE, "it refuses every text, so check the model's name and API key"),
        /** Status 500, which is an outage or, from llama.cpp, a text that is too long. */
        SERVER_ERROR(ErrorCode.IO_FAILURE, "check its log"),
        UNAVAILABLE(ErrorCode.IO_FAILURE, "check that it is running at the configured url"),
        RATE_LIMITED(ErrorCode.RATE_LIMITED, "retry later"),
        LATE(ErrorCode.TIMED_OUT, "send fewer texts, or raise the timeout of the request or the model's timeout-s");

        final ErrorCode code;
        final String remedy;

        Kind(ErrorCode code, String remedy) {
            this.code = code;
            this.remedy = remedy;
        }
    }

    final Kind kind;

    CallFailure(Kind kind, String problem) {
        super(problem, null, false, false);
        this.kind = kind;
    }
}
