// Qdrant's unmodified client. Writes go to the first node of GRAPE_URLS and reads to the last.
import { deepEqual, equal, match, rejects } from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { afterEach, beforeEach, mock, test } from 'node:test';
import { QdrantClient } from '@qdrant/js-client-rest';
import { QdrantClient as OlderClient } from 'qdrant-client-1.18';

const warn = mock.method(console, 'warn');
const urls = process.env.GRAPE_URLS.split(',');
const writer = new QdrantClient({ url: urls[0] });
const reader = new QdrantClient({ url: urls.at(-1) });
// The newest client has dropped the endpoints that the query API replaces.
const older = new OlderClient({ url: urls.at(-1), checkCompatibility: false });
const name = 'js client é';

const ids = (result) => (result.points ?? result).map((point) => point.id);
const color = (value) => ({ must: [{ key: 'color', match: { value } }] });
const stored = async (id) => (await reader.retrieve(name, { ids: [id], with_vector: true }))[0];

// Point n is at (n^2, 0), so all distances differ.
beforeEach(async () => {
  await writer.createCollection(name, { vectors: { size: 2, distance: 'Euclid' } });
  await writer.upsert(name, {
    points: [1, 2, 3, 4, 5].map((n) => ({ id: n, vector: [n * n, 0], payload: { n, color: n % 2 ? 'red' : 'blue' } })),
  });
});
afterEach(() => writer.deleteCollection(name));

test('passes the compatibility check', async () => {
  match((await reader.versionInfo()).version, /^1\.21\./);
  deepEqual(warn.mock.calls, []);
});

test('describes, updates and aliases a collection', async () => {
  await writer.updateCollection(name, { hnsw_config: { m: 24 } });
  await writer.updateCollectionAliases({ actions: [{ create_alias: { collection_name: name, alias_name: 'js-alias' } }] });

  const info = await reader.getCollection('js-alias');
  deepEqual([info.points_count, info.config.params.vectors.size, info.config.hnsw_config.m], [5, 2, 24]);
  deepEqual((await reader.getCollectionAliases(name)).aliases, [{ alias_name: 'js-alias', collection_name: name }]);
  equal((await reader.getAliases()).aliases.some((alias) => alias.collection_name === name), true);
  equal((await reader.getCollections()).collections.some((collection) => collection.name === name), true);
  deepEqual(await reader.collectionExists('js-absent'), { exists: false });
});

test('sees a collection that another node recreated', async () => {
  equal((await reader.count(name)).count, 5);
  await writer.recreateCollection(name, { vectors: { size: 3, distance: 'Dot' } });
  await reader.upsert(name, { points: [{ id: 9, vector: [1, 2, 3] }] });
  deepEqual(ids(await reader.query(name, { query: [1, 1, 1] })), [9]);
});

test('retrieves, scrolls, counts and deletes', async () => {
  const uuid = randomUUID();
  equal((await writer.upsert(name, { batch: { ids: [uuid], vectors: [[0, 1]] } })).status, 'completed');
  deepEqual(ids(await reader.retrieve(name, { ids: [uuid, 99, 2] })), [uuid, 2]);

  const first = await reader.scroll(name, { limit: 4 });
  const last = await reader.scroll(name, { offset: first.next_page_offset });
  deepEqual([ids(first), ids(last), last.next_page_offset], [[1, 2, 3, 4], [5, uuid], null]);

  await writer.delete(name, { points: [uuid] });
  await writer.delete(name, { filter: color('red') });
  deepEqual(await reader.count(name), { count: 2 });
});

test('changes payloads and vectors', async () => {
  await writer.setPayload(name, { filter: color('blue'), payload: { tags: ['a'] } });
  await writer.deletePayload(name, { points: [2], keys: ['color'] });
  await writer.overwritePayload(name, { points: [3], payload: { only: true } });
  await writer.clearPayload(name, { points: [4] });
  await writer.updateVectors(name, { points: [{ id: 1, vector: [7, 7] }] });
  await writer.deleteVectors(name, { points: [5], vector: [''] });
  await writer.batchUpdate(name, {
    operations: [{ upsert: { points: [{ id: 6, vector: [0, 0] }] } }, { set_payload: { points: [6], payload: { n: 6 } } }],
  });

  const payloads = (await reader.retrieve(name, { ids: [2, 3, 4, 6] })).map((point) => point.payload);
  deepEqual(payloads, [{ n: 2, tags: ['a'] }, { only: true }, {}, { n: 6 }]);
  deepEqual((await stored(1)).vector, [7, 7]);
  deepEqual(ids(await reader.query(name, { query: [25, 0], limit: 1 })), [4]);
});

test('queries, searches, recommends and discovers', async () => {
  const { points } = await reader.query(name, { query: [0, 0], filter: color('red'), score_threshold: 10 });
  deepEqual(points.map((hit) => [hit.id, hit.score]), [[1, 1], [3, 9]]);

  const nearThree = [
    ['query', 'queryBatch', { query: 3 }],
    ['search', 'searchBatch', { vector: [9, 0], offset: 1 }],
    ['recommend', 'recommendBatch', { positive: [3] }],
    ['discoverPoints', 'discoverBatchPoints', { target: 3, context: [{ positive: [0, 1], negative: [0, 9] }] }],
  ];
  for (const [single, batch, request] of nearThree) {
    deepEqual(ids(await older[single](name, { ...request, limit: 2 })), [2, 4], single);
    deepEqual((await older[batch](name, { searches: [{ ...request, limit: 1 }] })).map(ids), [[2]], batch);
  }
});

test('groups hits and computes distance matrices', async () => {
  const requests = { queryGroups: { query: [0, 0] }, searchPointGroups: { vector: [0, 0] }, recommendPointGroups: { positive: [[0, 0]] } };
  for (const [method, request] of Object.entries(requests)) {
    const { groups } = await older[method](name, { ...request, group_by: 'color', group_size: 2, limit: 2 });
    deepEqual(groups.map((group) => [group.id, ids(group.hits)]), [['red', [1, 3]], ['blue', [2, 4]]], method);
  }
  const matrix = { filter: color('blue'), limit: 1 };
  deepEqual((await reader.searchMatrixPairs(name, matrix)).pairs, [{ a: 2, b: 4, score: 12 }, { a: 4, b: 2, score: 12 }]);
  deepEqual((await reader.searchMatrixOffsets(name, matrix)).offsets_col, [1, 0]);
});

test('uses payload indexes for facets and ordering', async () => {
  await writer.createPayloadIndex(name, { field_name: 'color', field_schema: 'keyword' });
  await writer.createPayloadIndex(name, { field_name: 'n', field_schema: 'integer' });

  deepEqual((await reader.facet(name, { key: 'color' })).hits, [{ value: 'red', count: 3 }, { value: 'blue', count: 2 }]);
  deepEqual(ids(await reader.scroll(name, { order_by: { key: 'n', direction: 'desc' }, limit: 2 })), [5, 4]);
  await writer.deletePayloadIndex(name, 'n');
  deepEqual(Object.keys((await reader.getCollection(name)).payload_schema), ['color']);
});

test('fuses dense and sparse searches', async () => {
  const words = { indices: [7], values: [1] };
  await writer.createVectorName(name, 'words', { sparse: {} });
  await writer.updateVectors(name, { points: [{ id: 2, vector: { words } }] });

  const prefetch = [{ query: [0, 0], limit: 2 }, { query: words, using: 'words' }];
  deepEqual(ids(await reader.query(name, { prefetch, query: { fusion: 'rrf' } })), [2, 1]);
  await writer.deleteVectorName(name, 'words');
  await rejects(reader.query(name, prefetch[1]), { status: 400 });
});

test('creates, lists and deletes a snapshot', async () => {
  const snapshot = await writer.createSnapshot(name);
  deepEqual(await writer.listSnapshots(name), [snapshot]);
  await writer.deleteSnapshot(name, snapshot.name);
  deepEqual(await writer.listSnapshots(name), []);
});

test("reports errors with Qdrant's status codes", async () => {
  await rejects(writer.upsert(name, { points: [{ id: 1, vector: [1] }] }), { status: 400 });
  await rejects(reader.getCollection('js-absent'), { status: 404 });
  await rejects(writer.setPayload(name, { points: [99], payload: { a: 1 } }), { status: 404 });
  await rejects(writer.createCollection(name, { vectors: { size: 2, distance: 'Euclid' } }), { status: 409 });
  await rejects(reader.query(name, { limit: 0 }), { status: 422 });
  await rejects(writer.createFullSnapshot(), { status: 501 });
});
