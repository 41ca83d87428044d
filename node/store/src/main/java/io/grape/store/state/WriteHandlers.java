package io.grape.store.state;

import io.grape.store.apply.UpsertHandler;
import io.grape.store.apply.UpdateHandler;
import io.grape.store.apply.ImportHandler;
import io.grape.store.apply.DeleteHandler;
import io.grape.codecs.HandlerRegistry;
import io.grape.codecs.Operation;

/** Registers the handler of each write operation. */
public final class WriteHandlers {
    private WriteHandlers() {}

    /** Creates the handlers for one thread. */
    public static HandlerRegistry<WriteHandler> create() {
        return HandlerRegistry.<WriteHandler>builder(Operation.Kind.WRITE)
                .add(Operation.UPSERT, new UpsertHandler())
                .add(Operation.UPDATE, new UpdateHandler())
                .add(Operation.IMPORT_ROWS, new ImportHandler())
                .add(Operation.DELETE, new DeleteHandler())
                .add(Operation.CREATE_COLLECTION, new CatalogHandler())
                .add(Operation.DROP_COLLECTION, new CatalogHandler())
                .add(Operation.RENAME_COLLECTION, new CatalogHandler())
                .add(Operation.ALTER_COLLECTION, new CatalogHandler())
                .add(Operation.UPDATE_ALIASES, new CatalogHandler())
                .add(Operation.CHANGE_NODE, new ChangeNodeHandler())
                .build();
    }
}
