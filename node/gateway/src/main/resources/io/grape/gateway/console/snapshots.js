// The snapshots that the connected node keeps of one collection.
import { collectionPath, exchange, get, successful } from './api.js';
import { askFirst, openDialog } from './dialogs.js';
import { bytes, plural, time } from './format.js';
import { refreshRole, requires } from './roles.js';
import { card, empty, field, form, h, heading, live, loading, muted, patch, presenter, progress, table } from './ui.js';

export const snapshotsLink = (name) => `#/snapshots?${new URLSearchParams({ name })}`;

/** Returns whether a collection is one that a restore or copy fills before it gets its name. */
export const isPartial = (name) => name.startsWith('_restoring-');

/** Returns an element, and a function that runs a restore and shows in that element how many points it has loaded. */
function restoreProgress() {
  const element = h('div');
  const partial = async () => (await get('/grape/v1/collections')).filter(({ name }) => isPartial(name));
  async function run(restore) {
    const earlier = (await partial()).map(({ name }) => name);
    const running = new AbortController();
    const points = muted('');
    patch(element, live(running.signal, async () => {
      const target = (await partial()).find(({ name }) => !earlier.includes(name));
      patch(points, target ? ` ${plural(target.points, 'point')} restored` : ' Restoring…');
    }, h('p', { role: 'status' }, progress('Restore', 0, 0), points)));
    await restore().finally(() => {
      running.abort();
      patch(element);
    });
  }
  return { element, run };
}

/** Has no time limit, because the time grows with the collection. */
const transfer = (method, path, body) => exchange(method, path, body).then(successful);

/** A link cannot send the API key, so the file passes through a blob. */
async function download(path, name) {
  const href = URL.createObjectURL(await (await transfer('GET', path)).blob());
  h('a', { href, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(href), 60_000);
}

function snapshotList(collection, signal) {
  const path = `${collectionPath(collection)}/snapshots`;
  const [list, outcome] = [loading(), h('div')];
  const present = presenter(outcome, signal);
  const report = (text) => present(async () => {
    await refresh();
    return h('p.notice.green', { role: 'status' }, text);
  });
  const replaces = `This replaces the points, payload indexes and settings of "${collection}" on every node. Later indexes are removed.`;
  const filePath = (name) => `${path}/${encodeURIComponent(name)}`;

  function restore(name) {
    const status = restoreProgress();
    openDialog(`Restore ${name}?`, [h('p', {}, replaces), status.element], h('button.danger', {}, 'Restore'), async () => {
      const { snapshots_url: directory } = await get('/grape/v1/caller');
      // The files are under the collection's own name, whereas the page's may be an alias.
      const owner = await get(`/grape/v1${collectionPath(collection)}`).catch((error) => (error.status === 404 ? null : Promise.reject(error)));
      const location = `${directory}${encodeURIComponent(owner?.name ?? collection)}/${encodeURIComponent(name)}`;
      await status.run(() => transfer('PUT', `${path}/recover`, JSON.stringify({ location })));
      report(`Restored "${collection}" from ${name}.`);
    });
  }

  const remove = (name) => askFirst(`Delete ${name}?`, 'This cannot be undone.', 'Delete', async () => {
    await transfer('DELETE', filePath(name));
    report(`Deleted ${name}.`);
  });
  const create = () => openDialog(`New snapshot of "${collection}"`,
    h('p', {}, 'The file is stored on this node, and takes about as much disk space as the collection.'),
    h('button.primary', {}, 'Create'),
    async () => report(`Created ${(await (await transfer('POST', path)).json()).result.name}.`));

  function upload() {
    const file = h('input', { type: 'file', required: true });
    const status = restoreProgress();
    openDialog(`Restore "${collection}" from a file`, [field('Snapshot file', file), h('p', {}, replaces), status.element], h('button.danger', {}, 'Restore'), async () => {
      const body = new FormData();
      body.append('snapshot', file.files[0]);
      await status.run(() => transfer('POST', `${path}/upload`, body));
      report(`Restored "${collection}" from ${file.files[0].name}.`);
    });
  }

  const action = (label, name, run) => h('button.small', { ariaLabel: `${label} ${name}`, onclick: () => run(name) }, label);
  const save = (name) => present(() => download(filePath(name), name));

  async function refresh() {
    // A collection that does not exist yet can still be restored from a file.
    const snapshots = await get(path, signal).catch((error) => (error.status === 404 ? [] : Promise.reject(error)));
    patch(list, snapshots.length === 0 ? empty('This node has no snapshots of the collection.') : table(
      snapshots.toSorted((a, b) => b.creation_time.localeCompare(a.creation_time)),
      ['Name', ({ name }) => h('code', {}, name), 'wide'],
      ['Created', (snapshot) => time(`${snapshot.creation_time}Z`)],
      ['Size', ({ size }) => bytes(size), 'number'],
      ['Actions', ({ name }) => [
        action('Download', name, save), ' ',
        requires('admin', action('Restore', name, restore)), ' ',
        requires('snapshots', action('Delete', name, remove)),
      ], 'number']));
  }

  return [outcome, card(`Snapshots of ${collection}`, live(signal, refresh, list), h('div.actions', {},
    requires('admin', h('button', { onclick: upload }, 'Restore from a file')),
    requires('snapshots', h('button.primary', { onclick: create }, 'Create snapshot'))))];
}

/** The name is typed or chosen, because snapshots outlive their collection, and a file can be restored under a new name. */
export function snapshotsPage(name, signal) {
  const input = h('input', { value: name ?? '', required: true, ariaLabel: 'Collection', placeholder: 'Collection, also a dropped or a new one', spellcheck: false });
  const links = h('div.toolbar');

  async function refresh() {
    const { snapshot_collections: owners } = await refreshRole(signal);
    const namesAt = async (path) => (await get(path, signal)).map((collection) => collection.name).filter((other) => !isPartial(other));
    const [existing, dropped] = await Promise.all([namesAt('/grape/v1/collections'), namesAt('/grape/v1/dropped')]);
    const names = [...new Set([...existing, ...dropped, ...owners])];
    const label = (other) => (existing.includes(other) ? other : `${other} (dropped)`);
    if (!name && names.length > 0 && !input.value) {
      location.replace(snapshotsLink(names[0]));
    }
    patch(links, names.map((other) => (other === name ? h('strong', {}, label(other)) : h('a', { href: snapshotsLink(other) }, label(other)))),
      names.length === 0 && muted('There are no collections yet.'));
  }

  return [
    heading('Snapshots', muted('Each node keeps its own. For the whole cluster, use grape backup.')),
    card('Choose a collection', [
      live(signal, refresh, links),
      form('form.toolbar', () => location.assign(snapshotsLink(input.value)), input, h('button', {}, 'Show snapshots')),
    ]),
    ...(name ? snapshotList(name, signal) : []),
  ];
}
