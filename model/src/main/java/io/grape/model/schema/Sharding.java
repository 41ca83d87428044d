package io.grape.model.schema;

/** What selects the shard of a point. It is fixed when the collection is created. */
public enum Sharding {
    /** The point's id, which spreads the collection evenly over all groups. Qdrant calls this {@code auto}. */
    BY_ID,
    /** The point's shard key, which every write must name. Qdrant calls this {@code custom}. */
    BY_KEY
}
