// The query editor, which shows hits, timing and the plan of each group.
import { parseVerbatim, postForPoints } from './api.js';
import { count, decimal, plural, vectorName } from './format.js';
import { pointTable } from './points.js';
import { textSearch } from './search.js';
import { badge, card, empty, form, h, muted, presenter, submitOnCtrlEnter, table } from './ui.js';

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

/**
 * Returns the card, and functions that repeat the last query, that take a changed collection and, if there are vectors,
 * that search near a point. `selection` returns the filter and shard key of the page.
 */
export function queryEditor(path, collection, { open, allowed, selection }, pageSignal) {
  const { vectors } = collection;
  const requestText = (request) => JSON.stringify({ ...request, limit: allowed(10), with_payload: true }, null, 2);
  const keepsFilter = h('input', { type: 'checkbox' });
  const output = h('div');
  const present = presenter(output, pageSignal);
  const using = h('select', {}, vectors.map(({ name }) => h('option', { value: name }, vectorName(name))));
  const text = h('textarea', { ariaLabel: 'Query as JSON', rows: 7, spellcheck: false, onkeydown: submitOnCtrlEnter },
    requestText({ query: { sample: 'random' } }));
  const findSimilar = vectors.length > 0 && searchNear;
  let submitted;
  // The filter that the page last wrote into the editor, and the part of it that the user had typed.
  let written = {};

  function submit() {
    submitted = text.value;
    return present(run);
  }

  async function run(signal) {
    const request = submitted;
    const startMs = performance.now();
    const { points, plans, exact, time_ms: serverMs } = await postForPoints(`/grape/v1${path}/explain`, request, signal);
    const { filter } = parseVerbatim(request);
    return [
      h('div.toolbar', { role: 'status' },
        h('strong', {}, plural(points.length, 'hit')),
        badge('plain', exact ? 'Exact' : 'Approximate'),
        muted(`${decimal(serverMs)} ms in the cluster · ${decimal(performance.now() - startMs)} ms round trip`)),
      points.length === 0 ? empty('No points match.') : pointTable(points, open, findSimilar && ((point) => findSimilar(point, filter))),
      h('h3.toolbar', {}, 'Plan'),
      planTable(plans),
    ];
  }

  async function searchNear(point, listFilter) {
    const filter = keepsFilter.checked ? listFilter : undefined;
    written = { filter };
    text.value = requestText({ query: point.id, using: using.value || undefined, filter, shard_key: point.shard_key });
    text.focus({ preventScroll: true });
    await submit();
    element.scrollIntoView();
  }

  function searchText(request) {
    const edited = parseEdited().filter;
    const typed = JSON.stringify(edited) === JSON.stringify(written.filter) ? written.typed : edited;
    const { filter: applied, shard_key: shardKey } = selection();
    written = { filter: typed && applied ? { must: [typed, applied] } : typed ?? applied, typed };
    text.value = requestText({ ...request, filter: written.filter, shard_key: shardKey });
    submitted = text.value;
  }

  function parseEdited() {
    try {
      return parseVerbatim(text.value.trim() || '{}') ?? {};
    } catch (cause) {
      throw new Error(`The query in the editor is not valid JSON, so its filter cannot be kept. Correct or clear it: ${cause.message}`, { cause });
    }
  }

  const searchBox = textSearch(allowed, (request) => present(async (signal) => {
    searchText(request);
    return run(signal);
  }));
  searchBox.update(collection);
  const editor = form('form.toolbar', submit, text, h('button', {}, 'Run query'), muted('Ctrl+Enter'));
  const choices = findSimilar && h('div.actions', {},
    vectors.length > 1 && h('label.inline', {}, 'Find similar by', using),
    h('label.inline', {}, keepsFilter, 'Find similar only among matching points'));
  const element = card('Query', [searchBox.element, editor, output], choices);
  return { element, findSimilar, update: searchBox.update, reload: () => submitted && present(run) };
}
