// The earlier times of one collection: a chart of its changes, and the means to copy a time or to rewind to it.
import { collectionPath, exchange, get, post, successful } from './api.js';
import { openDialog } from './dialogs.js';
import { count, plural } from './format.js';
import { refreshRole, requires } from './roles.js';
import { card, field, form, h, heading, live, loading, muted, patch, presenter, select } from './ui.js';

/** @typedef {{ time: string, written: number, deleted: number }} Changes */
/** @typedef {{ from: string, until: string, period_seconds: number, changes: Changes[] }} History */
/** @typedef {{ to: string, restored: number, reverted: number, deleted: number, expired: number, undo_time: string | null }} Rewind */

/** @type {Record<string, string>} */
const SPANS = { 'All times': '30 days ago', 'Last hour': '1 hour ago', 'Last 2 minutes': '2 minutes ago' };

/** @param {string} name */
export const historyLink = (name) => `#/history?${new URLSearchParams({ name })}`;

/**
 * Has no time limit, because the time grows with the collection.
 * @param {string} path
 * @param {object} body
 */
const run = async (path, body) => (await (await exchange('POST', path, JSON.stringify(body), undefined).then(successful)).json()).result;

/**
 * Draws one button for each period with changes. Its time is the last one before them.
 * @param {History} history
 */
function bars({ from, until, period_seconds: period, changes }) {
  const end = Date.parse(until) + 1000;
  const start = Math.max(Date.parse(from), end - 145 * period * 1000);
  const highest = Math.max(1, ...changes.map(({ written, deleted }) => written + deleted));
  const bar = (/** @type {Changes} */ { time, written, deleted }) => {
    const label = `After ${time}: ${count(written)} written, ${count(deleted)} deleted`;
    const part = h('span.deleted', {});
    part.style.height = `${(100 * deleted) / (written + deleted)}%`;
    const button = h('button', { type: 'button', value: time, title: label, ariaLabel: label }, part);
    button.style.left = `${(99 * Math.max(0, Date.parse(time) - start)) / (end - start)}%`;
    button.style.height = `${(100 * (written + deleted)) / highest}%`;
    return button;
  };
  return [
    h('div.bars', {}, changes.length === 0 ? muted('No points changed.') : changes.map(bar)),
    h('div.axis', {},
      muted(new Date(start).toISOString().replace('.000', '')),
      muted(`Written and, in red, deleted points per ${plural(period, 'second')}; at most ${count(highest)}`),
      muted(until)),
  ];
}

/** @param {Rewind} result */
const effect = ({ restored, reverted, deleted, expired }) => `${plural(restored, 'point')} restored, ${count(reverted)} reverted and `
  + `${count(deleted)} deleted.${expired > 0 ? ` ${plural(expired, 'point')} cannot be rewound while expiry is on.` : ''}`;

/**
 * @param {string} name
 * @param {AbortSignal} signal
 */
export function historyPage(name, signal) {
  const path = `/grape/v1${collectionPath(name)}`;
  const [chart, outcome] = [loading(), h('div', {})];
  const present = presenter(outcome, signal);
  const span = select(Object.keys(SPANS), { ariaLabel: 'Times shown', onchange: () => present(refresh) });
  const time = h('input', { required: true, placeholder: '10 minutes ago', spellcheck: false });
  const shardKey = h('input', { placeholder: 'All', spellcheck: false });
  const where = h('input', { placeholder: 'year < 2000', spellcheck: false });
  const onlyMissing = h('input', { type: 'checkbox' });
  const report = (/** @type {string} */ text) => present(async () => h('p.notice.green', { role: 'status' }, text));

  async function refresh() {
    await refreshRole(signal);
    patch(chart, bars(await get(`${path}/history?${new URLSearchParams({ since: SPANS[span.value] })}`, signal)));
  }

  /** As on the command line, 7 is a number and "7" is a string. */
  async function selection() {
    const key = shardKey.value.trim();
    return {
      ...(key && { shard_key: /^(0|[1-9]\d{0,14}|".*")$/.test(key) ? JSON.parse(key) : key }),
      ...(where.value.trim() && { filter: await post('/grape/v1/filter', { where: where.value }, signal) }),
    };
  }

  const preview = () => present(async () => {
    const request = { ...await selection(), only_missing: onlyMissing.checked };
    /** @type {Rewind} */
    const planned = await run(`${path}/rewind`, { ...request, to: time.value, dry_run: true });
    const confirm = requires('write', h('button.danger', {}, 'Rewind'));
    openDialog(`Rewind "${name}" to ${planned.to}?`, h('p', {}, `Preview: ${effect(planned)}`), confirm, async () => {
      /** @type {Rewind} */
      const done = await run(`${path}/rewind`, { ...request, to: planned.to });
      const undo = ` To undo this and all later writes, rewind to ${done.undo_time}${request.only_missing ? ', without "Only missing points"' : ''}.`;
      report(`Rewound: ${effect(done)}${done.undo_time ? undo : ''}`);
    });
    return [];
  });

  function copy() {
    const target = h('input', { required: true, value: `${name}-before`, spellcheck: false });
    openDialog(`Copy "${name}" as of ${time.value}`, field('Name', target), h('button.primary', {}, 'Copy'), async () => {
      const copied = await run(`${path}/copy`, { ...await selection(), at: time.value, target: target.value });
      report(`Copied ${plural(copied.points, 'point')} to "${copied.name}".`);
    });
  }

  chart.addEventListener('click', (/** @type {any} */ event) => {
    time.value = event.target.closest('button')?.value ?? time.value;
  });
  return [
    heading(`History of ${name}`, h('div.actions', {}, h('a', { href: `#/collections?${new URLSearchParams({ name })}` }, 'Its points'))),
    card('Changes', live(signal, refresh, chart), span),
    outcome,
    card('Go back', form('form.past', preview,
      field('Time, or choose a bar', time), field('Shard key', shardKey), field('Filter', where), field('Only missing points', onlyMissing),
      h('div.actions', {},
        requires('admin', h('button', { type: 'button', onclick: () => time.reportValidity() && copy() }, 'Copy')),
        requires('write', h('button.primary', {}, 'Preview rewind'))))),
  ];
}
