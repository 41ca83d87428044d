// The list of collections, and the page of one collection.
import { get } from './api.js';
import { count, plural, vectorName } from './format.js';
import { pointBrowser } from './points.js';
import { queryEditor } from './query.js';
import { badge, card, empty, fill, h, heading, live, loading, muted, patch, progress, stats, table } from './ui.js';

function indexing({ points, vectors, unindexed_vectors: pendingVectors, unindexed_payloads: pendingPayloads }) {
  if (pendingVectors + pendingPayloads === 0) {
    return badge('green', 'Up to date');
  }
  // An estimate, because a point need not have every vector.
  const pendingPoints = Math.max(pendingVectors / Math.max(1, vectors.length), pendingPayloads);
  return [
    progress('Indexing progress', Math.max(0, points - pendingPoints), points),
    muted(` ${count(pendingVectors + pendingPayloads)} pending`),
  ];
}

function vectorBadge({ name, kind, dimension, metric }) {
  return badge('plain', (name && `${name}: `) + (kind === 'sparse' ? kind : `${dimension} · ${metric}`));
}

function collectionTable(collections) {
  if (collections.length === 0) {
    return empty(h('p', {}, 'There are no collections yet. Create one:'),
      h('pre', {}, `curl -X PUT ${location.origin}/collections/films \\\n`
        + `  --json '{"vectors": {"size": 3, "distance": "Cosine"}}'`));
  }
  return table(collections,
    ['Name', ({ name }) => h('a', { href: `#/collections?${new URLSearchParams({ name })}` }, name)],
    ['Aliases', ({ aliases }) => aliases.join(', ') || '–'],
    ['Vectors', ({ vectors }) => vectors.map(vectorBadge)],
    ['Indexing', indexing],
    ['Points', ({ points }) => count(points), 'number']);
}

export function collectionsPage(signal) {
  const [list, total] = [loading(), muted('')];
  async function refresh() {
    const collections = await get('/grape/v1/collections', signal);
    patch(total, plural(collections.length, 'collection'));
    patch(list, collectionTable(collections));
  }
  return [heading('Collections', total), live(signal, refresh, h('div.card', {}, list))];
}

function schema({ vectors, indexes: explicit, automatic_indexes: automatic }) {
  const indexes = [...explicit, ...automatic.map((path) => ({ path, type: 'automatic' }))];
  return h('div.columns', {},
    card('Vectors', vectors.length === 0 ? empty('This collection has no vectors.') : table(vectors,
      ['Name', (vector) => vectorName(vector.name)],
      ['Kind', (vector) => vector.kind],
      ['Metric', (vector) => vector.metric],
      ['Type', (vector) => vector.datatype],
      ['Dimensions', (vector) => (vector.kind === 'sparse' ? '–' : count(vector.dimension)), 'number'])),
    card('Payload indexes', indexes.length === 0 ? empty('None yet. Filters scan the payloads.') : table(indexes,
      ['Path', (index) => h('code', {}, index.path)],
      ['Type', (index) => index.type])));
}

export function collectionPage(name, signal) {
  const path = `/collections/${encodeURIComponent(name)}`;
  const [overview, tools] = [loading(), h('div')];

  async function refresh() {
    const collection = await get(`/grape/v1${path}`, signal);
    patch(overview,
      stats({
        Points: count(collection.points),
        Indexing: indexing(collection),
        'Unindexed vectors': count(collection.unindexed_vectors),
        'Unindexed payloads': count(collection.unindexed_payloads),
      }),
      schema(collection));
    if (!tools.hasChildNodes()) {
      const editor = queryEditor(path, collection.vectors, signal);
      fill(tools, pointBrowser(path, editor.findSimilar, signal), editor.element);
    }
  }

  return [heading(name, h('a', { href: '#/collections' }, 'All collections')), live(signal, refresh, overview), tools];
}
