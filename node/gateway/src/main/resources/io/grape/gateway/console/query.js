// The query editor, which shows hits, timing and the plan of each group.
import { post } from './api.js';
import { count, decimal, plural, vectorName } from './format.js';
import { pointTable } from './points.js';
import { badge, card, empty, form, h, muted, presenter, table } from './ui.js';

const requestText = (request) => JSON.stringify({ ...request, limit: 10, with_payload: true }, null, 2);

function planTable(plans) {
  return table(plans,
    ['Stage', ({ stage }) => h('code', {}, stage)],
    ['Group', ({ group_id: id }) => id],
    ['Strategy', ({ plan }) => badge('plain', plan.strategy)],
    ['Indexes', ({ plan }) => plan.indexes.join(', ') || '–'],
    ['Estimated matches', ({ plan }) => count(plan.estimated_matches), 'number'],
    ['ef', ({ plan }) => plan.ef || '–', 'number'],
    ['Visited', ({ plan }) => count(plan.visited), 'number'],
    ['Scanned', ({ plan }) => count(plan.scanned), 'number']);
}

/** Returns the editor's element and, if the collection has vectors, a function that searches near a point. */
export function queryEditor(path, vectors, pageSignal) {
  const output = h('div');
  const present = presenter(output, pageSignal);
  const using = h('select', {}, vectors.map(({ name }) => h('option', { value: name }, vectorName(name))));
  const text = h('textarea', { ariaLabel: 'Query as JSON', rows: 7, spellcheck: false }, requestText({ query: { sample: 'random' } }));
  const findSimilar = vectors.length > 0 && searchNear;

  async function run(signal) {
    const startMs = performance.now();
    const { points, plans, exact, time_ms: serverMs } = await post(`/grape/v1${path}/explain`, text.value, signal);
    return [
      h('div.toolbar', { role: 'status' },
        h('strong', {}, plural(points.length, 'hit')),
        badge('plain', exact ? 'Exact' : 'Approximate'),
        muted(`${decimal(serverMs)} ms in the cluster · ${decimal(performance.now() - startMs)} ms round trip`)),
      points.length === 0 ? empty('No points match.') : pointTable(points, findSimilar),
      h('h3.toolbar', {}, 'Plan'),
      planTable(plans),
    ];
  }

  async function searchNear(id, shardKey) {
    text.value = requestText({ query: id, using: using.value || undefined, shard_key: shardKey });
    text.focus({ preventScroll: true });
    await present(run);
    element.scrollIntoView();
  }

  text.addEventListener('keydown', (event) => {
    if (event.key === 'Enter' && (event.ctrlKey || event.metaKey)) {
      event.preventDefault();
      present(run);
    }
  });
  const editor = form('form.toolbar', () => present(run), text, h('button.primary', {}, 'Run query'), muted('Ctrl+Enter'));
  const element = card('Query', [editor, output], vectors.length > 1 && h('label.inline', {}, 'Find similar by', using));
  return { element, findSimilar };
}
