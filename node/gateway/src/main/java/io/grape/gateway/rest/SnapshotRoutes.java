package io.grape.gateway.rest;

import static io.grape.gateway.rest.RestCall.COLLECTION;

import io.grape.gateway.core.Access;
import io.grape.gateway.core.ApiException;
import io.grape.gateway.core.SnapshotInfo;
import io.grape.gateway.core.SnapshotJobs;
import io.grape.gateway.core.SnapshotOperations;
import io.grape.gateway.http.Call;
import io.grape.gateway.http.Reply;
import io.grape.gateway.http.Route;
import io.grape.model.Checks;
import io.grape.model.json.Input;
import io.grape.model.json.Trees;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.agrona.CloseHelper;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Routes for collection snapshots. */
final class SnapshotRoutes {
    private static final String SNAPSHOTS = COLLECTION + "/snapshots";
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss", Locale.ROOT).withZone(ZoneOffset.UTC);

    private SnapshotRoutes() {}

    static List<Route> all() {
        return List.of(
                Route.json(
                        "GET",
                        SNAPSHOTS,
                        Access.READ_EXTRAS,
                        call -> Trees.array(snapshots(call).list(), SnapshotRoutes::describe)),
                job("POST", "", Access.WRITE_EXTRAS, (_, snapshots) -> snapshots.create(), SnapshotRoutes::describe),
                job("POST", "/upload", Access.ADMIN_COLLECTIONS, SnapshotRoutes::upload, Trees::scalar),
                job("PUT", "/recover", Access.ADMIN_COLLECTIONS, SnapshotRoutes::recover, Trees::scalar),
                new Route("GET", SNAPSHOTS + "/{file}", Access.READ_EXTRAS, SnapshotRoutes::download),
                job("DELETE", "/{file}", Access.WRITE_EXTRAS, SnapshotRoutes::delete, Trees::scalar));
    }

    /** Returns a route that answers 202 instead of waiting if {@code wait} is false. */
    private static <T> Route job(
            String method,
            String path,
            Access access,
            BiFunction<Call, SnapshotOperations, Future<T>> start,
            Function<T, JsonNode> encoder) {
        return new Route(method, SNAPSHOTS + path, access, call -> {
            Future<T> job = start.apply(call, snapshots(call));
            boolean waits = !"false".equals(call.query("wait"));
            ObjectNode body = waits
                    ? Trees.object("result", encoder.apply(SnapshotJobs.await(job)))
                            .put("status", "ok")
                    : Trees.object().put("status", "accepted");
            return Reply.json(waits ? 200 : 202, body.put("time", call.elapsedSeconds()));
        });
    }

    private static SnapshotOperations snapshots(Call call) {
        return call.snapshots(new RestCall(call).name());
    }

    private static Future<Boolean> upload(Call call, SnapshotOperations snapshots) {
        return snapshots.upload(
                out -> call.receiveFile("snapshot", out), options(call.query("checksum"), call.query("priority")));
    }

    private static Future<Boolean> recover(Call call, SnapshotOperations snapshots) {
        Input body = Input.of(new RestCall(call).body());
        body.allowOnly("location", "priority", "checksum", "api_key");
        return snapshots.recover(
                body.get("location").string(),
                options(
                        body.get("checksum").orNull(Input::string),
                        body.get("priority").orNull(Input::string)));
    }

    private static Future<Boolean> delete(Call call, SnapshotOperations snapshots) {
        snapshots.delete(call.path("file"));
        return CompletableFuture.completedFuture(true);
    }

    private static SnapshotOperations.Recovery options(@Nullable String checksum, @Nullable String priority) {
        if (checksum != null && !checksum.matches("\\p{XDigit}{64}")) {
            throw new ApiException(
                    422,
                    "Validation error: checksum is " + Checks.quote(checksum)
                            + ", but must be a SHA-256 of 64 hexadecimal digits");
        }
        if (priority != null && !priority.matches("snapshot|replica|no_sync")) {
            throw new ApiException(
                    400,
                    "Format error: priority is " + Checks.quote(priority)
                            + ", but must be snapshot, replica or no_sync");
        }
        return new SnapshotOperations.Recovery(checksum, "replica".equals(priority));
    }

    private static Reply download(Call call) {
        String name = call.path("file");
        FileChannel file = snapshots(call).download(name);
        try {
            Map<String, String> headers = Map.of(
                    "Content-Type",
                    "application/octet-stream",
                    "Content-Length",
                    Long.toString(file.size()),
                    "Content-Disposition",
                    "attachment; filename=\"" + name + "\"");
            return new Reply(200, headers, out -> {
                try (InputStream in = Channels.newInputStream(file)) {
                    in.transferTo(out);
                }
            });
        } catch (IOException ex) {
            CloseHelper.quietClose(file);
            throw new UncheckedIOException(ex);
        }
    }

    private static JsonNode describe(SnapshotInfo snapshot) {
        ObjectNode tree = Trees.object()
                .put("name", snapshot.name())
                .put("creation_time", TIME.format(snapshot.created()))
                .put("size", snapshot.bytes());
        String checksum = snapshot.checksum();
        return checksum == null ? tree : tree.put("checksum", checksum);
    }
}
