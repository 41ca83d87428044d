package io.grape.client.internal.coordinator;

import io.grape.codecs.GrapeException;
import io.grape.codecs.MessageLimits;
import io.grape.codecs.sbe.ErrorCode;
import io.grape.model.PointId;
import io.grape.model.query.PayloadSelector;
import io.grape.model.query.QueryRequest;
import io.grape.model.query.VectorSelector;
import io.grape.model.stage.Stage;
import io.grape.model.stage.StageHit;
import io.grape.model.stage.StageResult;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Turns the pages of a read in id order, each from its own snapshot, into the result of one snapshot.
 *
 * <p>A round lists the ids and versions of the whole result in one request, and then fetches the points that are missing
 * or have another version. A stored id and a version identify a point's contents, so the result is exact once all match.
 * Points that change again before they are fetched are <em>contended</em>, and later rounds read them in the same request
 * as the listing. Used once, by one thread.
 */
final class PageReconciler {
    private static final int MAX_ROUNDS = 5;

    /** The estimated heap of a listed hit while it is decoded, and of its entry in {@link #fetched}. */
    private static final long LISTED_POINT_BYTES = 512;

    private final StageTransport transport;
    private final StageRunner runner;
    private final Stage.Points stage;
    private final Map<PointId, StageHit> fetched = new HashMap<>();
    private final Set<PointId> contended = new HashSet<>();

    PageReconciler(StageTransport transport, StageRunner runner, Stage.Points stage) {
        this.transport = transport;
        this.runner = runner;
        this.stage = stage;
    }

    /** Returns the stage's hits in one snapshot, or throws {@code MESSAGE_TOO_LARGE} or {@code BACK_PRESSURE}. */
    List<StageHit> reconcile(List<StageHit> pages) {
        int requestedIds = stage.prefetched().stream().mapToInt(Map::size).sum();
        int points = Math.max(pages.size(), requestedIds);
        if (points > MessageLimits.MAX_LISTED_POINTS) {
            throw tooManyPoints(MessageLimits.MAX_LISTED_POINTS);
        }
        transport.onAllocated(LISTED_POINT_BYTES * points);
        remember(pages);
        for (int round = 0; round < MAX_ROUNDS; round++) {
            StageRunner.Merged listing = list();
            List<StageHit> listed = listing.hits();
            if (listing.next() != null && listed.size() < stage.request().limit()) {
                throw tooManyPoints(listed.size());
            }
            remember(runner.readPages(mismatches(listed), this::among));
            List<PointId> changedAgain = mismatches(listed);
            if (changedAgain.isEmpty()) {
                return listed.stream()
                        .map(hit -> Objects.requireNonNull(fetched.get(hit.id())))
                        .toList();
            }
            contended.addAll(changedAgain);
        }
        throw new GrapeException(
                ErrorCode.BACK_PRESSURE,
                contended.size() + " points kept changing during " + MAX_ROUNDS
                        + " attempts to read a large result from one snapshot; retry, request fewer points,"
                        + " or select fewer payload fields and vectors");
    }

    private StageRunner.Merged list() {
        QueryRequest versions =
                stage.request().withPayload(PayloadSelector.NONE).withVectors(VectorSelector.NONE);
        Stage.Points listing = copy(versions, stage.prefetched(), true);
        if (!contended.isEmpty()) {
            Stage.Points contents = among(List.copyOf(contended));
            try {
                Map<Integer, List<StageResult>> replies = transport.send(List.of(listing, contents));
                List<StageHit> hits = StageRunner.merge(contents, replies, 1).hits();
                runner.retain(hits);
                remember(hits);
                return StageRunner.merge(listing, replies, 0);
            } catch (GrapeException failure) {
                // The listing may still fit a message by itself.
                if (failure.code() != ErrorCode.MESSAGE_TOO_LARGE) {
                    throw failure;
                }
            }
        }
        return StageRunner.merge(listing, transport.send(List.of(listing)), 0);
    }

    private void remember(List<StageHit> hits) {
        hits.forEach(hit -> fetched.put(hit.id(), hit));
    }

    /** Returns the application's ids of the points that have not been fetched in their listed version. */
    private List<PointId> mismatches(List<StageHit> listed) {
        return listed.stream()
                .filter(hit -> {
                    StageHit known = fetched.get(hit.id());
                    return known == null || known.version() != hit.version();
                })
                .map(StageHit::pointId)
                .distinct()
                .toList();
    }

    private Stage.Points among(List<PointId> ids) {
        return copy(stage.request(), Stage.Points.among(ids, stage.request()).prefetched(), false);
    }

    private Stage.Points copy(QueryRequest request, List<Map<PointId, Float>> ids, boolean isListing) {
        return new Stage.Points(request, ids, stage.from(), 0, null, null, null, stage.restriction(), isListing);
    }

    private static GrapeException tooManyPoints(int maxPoints) {
        return new GrapeException(
                ErrorCode.MESSAGE_TOO_LARGE,
                "the read may have overlapped a write, and has more than the " + maxPoints
                        + " points that can be checked against one snapshot; request fewer points at once");
    }
}
