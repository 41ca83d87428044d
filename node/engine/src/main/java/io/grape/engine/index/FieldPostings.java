package io.grape.engine.index;

import io.grape.engine.filter.GeoShape;
import io.grape.model.GeoPoint;
import io.grape.model.filter.Filter;
import io.grape.vectors.search.WorkMeter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import org.apache.lucene.document.DoublePoint;
import org.apache.lucene.index.PointValues;
import org.apache.lucene.index.PointValues.Relation;
import org.apache.lucene.index.PostingsEnum;
import org.apache.lucene.index.TermsEnum;
import org.apache.lucene.search.DocIdSetIterator;
import org.apache.lucene.util.BitSetIterator;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.DocIdSetBuilder;
import org.apache.lucene.util.FixedBitSet;
import org.apache.lucene.util.IntsRef;
import org.apache.lucene.util.StringHelper;
import org.roaringbitmap.BitSetUtil;
import org.roaringbitmap.RoaringBitmap;
import org.roaringbitmap.RoaringBitmapWriter;

/** Finds the rows whose documents have given terms, keys or locations in one Lucene field. */
record FieldPostings(IndexView view, String name) {
    /** Adds the matching documents of a segment to a set. */
    @FunctionalInterface
    interface Search {
        void run(IndexSegment segment, DocIdSetBuilder docs) throws IOException;
    }

    RoaringBitmap flagged(Flag flag) throws IOException {
        FieldPostings flags = new FieldPostings(view, Flag.FIELD);
        return view.cached(null, name + flag, Filter.all(), () -> List.of(flags.terms(List.of(flag.term(name)), false)))
                .getFirst();
    }

    /** Returns the rows with each of the 64 {@linkplain ScoredField#bitTerm bits}. */
    List<RoaringBitmap> bits() throws IOException {
        return view.cached(null, name, Filter.all(), () -> {
            List<RoaringBitmap> bits = new ArrayList<>();
            for (int bit = 0; bit < Long.SIZE; bit++) {
                bits.add(terms(List.of(ScoredField.bitTerm(bit)), false));
            }
            return bits;
        });
    }

    /** Returns the rows without a point in any of the given parts of this field. Reads the points of a segment only once. */
    RoaringBitmap withoutPoints(List<String> parts) throws IOException {
        Search search = (segment, docs) -> {
            RoaringBitmap found = view.cached(
                            segment, name, Filter.all(), () -> List.of(docsWithoutPoints(segment, parts)))
                    .getFirst();
            DocIdSetBuilder.BulkAdder adder = docs.grow(found.getCardinality());
            found.forEach((int doc) -> adder.add(doc));
        };
        return view.cached(null, name, Filter.all(), () -> List.of(collect(search)))
                .getFirst();
    }

    private RoaringBitmap docsWithoutPoints(IndexSegment segment, List<String> parts) throws IOException {
        DocIdSetBuilder docs = new DocIdSetBuilder(segment.reader().maxDoc());
        for (String part : parts) {
            PointValues points = segment.reader().getPointValues(part);
            if (points != null) {
                points.intersect(new PointCollector((_, _) -> Relation.CELL_INSIDE_QUERY, docs, view.meter()));
            }
        }
        FixedBitSet bits = new FixedBitSet(segment.reader().maxDoc());
        bits.or(docs.build().iterator());
        bits.flip(0, bits.length());
        return BitSetUtil.bitmapOf(bits.getBits());
    }

    /** Returns the rows with one of the terms or, if {@code prefixes} is set, with a term that starts with one. */
    RoaringBitmap terms(List<BytesRef> wanted, boolean prefixes) throws IOException {
        return collect((segment, docs) -> {
            TermsEnum terms = segment.terms(name);
            PostingsEnum postings = null;
            for (BytesRef term : wanted) {
                view.meter().charge(IndexSegment.SEEK_COST);
                boolean found = prefixes ? terms.seekCeil(term) != TermsEnum.SeekStatus.END : terms.seekExact(term);
                while (found && StringHelper.startsWith(terms.term(), term)) {
                    postings = terms.postings(postings, PostingsEnum.NONE);
                    docs.add(postings);
                    view.meter().charge(IndexSegment.SEEK_COST + (long) terms.docFreq());
                    found = prefixes && terms.next() != null;
                }
            }
        });
    }

    /** Returns the rows with a term that passes a test. Reads every term of the field. */
    RoaringBitmap termsThatPass(Predicate<String> test) throws IOException {
        return collect((segment, docs) -> {
            TermsEnum terms = segment.terms(name);
            PostingsEnum postings = null;
            for (BytesRef term = terms.next(); term != null; term = terms.next()) {
                view.meter().charge(IndexSegment.SEEK_COST + (long) terms.docFreq());
                if (test.test(term.utf8ToString())) {
                    postings = terms.postings(postings, PostingsEnum.NONE);
                    docs.add(postings);
                }
            }
        });
    }

    RoaringBitmap range(KeyRange range) throws IOException {
        return points((min, max) -> relation(range.intersects(key(min), key(max)), range.contains(key(min), key(max))));
    }

    RoaringBitmap keys(NumberKey[] sorted) throws IOException {
        return points((min, max) -> {
            int found = Arrays.binarySearch(sorted, key(min));
            int ceiling = found < 0 ? -found - 1 : found;
            return relation(ceiling < sorted.length && sorted[ceiling].isAtMost(key(max)), key(min).equals(key(max)));
        });
    }

    RoaringBitmap inside(GeoShape shape) throws IOException {
        return points((min, max) -> {
            boolean isPoint = Arrays.equals(min, max);
            return relation(
                    isPoint ? shape.contains(location(min)) : shape.mayIntersect(location(min), location(max)),
                    isPoint);
        });
    }

    static NumberKey key(byte[] packed) {
        return NumberKey.unpack(packed);
    }

    private static GeoPoint location(byte[] packed) {
        return new GeoPoint(DoublePoint.decodeDimension(packed, 0), DoublePoint.decodeDimension(packed, Double.BYTES));
    }

    static Relation relation(boolean intersects, boolean inside) {
        if (!intersects) {
            return Relation.CELL_OUTSIDE_QUERY;
        }
        return inside ? Relation.CELL_INSIDE_QUERY : Relation.CELL_CROSSES_QUERY;
    }

    /** Searches the BKD trees. A single point is tested as a cell whose corners are equal. */
    private RoaringBitmap points(BiFunction<byte[], byte[], Relation> relate) throws IOException {
        return collect((segment, docs) -> {
            PointValues points = segment.reader().getPointValues(name);
            if (points != null) {
                points.intersect(new PointCollector(relate, docs, view.meter()));
            }
        });
    }

    RoaringBitmap collect(Search search) throws IOException {
        RoaringBitmap rows = new RoaringBitmap();
        for (IndexSegment segment : view.segments()) {
            DocIdSetBuilder builder = new DocIdSetBuilder(segment.reader().maxDoc());
            search.run(segment, builder);
            DocIdSetIterator docs = builder.build().iterator();
            FixedBitSet bits = BitSetIterator.getFixedBitSetOrNull(docs);
            if (bits != null && segment.firstRow() >= 0) {
                // Consecutive rows convert 64 at a time.
                if (segment.reader().hasDeletions()) {
                    segment.reader().getLiveDocs().applyMask(bits, 0);
                }
                rows.or(RoaringBitmap.addOffset(BitSetUtil.bitmapOf(bits.getBits()), segment.firstRow()));
            } else {
                RoaringBitmapWriter<RoaringBitmap> writer =
                        RoaringBitmapWriter.writer().runCompress(false).get();
                segment.forEachRow(docs, view.meter(), writer::add);
                rows.or(writer.get());
            }
        }
        return rows;
    }

    /** Adds the documents of the points that are inside a query to a set. */
    static final class PointCollector implements PointValues.IntersectVisitor {
        private final BiFunction<byte[], byte[], Relation> relate;
        private final DocIdSetBuilder docs;
        private final WorkMeter meter;
        private DocIdSetBuilder.BulkAdder adder;

        PointCollector(BiFunction<byte[], byte[], Relation> relate, DocIdSetBuilder docs, WorkMeter meter) {
            this.relate = relate;
            this.docs = docs;
            this.meter = meter;
            this.adder = docs.grow(0);
        }

        @Override
        public void grow(int count) {
            meter.charge((long) count * IndexSegment.DOCUMENT_COST);
            adder = docs.grow(count);
        }

        @Override
        public void visit(int doc) {
            adder.add(doc);
        }

        @Override
        public void visit(IntsRef block) {
            adder.add(block);
        }

        @Override
        public void visit(int doc, byte[] point) {
            if (relate.apply(point, point) == Relation.CELL_INSIDE_QUERY) {
                adder.add(doc);
            }
        }

        @Override
        public Relation compare(byte[] min, byte[] max) {
            return relate.apply(min, max);
        }
    }
}
