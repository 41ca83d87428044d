// Entry point: shows the page that the URL fragment names, and asks for an API key when the node requires one.
import { apiKey, get } from './api.js';
import { clusterPage } from './cluster.js';
import { collectionPage, collectionsPage } from './collections.js';
import { closeDialogs } from './dialogs.js';
import { historyPage } from './history.js';
import { restPage } from './rest.js';
import { shardsPage } from './shards.js';
import { snapshotsPage } from './snapshots.js';

const CLUSTER_PAGES = ['#/cluster', '#/shards'];

const main = document.querySelector('main');
const dialog = document.querySelector('dialog');
const keyInput = document.querySelector('#key');
let visit = new AbortController();
let hasPrompted = false;

/** Each page returns its elements, and stops its requests when the signal is aborted. */
function route(signal) {
  const [path, query] = location.hash.split('?');
  const name = new URLSearchParams(query).get('name');
  switch (path) {
    case '#/shards':
      return [path, shardsPage(signal)];
    case '#/collections':
      return [path, name ? collectionPage(name, signal) : collectionsPage(signal)];
    case '#/history':
      return ['#/collections', historyPage(name ?? '', signal)];
    case '#/snapshots':
      return [path, snapshotsPage(name, signal)];
    case '#/rest':
      return [path, restPage(signal)];
    default:
      return ['#/cluster', clusterPage(signal)];
  }
}

/** A scoped key may not see the cluster, so it is led to its collections. */
async function applyScope(path, signal) {
  // The page itself reports a failure.
  const { scoped } = await get('/grape/v1/caller', signal).catch(() => ({}));
  if (signal.aborted) {
    return;
  }
  for (const link of document.querySelectorAll('nav a')) {
    link.hidden = scoped && CLUSTER_PAGES.includes(link.hash);
  }
  if (scoped && CLUSTER_PAGES.includes(path)) {
    location.replace('#/collections');
  }
}

function show() {
  visit.abort();
  closeDialogs();
  visit = new AbortController();
  hasPrompted = false;
  const [path, elements] = route(visit.signal);
  main.replaceChildren(...elements);
  applyScope(path, visit.signal);
  document.title = `${main.querySelector('h1').textContent} · Grape`;
  for (const link of document.querySelectorAll('nav a')) {
    link.ariaCurrent = link.hash === path ? 'page' : null;
  }
}

function promptForKey(message) {
  hasPrompted = true;
  document.querySelector('#key-message').textContent = message;
  dialog.showModal();
}

dialog.addEventListener('submit', ({ submitter }) => {
  if (submitter.value !== 'cancel') {
    apiKey.set(submitter.value === 'use' ? keyInput.value.trim() : '');
    show();
  }
  keyInput.value = '';
});
document.querySelector('#change-key').addEventListener('click', () =>
  promptForKey(apiKey.get() ? 'Enter another key to replace the current one.' : 'No key is in use.'));
addEventListener('unauthenticated', () => {
  if (!hasPrompted) {
    promptForKey(apiKey.get() ? 'The node rejected this key. Enter another one.' : 'This node requires an API key.');
  }
});
addEventListener('hashchange', () => {
  show();
  main.focus({ preventScroll: true });
  scrollTo(0, 0);
});
show();
