package io.grape.ingest.remote;

import io.grape.codecs.GrapeException;
import io.grape.model.json.Trees;
import java.util.function.Consumer;

/** Which replicas of a Qdrant collection answer a read. By default only one does, although they can have diverged. */
enum QdrantReplicas {
    ONE(""),
    /** Qdrant asks every replica, and fails if one is unavailable. */
    MAJORITY("?consistency=majority");

    private final String query;

    QdrantReplicas(String query) {
        this.query = query;
    }

    /** Returns the query string of a REST read. */
    String query() {
        return query;
    }

    /** Chooses a majority if the source can form one, and reports replicas that are missing or have diverged. */
    static QdrantReplicas choose(QdrantRest rest, String path, Consumer<String> notes) {
        try {
            long fewest = countOnce(rest, path + "/points/count?consistency=all");
            long most = countOnce(rest, path + "/points/count" + MAJORITY.query);
            if (fewest != most) {
                // If one replica merely lacks points, Qdrant takes the answers for equal and returns the first.
                notes.accept("The source's replicas differ: one has " + fewest + " points, and another " + most
                        + ". If the comparison fails, repeat the command with the address of another node,"
                        + " or restore the stale replica with Qdrant's replicate_shard");
            }
            return MAJORITY;
        } catch (QdrantRest.RejectedException forbiddenByStrictMode) {
            return MAJORITY;
        } catch (GrapeException failure) {
            if (!(failure.getCause() instanceof QdrantRest.ServerError)) {
                return MAJORITY;
            }
            notes.accept("A replica of the source is unavailable, so the others are read without comparing them");
            return ONE;
        }
    }

    private static long countOnce(QdrantRest rest, String path) {
        return rest.sendOnce(path, Trees.object().put("exact", true))
                .get("count")
                .integer();
    }
}
