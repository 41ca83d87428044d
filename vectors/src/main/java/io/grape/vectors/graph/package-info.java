/**
 * The graph index. Each node has up to 32 neighbors and a 4-bit quantized code from which searches estimate
 * distances. Start with {@link VectorGraph}.
 *
 * <p>Inserters add nodes while readers search concurrently; both hold a reader pin, which keeps the files mapped.
 * Node ids are the store's row numbers, and full-precision vectors are read from the store. This package does not
 * deal with point ids, versions or payloads.
 *
 * <p>Quantization follows extended RaBitQ (Gao et al., SIGMOD 2025). Neighbor selection follows HNSW (Malkov and
 * Yashunin 2018) and DiskANN (Subramanya et al., NeurIPS 2019). Consolidation of deletions follows FreshDiskANN
 * (Singh et al. 2021). A large backlog is prepared in bulk, by a {@link Batch}.
 *
 * <table>
 *   <caption>Equivalent parameters</caption>
 *   <tr><td>MAX_DEGREE</td><td>2M in HNSW, R in DiskANN</td></tr>
 *   <tr><td>ef</td><td>efSearch in HNSW, L in DiskANN</td></tr>
 *   <tr><td>efConstruction</td><td>beamWidth in Lucene</td></tr>
 * </table>
 */
@NullMarked
package io.grape.vectors.graph;

import org.jspecify.annotations.NullMarked;
