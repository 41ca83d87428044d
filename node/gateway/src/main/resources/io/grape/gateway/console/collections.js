// The list of collections, and the page of one collection.
import { collectionPath, get } from './api.js';
import { bytes, count, plural, time, toNumber, vectorName } from './format.js';
import { historyLink } from './history.js';
import { vectorPlot } from './plot.js';
import { pointOpener } from './point.js';
import { pointBrowser } from './points.js';
import { queryEditor } from './query.js';
import { hasRole, refreshRole } from './roles.js';
import { sampleButton } from './sample.js';
import { createCollectionButton, createIndexButton, dropCollectionButton, dropIndexButton, undropButton } from './schema.js';
import { isPartial, snapshotsLink } from './snapshots.js';
import { badge, card, empty, fill, h, heading, live, loading, muted, patch, progress, stats, table } from './ui.js';

const PARTIAL = 'A restore or copy is filling this collection. If its points stop growing, it was interrupted: drop it, or repeat the command.';

const collectionLink = (name) => `#/collections?${new URLSearchParams({ name })}`;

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
  return table(collections,
    ['Name', ({ name }) => [h('a', { href: collectionLink(name) }, name), isPartial(name) && h('div.muted.wide', {}, PARTIAL)]],
    ['Aliases', ({ aliases }) => aliases.join(', ') || '–'],
    ['Vectors', ({ vectors }) => vectors.map(vectorBadge)],
    ['Indexing', indexing],
    ['Points', ({ points }) => count(points), 'number']);
}

function droppedTable(dropped, onRestored) {
  const isLatest = (row) => dropped.find(({ name }) => name === row.name) === row;
  return table(dropped,
    ['Name', (row) => row.name],
    ['Dropped', (row) => time(row.dropped_at)],
    ['Kept until', (row) => time(row.kept_until)],
    ['Points', (row) => count(row.points), 'number'],
    ['Size', (row) => bytes(row.bytes), 'number'],
    ['Action', (row) => (isLatest(row) ? undropButton(row.name, onRestored) : muted('Undrop the later one first')), 'number']);
}

export function collectionsPage(signal) {
  const [list, droppedList, total] = [loading(), h('div'), muted('')];
  const visit = (name) => signal.aborted || location.assign(collectionLink(name));
  async function refresh() {
    await refreshRole(signal);
    const [collections, dropped] = await Promise.all([get('/grape/v1/collections', signal), get('/grape/v1/dropped', signal)]);
    patch(droppedList, dropped.length > 0 && card('Dropped collections', droppedTable(dropped, visit)));
    patch(total, plural(collections.length, 'collection'));
    patch(list,
      collections.length > 0 && collectionTable(collections),
      collections.every(({ points }) => points === 0) && empty(
        h('p', {}, `There are no ${collections.length === 0 ? 'collections' : 'points'} yet. Try Grape with 20,000 word vectors.`),
        sampleButton(visit),
        !hasRole('admin') && h('p', {}, 'Creating a collection requires a key with the admin role.')));
  }
  return [
    heading('Collections', h('div.actions', {}, total, createCollectionButton(visit))),
    live(signal, refresh, h('div.card', {}, list)),
    droppedList,
  ];
}

function schema({ vectors, indexes: explicit, automatic_indexes: automatic }, createButton, dropButton) {
  const indexes = [...explicit, ...automatic.map((path) => ({ path, type: 'automatic' }))];
  return h('div.columns', {},
    card('Vectors', vectors.length === 0 ? empty('This collection has no vectors.') : table(vectors,
      ['Name', (vector) => vectorName(vector.name)],
      ['Kind', (vector) => vector.kind],
      ['Metric', (vector) => vector.metric],
      ['Type', (vector) => vector.datatype],
      vectors.some(({ model }) => model) && ['Model', ({ model }) => h('span', { title: model }, model.split(' ')[0] || '–')],
      ['Dimensions', (vector) => (vector.kind === 'sparse' ? '–' : count(vector.dimension)), 'number'])),
    card('Payload indexes', indexes.length === 0 ? empty('None yet. Filters scan the payloads.') : table(indexes,
      ['Path', (index) => h('code', {}, index.path)],
      ['Type', (index) => (index.scoring ? `${index.type}, ranked` : index.type)],
      ['Action', (index) => index.type !== 'automatic' && dropButton(index.path), 'number']), createButton));
}

function strictLimits({ enabled, ...limits }) {
  return enabled && Object.keys(limits).length > 0 && card('Strict mode', table(Object.entries(limits),
    ['Setting', ([name]) => h('code', {}, name)],
    ['Value', ([, value]) => JSON.stringify(value), 'number']));
}

function measuredRecall({ target, measured }) {
  return measured.length > 0 && card('Measured recall', table(measured,
    ['Vector', ({ vector }) => vectorName(vector)],
    ['Searches', ({ searches }) => searches.replace('_', ', ')],
    ['Target', ({ capped }) => [`${toNumber(target)} `, capped && badge('yellow', 'Costs too much')]],
    ['Recall', ({ recall, margin }) => `${toNumber(recall).toFixed(3)} ± ${toNumber(margin).toFixed(3)}`, 'number'],
    ['ef', ({ ef }) => count(ef), 'number'],
    ['Audits', ({ audits }) => count(audits), 'number']));
}

/** Returns the cards, and a function that takes the collection's current state. `allowed` lowers a number of points to what strict mode lets one request return. */
function pointTools(path, collection, allowed, signal) {
  const open = pointOpener(path, () => tools.forEach((tool) => tool.reload()), signal);
  const editor = queryEditor(path, collection, { open, allowed, selection: () => browser.selection() }, signal);
  const browser = pointBrowser(path, { open, allowed, findSimilar: editor.findSimilar, onSelected: () => plot.reload() }, signal);
  const plot = vectorPlot(path, collection.vectors, { open, allowed, selection: browser.selection }, signal);
  const tools = [browser, plot, editor];
  let points = collection.points;

  function update(current) {
    editor.update(current);
    if (current.points !== points) {
      points = current.points;
      browser.refresh();
    }
  }

  return { elements: tools.map((tool) => tool.element), update };
}

export function collectionPage(name, signal) {
  const path = collectionPath(name);
  const [actions, overview, tools] = [h('div'), loading(), h('div')];
  const onAltered = () => signal.aborted || refresh();
  const allowed = (limit) => Math.min(limit, toNumber(collection.strict_mode.max_query_limit ?? limit));
  let collection;
  let cards;
  let cardsLayout;

  async function refresh() {
    await refreshRole(signal);
    collection = await get(`/grape/v1${path}`, signal);
    // The page's name may be an alias.
    patch(actions, dropCollectionButton(collection.name, () => signal.aborted || location.assign('#/collections')));
    patch(overview,
      stats({
        Points: count(collection.points),
        Indexing: indexing(collection),
        'Unindexed vectors': count(collection.unindexed_vectors),
        'Unindexed payloads': count(collection.unindexed_payloads),
        Expiry: collection.expiry_field ? h('code', {}, collection.expiry_field) : 'Off',
        'Strict mode': collection.strict_mode.enabled ? 'On' : 'Off',
      }),
      measuredRecall(collection.recall),
      strictLimits(collection.strict_mode),
      schema(collection, createIndexButton(path, () => collection.indexes, onAltered), (field) => dropIndexButton(path, field, onAltered)));
    // An alias may have been switched, or a vector added.
    const layout = JSON.stringify([collection.name, collection.vectors.map((vector) => [vector.name, vector.kind, vector.metric])]);
    if (layout !== cardsLayout) {
      cardsLayout = layout;
      cards = pointTools(path, collection, allowed, signal);
      fill(tools, cards.elements);
    }
    cards.update(collection);
  }

  return [
    heading(name, h('div.actions', {}, h('a', { href: '#/collections' }, 'All collections'), h('a', { href: historyLink(name) }, 'Its history'),
      h('a', { href: snapshotsLink(name) }, 'Its snapshots'), actions)),
    live(signal, refresh, overview),
    tools,
  ];
}
