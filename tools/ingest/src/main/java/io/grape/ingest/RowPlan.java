package io.grape.ingest;

import io.grape.ingest.format.RowReader;

/** What an attempt reads, and how it divides the rows into writes. */
interface RowPlan {
    RowReader open();

    /** Returns the maximum number of points per write. */
    int maxBatchPoints();
}
