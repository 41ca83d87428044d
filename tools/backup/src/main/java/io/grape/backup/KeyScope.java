package io.grape.backup;

import io.grape.client.GrapeClient;
import io.grape.client.Retries;
import io.grape.codecs.GrapeException;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.common.security.Principal;
import java.util.Optional;

/** Finds out whether a client's key is limited to some collections. */
final class KeyScope {
    private KeyScope() {}

    /** Returns the error that only a scoped key gets, because no scope includes the temporary names of unscoped keys. */
    static Optional<GrapeException> denial(GrapeClient client, Retries retries) {
        try {
            var _ = retries.get(() -> client.findCollection(Principal.STAGING_PREFIX));
            return Optional.empty();
        } catch (GrapeException failure) {
            if (failure.code() != ErrorCode.FORBIDDEN) {
                throw failure;
            }
            return Optional.of(failure);
        }
    }
}
