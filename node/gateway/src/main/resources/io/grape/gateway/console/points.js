// Browsing the points of a collection.
import { post, postForPoints } from './api.js';
import { count, plural, pointId } from './format.js';
import { payloadView } from './payload.js';
import { card, empty, form, h, loading, presenter, table } from './ui.js';

const PAGE_SIZE = 10;

/** Shows points or hits. Both actions take a point, and findSimilar is optional. */
export function pointTable(points, open, findSimilar) {
  return table(points,
    ['Id', (point) =>
      h('button.link', { ariaLabel: `Open point ${pointId(point.id)}`, onclick: () => open(point) }, pointId(point.id))],
    'shard_key' in points[0] && ['Shard key', (point) => h('code', {}, JSON.stringify(point.shard_key))],
    'score' in points[0] && ['Score', (point) => JSON.stringify(point.score), 'number'],
    ['Payload', (point) => payloadView(point.payload), 'wide'],
    points.some((point) => point.vector) && ['Vector', (point) => payloadView(Array.isArray(point.vector) ? { '(default)': point.vector } : point.vector), 'wide'],
    findSimilar && ['Action', (point) =>
      h('button.small', { ariaLabel: `Find similar to ${pointId(point.id)}`, onclick: () => findSimilar(point) }, 'Find similar')]);
}

/** As in the CLI, digits are a number unless they are in double quotes. */
function parseShardKey(text) {
  if (/^(0|[1-9]\d*)$/.test(text)) {
    return Number.isSafeInteger(Number(text)) ? Number(text) : JSON.rawJSON(text);
  }
  return text === '' ? undefined : text.replace(/^"(.*)"$/, '$1');
}

/** Returns the card, and functions that return the applied filter and shard key and that read the current page again. */
export function pointBrowser(path, { open, allowed, findSimilar, onSelected }, pageSignal) {
  const output = loading();
  const present = presenter(output, pageSignal);
  const where = h('input', { ariaLabel: 'Filter', placeholder: "year >= 2020 and lang in ('en', 'fr')", spellcheck: false });
  const shardKey = h('input', { ariaLabel: 'Shard key', placeholder: 'All shard keys', spellcheck: false });
  let shown = { selection: {}, offsets: [] };
  // The browser restores this state on Back and on a reload.
  where.value = history.state?.where ?? '';
  shardKey.value = history.state?.shardKey ?? '';

  /** `offsets` holds the first id and the number of earlier points for each page from the second to the one to show. */
  async function page(selection, total, offsets, signal) {
    const { points, next_page_offset: next } =
      await postForPoints(`${path}/points/scroll`, { ...selection, limit: allowed(PAGE_SIZE), offset: offsets.at(-1)?.id }, signal);
    if (points.length === 0 && offsets.length > 0) {
      return page(selection, total, offsets.slice(0, -1), signal);
    }
    shown = { selection, offsets };
    if (!shardKey.parentNode && (selection.shard_key !== undefined || points.some((point) => 'shard_key' in point))) {
      where.after(shardKey);
    }
    if (points.length === 0) {
      return empty(selection.filter || selection.shard_key !== undefined ? 'No points match.' : 'This collection has no points.');
    }
    const button = (label, disabled, target) =>
      h('button.small', { disabled, onclick: () => present((latest) => page(selection, total, target, latest)) }, label);
    const skipped = offsets.at(-1)?.skipped ?? 0;
    return [
      pointTable(points, open, findSimilar && ((point) => findSimilar(point, selection.filter))),
      h('footer', {}, `${count(skipped + 1)}–${count(skipped + points.length)} of ${plural(total, 'point')}`,
        h('div.actions', {},
          button('Previous', offsets.length === 0, offsets.slice(0, -1)),
          button('Next', next == null, [...offsets, { id: next, skipped: skipped + points.length }]))),
    ];
  }

  async function countedPage({ selection, offsets }, signal) {
    // Strict mode may forbid exact requests. Grape's count is exact in either case.
    const matches = await post(`${path}/points/count`, { ...selection, exact: false }, signal);
    return page(selection, matches.count, offsets, signal);
  }

  async function firstPage(signal) {
    const filter = where.value.trim() ? await post('/grape/v1/filter', { where: where.value }, signal) : undefined;
    const elements = await countedPage({ selection: { filter, shard_key: parseShardKey(shardKey.value) }, offsets: [] }, signal);
    history.replaceState({ where: where.value, shardKey: shardKey.value }, '');
    onSelected();
    return elements;
  }

  const reload = () => present((signal) => countedPage(shown, signal));
  present(firstPage);
  return {
    element: card('Points', [form('form.toolbar', () => present(firstPage), where, h('button', {}, 'Apply filter')), output]),
    selection: () => shown.selection,
    reload,
    // Must not take the place of a request or an error of the user's.
    refresh: () => output.ariaBusy || output.querySelector('[role=alert]') || reload(),
  };
}
