// Preview, start and progress of a rebalance.
import { get, post } from './api.js';
import { bytes, count, groupName, plural } from './format.js';
import { badge, card, empty, h, live, loading, muted, patch, presenter, progress, table } from './ui.js';

const PATH = '/grape/v1/rebalance';

const balanced = () => h('p.notice.green', {}, 'No shard needs to move.');

function runStatus(run) {
  const having = (state) => run.moves.filter((move) => move.state === state).length;
  return h('div.toolbar', {},
    run.run_id === 0 ? muted('No rebalance has run yet.') : [
      h('strong', {}, `Run ${run.run_id}`),
      run.is_running ? badge('plain', 'Running') : badge('green', 'Finished'),
      progress('Moves done', having('done'), run.moves.length),
      `${count(having('done'))} of ${plural(run.moves.length, 'move')} done`,
      having('aborted') > 0 && badge('yellow', `${count(having('aborted'))} aborted`),
      run.is_running && run.eta_ms >= 0 && muted(`about ${count(run.eta_ms / 1000)} s left`),
    ],
    run.is_paused && badge('yellow', 'Paused'),
    run.under_replicated > 0 && badge('yellow', `Moves wait for ${plural(run.under_replicated, 'under-replicated group')}`),
    muted(`Automatic rebalancing is ${run.is_automatic ? 'on' : 'off'}.`));
}

function moveTable(moves) {
  return h('div.limited', {}, table(moves,
    ['Shard', (move) => move.shard],
    ['From', (move) => groupName(move.from)],
    ['To', (move) => groupName(move.to)],
    ['Reason', (move) => move.reason],
    ['Size', (move) => (move.bytes > 0 ? bytes(move.bytes) : '–'), 'number']));
}

export function rebalanceCard(pageSignal) {
  const [status, output] = [loading(), h('div')];
  const present = presenter(output, pageSignal);
  const previewButton = h('button', { onclick: () => present(preview) }, 'Preview rebalance');

  async function start(signal) {
    const run = await post(PATH, {}, signal);
    return run.moves.length === 0 ? balanced() : h('p.notice.green', {}, `Started run ${run.run_id}.`);
  }

  async function preview(signal) {
    const { moves, summary } = await get(`${PATH}/plan`, signal);
    return moves.length === 0 ? balanced() : [
      h('pre.summary', {}, summary),
      moveTable(moves),
      h('footer', {},
        `${plural(moves.length, 'move')}. The plan is recomputed when it starts.`,
        h('button.primary', { onclick: () => present(start) }, 'Start rebalance')),
    ];
  }

  async function refresh() {
    try {
      if (!previewButton.disabled) {
        patch(status, runStatus(await get(PATH, pageSignal)));
      }
    } catch (error) {
      if (error.status !== 403) {
        throw error;
      }
      previewButton.disabled = true;
      patch(status, empty('Rebalancing requires a key with the admin role.'));
    }
  }

  return card('Rebalance', [live(pageSignal, refresh, status), output], previewButton);
}
