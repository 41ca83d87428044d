// LangChain's unmodified Qdrant store. Writes go to the first node of GRAPE_URLS and reads to the last.
import { deepEqual, equal } from 'node:assert/strict';
import { after, test } from 'node:test';
import { QdrantVectorStore } from '@langchain/qdrant';

const VECTORS = { fruit: [1, 0], apple: [24, 7], pear: [4, 3], carrot: [3, -4] };
const embed = (text) => VECTORS[text] ?? [0, 1];
const embeddings = { embedQuery: async (text) => embed(text), embedDocuments: async (texts) => texts.map(embed) };

const urls = process.env.GRAPE_URLS.split(',');
const collectionName = 'langchain-js';
const writer = await QdrantVectorStore.fromTexts(
  ['apple', 'pear', 'carrot'], [{ price: 3 }, { price: 5 }, { price: 1 }], embeddings, { url: urls[0], collectionName });
const reader = await QdrantVectorStore.fromExistingCollection(embeddings, { url: urls.at(-1), collectionName });
after(() => writer.client.deleteCollection(collectionName));

const texts = (documents) => documents.map((document) => document.pageContent);
const below = (price) => ({ must: [{ key: 'metadata.price', range: { lt: price } }] });

test('returns documents with metadata and cosine scores', async () => {
  const [[best, score]] = await reader.similaritySearchWithScore('fruit', 1);
  deepEqual([best.pageContent, best.metadata], ['apple', { price: 3 }]);
  equal(score.toFixed(4), '0.9600');
});

test('filters by metadata', async () => {
  deepEqual(texts(await reader.asRetriever({ k: 3, filter: below(4) }).invoke('fruit')), ['apple', 'carrot']);
});

test('diversifies with maximal marginal relevance', async () => {
  deepEqual(texts(await reader.similaritySearch('fruit', 2)), ['apple', 'pear']);
  deepEqual(texts(await reader.maxMarginalRelevanceSearch('fruit', { k: 2 })), ['apple', 'carrot']);
});

test('deletes by id and by filter', async () => {
  const [apple] = await reader.similaritySearch('fruit', 1);
  await writer.delete({ ids: [apple.id] });
  await writer.delete({ filter: below(2) });
  deepEqual(texts(await reader.similaritySearch('fruit', 3)), ['pear']);
});
