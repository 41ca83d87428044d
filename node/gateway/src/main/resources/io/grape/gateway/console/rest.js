// The page that sends any REST request.
import { exchange, parseVerbatim } from './api.js';
import { askFirst } from './dialogs.js';
import { bytes, decimal } from './format.js';
import { badge, card, form, h, heading, muted, presenter, select, submitOnCtrlEnter } from './ui.js';

const MAX_SHOWN_BYTES = 1 << 20;

// Any other POST counts as a write, so that a new route asks first.
const READ_POSTS = [
  /^\/collections\/[^/]+\/(facet|points(\/(scroll|count|(query|search|recommend|discover)(\/.*)?))?)$/,
  /^\/grape\/v1\/(filter|collections\/[^/]+\/explain)$/,
];

// Kept across page changes, so that entering a key does not discard the request.
const method = select(['GET', 'POST', 'PUT', 'PATCH', 'DELETE'], { ariaLabel: 'Method', oninput: showInputs });
const path = h('input', { ariaLabel: 'Path', value: '/collections', required: true, spellcheck: false, oninput: showInputs });
const json = h('textarea', { ariaLabel: 'Body as JSON', placeholder: 'Body as JSON', rows: 10, spellcheck: false, onkeydown: submitOnCtrlEnter });
const file = h('input', { ariaLabel: 'Snapshot file', type: 'file' });
let downloadUrl = '';

function showInputs() {
  file.hidden = method.value !== 'POST' || !/\/snapshots\/upload(\?|$)/.test(path.value.trim());
  file.required = !file.hidden;
  json.hidden = !file.hidden || method.value === 'GET' || method.value === 'DELETE';
}

function requestBody() {
  if (file.hidden) {
    return json.hidden || !json.value.trim() ? undefined : json.value;
  }
  const upload = new FormData();
  upload.append('snapshot', file.files[0]);
  return upload;
}

async function preview(content) {
  if (content.size > MAX_SHOWN_BYTES || !/^text|json|yaml/.test(content.type)) {
    return h('p.summary.muted', {}, 'Download the response to see it.');
  }
  const text = await content.text();
  return h('pre.summary', {}, content.type.includes('json') ? JSON.stringify(parseVerbatim(text), null, 2) : text);
}

async function responseCard(verb, url, body, signal) {
  const startMs = performance.now();
  const response = await exchange(verb, url.pathname + url.search, body, signal);
  const content = await response.blob();
  const elapsedMs = performance.now() - startMs;
  URL.revokeObjectURL(downloadUrl);
  downloadUrl = URL.createObjectURL(new Blob([content], { type: 'application/octet-stream' }));
  return card('Response', await preview(content), h('div.actions', { role: 'status' },
    badge(response.ok ? 'green' : 'red', `HTTP ${response.status}`),
    muted(`${decimal(elapsedMs)} ms · ${bytes(content.size)}`),
    h('a', { href: downloadUrl, download: url.pathname.split('/').at(-1) || 'response' }, 'Download')));
}

export function restPage(pageSignal) {
  const output = h('div');
  const present = presenter(output, pageSignal);

  function submit() {
    const [verb, body] = [method.value, requestBody()];
    const url = URL.canParse(path.value, location.origin) && new URL(path.value, location.origin);
    const run = () => present((signal) => responseCard(verb, url, body, signal));
    if (url.origin !== location.origin) {
      // The request would carry the API key.
      present(() => Promise.reject(new Error('Enter a path on this node, such as /collections.')));
    } else if (verb === 'GET' || (verb === 'POST' && READ_POSTS.some((pattern) => pattern.test(url.pathname)))) {
      run();
    } else {
      askFirst(`Send ${verb} ${url.pathname}${url.search}?`, 'This request may change or delete data.', 'Send', run);
    }
  }

  showInputs();
  return [
    heading('REST', muted('Requests go to this node, with your API key.')),
    card('Request', form('form.toolbar', submit, method, path, h('button.primary', {}, 'Send request'), json, file)),
    output,
  ];
}
