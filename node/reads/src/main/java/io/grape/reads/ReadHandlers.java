package io.grape.reads;

import io.grape.codecs.Operation;
import io.grape.common.HandlerRegistry;
import io.grape.reads.control.CompactHandler;
import io.grape.reads.control.ControlContext;
import io.grape.reads.control.ListCollectionsHandler;
import io.grape.reads.control.PurgeHandler;
import io.grape.reads.control.RouteQueryHandler;
import io.grape.reads.control.StatusHandler;
import io.grape.reads.points.ExportHandler;
import io.grape.reads.points.GetHandler;
import io.grape.reads.points.HistoryHandler;
import io.grape.reads.points.QueryContext;
import io.grape.reads.points.QueryHandler;
import io.grape.reads.points.ReadHandler;
import io.grape.reads.points.SearchHandler;
import io.grape.store.request.ResponseSender;

/** Registers the handler of each read operation. */
public final class ReadHandlers {
    private ReadHandlers() {}

    /** Creates the handlers for one query thread. */
    public static HandlerRegistry<ReadHandler> create(
            QueryContext context, ControlContext control, ResponseSender replies) {
        ExportHandler export = new ExportHandler(context, replies);
        return HandlerRegistry.<ReadHandler>builder(Operation.Kind.READ)
                .add(Operation.GET, new GetHandler(context, replies))
                .add(Operation.SEARCH, new SearchHandler(context, replies))
                .add(Operation.QUERY, new QueryHandler(context, replies))
                .add(Operation.EXPORT_ROWS, export)
                .add(Operation.EXPORT_PINNED_ROWS, export)
                .add(Operation.EXPORT_PAST_ROWS, export)
                .add(Operation.READ_HISTORY, new HistoryHandler(context, replies))
                .add(Operation.LIST_COLLECTIONS, new ListCollectionsHandler(context.expiryClock(), replies))
                .add(Operation.COMPACT_COLLECTION, new CompactHandler(replies))
                .add(Operation.REBUILD_COLLECTION, new CompactHandler(replies))
                .add(Operation.PURGE_COLLECTION, new PurgeHandler(control, replies))
                .add(Operation.STATUS, new StatusHandler(control, replies))
                .add(Operation.ROUTE_QUERY, new RouteQueryHandler(control, replies))
                .build();
    }
}
