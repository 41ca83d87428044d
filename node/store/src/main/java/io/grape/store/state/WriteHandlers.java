package io.grape.store.state;

import io.grape.codecs.HandlerRegistry;
import io.grape.codecs.Operation;

/** Registers the handler of each write operation. */
final class WriteHandlers {
    private WriteHandlers() {}

    /** Creates the handlers for one thread. */
    static HandlerRegistry<WriteHandler> create() {
        return HandlerRegistry.<WriteHandler>builder(Operation.Kind.WRITE)
                .add(Operation.UPSERT, new UpsertHandler())
                .add(Operation.UPDATE, new UpdateHandler())
                .add(Operation.DELETE, new DeleteHandler())
                .add(Operation.CREATE_COLLECTION, new CreateCollectionHandler())
                .add(Operation.DROP_COLLECTION, new DropCollectionHandler())
                .add(Operation.RENAME_COLLECTION, new RenameCollectionHandler())
                .add(Operation.CHANGE_NODE, new ChangeNodeHandler())
                .build();
    }
}
