package io.grape.engine.index;

import static org.apache.lucene.search.DocIdSetIterator.NO_MORE_DOCS;
import static org.assertj.core.api.Assertions.assertThat;

import io.grape.platform.testing.SeededTest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import org.apache.lucene.analysis.TokenStream;
import org.apache.lucene.analysis.tokenattributes.CharTermAttribute;
import org.apache.lucene.analysis.tokenattributes.TermFrequencyAttribute;
import org.apache.lucene.codecs.Codec;
import org.apache.lucene.document.Field;
import org.apache.lucene.document.FieldType;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.Impacts;
import org.apache.lucene.index.ImpactsEnum;
import org.apache.lucene.index.IndexOptions;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.index.IndexWriterConfig;
import org.apache.lucene.index.LogDocMergePolicy;
import org.apache.lucene.index.PostingsEnum;
import org.apache.lucene.index.TermsEnum;
import org.apache.lucene.store.ByteBuffersDirectory;
import org.apache.lucene.store.Directory;
import org.apache.lucene.util.BytesRef;

class SparsePostingsFormatTest {
    private static final String FIELD = SparseField.of(0).getFirst().name();

    /** More than the distance that a posting can hold. */
    private static final int DOCS = 140_000;

    @SeededTest(cases = 2)
    void mergeWithASegmentOfRelease050KeepsEveryPosting(long seed) throws IOException {
        Random random = new Random(seed);
        List<NavigableMap<Integer, Integer>> lists = List.of(
                postings(random, random.ints(20_000, 0, DOCS).toArray()),
                postings(random, random.ints(150, 0, DOCS).toArray()),
                postings(random, 0, 65_535, 65_536, 131_072, DOCS - 1),
                postings(random, random.nextInt(DOCS)));
        try (Directory directory = new ByteBuffersDirectory()) {
            write(directory, Codec.getDefault(), lists, 0, DOCS / 3);
            write(directory, LuceneIndex.CODEC, lists, DOCS / 3, DOCS);
            try (DirectoryReader reader = DirectoryReader.open(directory)) {
                TermsEnum terms =
                        reader.leaves().getFirst().reader().terms(FIELD).iterator();
                for (int term = 0; term < lists.size(); term++) {
                    assertThat(terms.seekExact(new BytesRef("t" + term))).isTrue();
                    assertSum((SparsePostings) terms.impacts(PostingsEnum.FREQS), lists.get(term));
                    assertSkipping(terms.impacts(PostingsEnum.FREQS), lists.get(term), random);
                }
            }
        }
    }

    private static void assertSum(SparsePostings postings, NavigableMap<Integer, Integer> expected) throws IOException {
        ScoreWindow window = new ScoreWindow();
        Map<Integer, Integer> found = new TreeMap<>();
        int count = 0;
        postings.nextDoc();
        for (int start = 0; start < DOCS; start = window.end()) {
            window.moveTo(start, 1 + start % ScoreWindow.MAX_SIZE);
            count += postings.addProducts(1, window);
            for (int i = window.findCandidates(0, 0, null) - 1; i >= 0; i--) {
                found.put(window.doc(i), SparseField.frequency((float) window.score(i)));
            }
        }
        assertThat(found).isEqualTo(expected);
        assertThat(count).isEqualTo(expected.size());
    }

    private static void assertSkipping(ImpactsEnum postings, NavigableMap<Integer, Integer> expected, Random random)
            throws IOException {
        for (int target = 0; target <= expected.lastKey(); target = postings.docID() + 1 + random.nextInt(3000)) {
            postings.advanceShallow(target);
            Impacts impacts = postings.getImpacts();
            int level = random.nextInt(impacts.numLevels());
            int bound = impacts.getImpacts(level).freqs[0];
            assertThat(expected.subMap(target, true, impacts.getDocIdUpTo(level), true)
                            .values())
                    .isNotEmpty()
                    .allMatch(frequency -> frequency <= bound);

            assertThat(postings.advance(target)).isEqualTo(expected.ceilingKey(target));
            assertThat(postings.freq()).isEqualTo(expected.get(postings.docID()));
        }
        assertThat(postings.advance(expected.lastKey() + 1)).isEqualTo(NO_MORE_DOCS);
    }

    private static NavigableMap<Integer, Integer> postings(Random random, int... docs) {
        NavigableMap<Integer, Integer> frequencies = new TreeMap<>();
        for (int doc : docs) {
            frequencies.put(doc, SparseField.frequency((float) Math.exp(10 * random.nextGaussian() - 20)));
        }
        return frequencies;
    }

    private static void write(
            Directory directory, Codec codec, List<NavigableMap<Integer, Integer>> lists, int from, int to)
            throws IOException {
        FieldType type = new FieldType();
        type.setIndexOptions(IndexOptions.DOCS_AND_CUSTOM_FREQS);
        type.setOmitNorms(true);
        var config = new IndexWriterConfig(null).setCodec(codec).setMergePolicy(new LogDocMergePolicy());
        try (IndexWriter writer = new IndexWriter(directory, config)) {
            for (int doc = from; doc < to; doc++) {
                List<Field> fields = new ArrayList<>();
                for (int term = 0; term < lists.size(); term++) {
                    if (lists.get(term).containsKey(doc)) {
                        fields.add(new Field(
                                FIELD, token("t" + term, lists.get(term).get(doc)), type));
                    }
                }
                writer.addDocument(fields);
            }
            writer.forceMerge(1);
        }
    }

    private static TokenStream token(String term, int frequency) {
        return new TokenStream() {
            private final CharTermAttribute text = addAttribute(CharTermAttribute.class);
            private final TermFrequencyAttribute weight = addAttribute(TermFrequencyAttribute.class);

            @Override
            public boolean incrementToken() {
                boolean isFirst = text.isEmpty();
                text.append(term);
                weight.setTermFrequency(frequency);
                return isFirst;
            }
        };
    }
}
