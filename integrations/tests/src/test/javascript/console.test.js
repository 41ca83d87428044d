// One session in the web console. ConsoleTest provides three empty nodes with API keys and unbalanced shards.
// The steps depend on each other, and the last ones kill the nodes. Screenshots go to target/screenshots.
import { deepEqual, equal, match } from 'node:assert/strict';
import { after, afterEach, test } from 'node:test';
import { chromium } from 'playwright-core';

const { GRAPE_URL: url, GRAPE_ADMIN_KEY: adminKey, GRAPE_WRITE_KEY: writeKey, GRAPE_READ_KEY: readKey } = process.env;
const pids = process.env.GRAPE_PIDS.split(',').map(Number);
const NAME = 'films & #1 100%';
const COLLECTION = `/collections/${encodeURIComponent(NAME)}`;
const MARKUP = '<img src=x onerror=alert(1)><script>alert(2)</script>';
const WIDE = { width: 1280, height: 900 };

// As doubles, all of these ids are equal.
const idOf = (n) => String(18446744073709551600n + BigInt(n));

const browser = await chromium.launch({ executablePath: process.env.CHROMIUM ?? '/usr/bin/chromium' });
after(() => browser.close());
const page = await browser.newPage({ viewport: WIDE });
const problems = [];
page.on('pageerror', (error) => problems.push(error.stack));
page.on('dialog', (dialog) => problems.push(`a payload ran: ${dialog.message()}`));
page.on('request', (request) => new URL(request.url()).origin === new URL(url).origin || problems.push(request.url()));
page.on('console', (message) => /Content.Security.Policy/.test(message.text()) && problems.push(message.text()));
const screenshot = (name) => page.screenshot({ path: `target/screenshots/${name.replace(/\W+/g, '-')}.png`, fullPage: true });
afterEach(async ({ name }) => {
  await screenshot(name);
  deepEqual(problems.splice(0), []);
});

const card = (name) => page.getByRole('region', { name, exact: true });
const see = (text, scope = page) => scope.getByText(text).first().waitFor();
const press = (name) => page.getByRole('button', { name }).press('Enter');
const button = (name, scope = page) => scope.getByRole('button', { name, exact: true });
const dialog = (name) => page.getByRole('dialog', { name });
const open = (name) => page.getByRole('link', { name, exact: true }).press('Enter');
const firstColumn = (name) => card(name).locator('table').first().locator('td:first-child').allTextContents();

async function enter(label, text, key = 'Enter') {
  await page.getByLabel(label).fill(text);
  await page.keyboard.press(key);
}

async function send(method, path, body) {
  const response = await fetch(url + path, { method, body, headers: { 'api-key': adminKey, 'content-type': 'application/json' } });
  const text = await response.text();
  equal(response.status, 200, text);
  return text;
}

const result = async (...request) => JSON.parse(await send(...request)).result;

/** Clicks a button of a dialog, and waits until the dialog has closed. */
async function answer(title, name, options) {
  await button(name, dialog(title)).click();
  await dialog(title).waitFor({ state: 'hidden', ...options });
}

async function useKey(key) {
  await press('API key');
  await enter('API key', key);
}

async function request(method, path, body) {
  await page.getByLabel('Method').selectOption(method);
  await page.getByLabel('Path').fill(path);
  if (body) {
    await page.getByLabel('Body as JSON').fill(body);
  }
  await press('Send request');
}

test('asks for an API key', async () => {
  await page.goto(`${url}/dashboard`);
  await see('This node requires an API key');
  await enter('API key', 'wrong');
  await see('The node rejected this key');
});

test('accepts a key and remembers it', async () => {
  await enter('API key', readKey);
  await see('3 of 3');
  await page.reload();
  await see('Healthy', page.getByRole('status'));
});

test('shows free disk and memory', async () => {
  for (const name of ['Free disk', 'Free memory', 'Heap used']) {
    await see(/^[1-9][\d.,]* [MGT]iB/, page.locator('.stats > div', { hasText: `${name} on node 1` }));
  }
  await see('Load the sample');
});

test('explains missing collections', async () => {
  await page.goto(`${url}/dashboard#/collections?name=absent`);
  await see("doesn't exist", page.getByRole('alert'));
  await open('Collections');
  await see('There are no collections yet');
  equal(await button('Load sample data').isDisabled(), true);
  equal(await button('Create collection').isDisabled(), true);
});

test('loads the sample and continues after a failure', async () => {
  await useKey(adminKey);
  await button('Load sample data').click();
  let batches = 0;
  await page.route('**/collections/sample/points', (route) => (++batches === 3 ? route.abort() : route.continue()));
  await button('Load').click();
  await see('Cannot reach the node', dialog('Sample data'));
  await see('1,000 of 20,000 points');
  await screenshot('sample interrupted');
  await page.unrouteAll();
  await answer('Sample data', 'Load', { timeout: 240_000 });
  await see('1–10 of 20,000 points');
  const [king] = (await result('POST', '/collections/sample/points/scroll', '{"filter": {"must": {"key": "text", "match": {"value": "king"}}}}')).points;
  match(await send('POST', '/collections/sample/points/query', `{"query": ${king.id}, "limit": 3, "with_payload": true, "params": {"exact": true}}`), /"queen"/);
});

test('plots the filtered vectors coloured by a field', async () => {
  const circles = card('Plot').locator('circle');
  await press('Plot vectors');
  await see('500 vectors');
  equal(await circles.count(), 500);
  await see(/\d+ to \d+/, card('Plot').locator('.legend'));
  await screenshot('plot of the sample');
  await enter('Filter', "text in ('king', 'duke', 'apple')");
  await see('3 vectors');
  const colours = () => circles.evaluateAll((all) => new Set(all.map((circle) => getComputedStyle(circle).fill)).size);
  equal(await colours(), 2);
  await page.getByLabel('Colour by').selectOption('text');
  equal(await colours(), 3);
  await circles.filter({ hasText: 'apple' }).click();
  match(await dialog(/^Point/).getByLabel('Payload').inputValue(), /apple/);
  await answer(/^Point/, 'Cancel');
});

test('finds similar points beyond the filter', async () => {
  await enter('Filter', "text = 'king'");
  await see('1–1 of 1 point');
  await press('Find similar to');
  await see(/^queen$/, card('Query'));
});

test('projects onto the directions of greatest variance', async () => {
  const results = await page.evaluate(async (samples) => {
    const { project } = await import('/dashboard/projection.js');
    return samples.map(project).map(({ xs, ys, varianceShare }) =>
      [xs, ys, [100 * varianceShare]].map((values) => values.map((value) => Math.round(Math.abs(value))).join()));
  }, [[[9, 3, 4], [9, -3, -4], [11, 0, 0], [7, 0, 0], [9, 0.8, -0.6], [9, -0.8, 0.6]], [[1, 2]], [[1], [3]]]);
  deepEqual(results, [['5,5,0,0,0,0', '0,0,2,2,0,0', '97'], ['0', '0', '100'], ['1,1', '0,0', '100']]);
});

test('asks before it drops a collection', async () => {
  await button('Drop collection sample').click();
  await screenshot('confirmation');
  await page.keyboard.press('Enter');
  await dialog('Drop collection').waitFor({ state: 'hidden' });
  deepEqual(await result('GET', '/collections/sample/exists'), { exists: true });
  await button('Drop collection sample').click();
  await answer('Drop collection', 'Drop');
  await see('There are no collections yet');
});

test('counts no dropped points in the shards', async () => {
  await open('Shards');
  await page.waitForFunction(() => document.querySelector('.map')?.innerText.match(/^0 points/gm)?.length === 3);
  await open('Collections');
});

test('brings back a dropped collection', async () => {
  await see('20,000', card('Dropped collections'));
  await screenshot('dropped collections');
  await button('Undrop sample').click();
  await dialog('Bring back').getByLabel('Name').fill('a & b');
  await answer('Bring back', 'Undrop');
  await see('1–10 of 20,000 points');
  await button('Drop collection a & b').click();
  await answer('Drop collection', 'Drop');
  await see('There are no collections yet');
});

test('creates a collection after showing why the first attempt failed', async () => {
  const form = dialog('New collection');
  await button('Create collection').click();
  await form.getByLabel('Name').fill(NAME);
  await form.getByLabel('Distance').selectOption('Euclid');
  await enter('Dimensions', '9999999');
  await form.getByRole('alert').waitFor();
  await screenshot('new collection');
  await enter('Dimensions', '2');
  await see('euclidean', card('Vectors'));
});

test('creates and drops indexes', async () => {
  const indexes = async () => Object.entries((await result('GET', COLLECTION)).payload_schema)
    .map(([name, index]) => `${name} ${index.data_type}`).sort();
  // The second index takes the first one's row in the table.
  for (const [name, type] of [['year', 'integer'], ['cast[].name', 'keyword']]) {
    await button('Create index').click();
    await dialog('New payload index').getByLabel('Field').fill(name);
    await dialog('New payload index').getByLabel('Type').selectOption(type);
    await answer('New payload index', 'Create');
  }
  await button('Drop index cast[].name').click();
  deepEqual(await indexes(), ['cast[].name keyword', 'year integer']);
  await answer('Drop the index', 'Drop');
  await button('Create index').click();
  await enter('Field', 'year');
  await see('already has an index');
  await answer('New payload index', 'Cancel');
  deepEqual(await indexes(), ['year integer']);
});

test('shows the schema of a new collection', async () => {
  await useKey(readKey);
  await open('Collections');
  await open(NAME);
  await see('euclidean', card('Vectors'));
  await see('year', card('Payload indexes'));
  await see('This collection has no points');
});

test('pages through 64-bit ids', async () => {
  const payload = (n) => JSON.stringify({ title: n === 3 ? MARKUP.repeat(7) : `Film ${n}`, year: 2000 + n });
  const points = Array.from({ length: 12 }, (_, n) => `{"id": ${idOf(n)}, "vector": [${n * n}, 0], "payload": ${payload(n)}}`);
  await send('PUT', `${COLLECTION}/points`, `{"points": [${points}]}`);
  await press('Apply filter');
  await press('Next');
  await see('11–12 of 12 points');
  deepEqual(await firstColumn('Points'), [idOf(10), idOf(11)]);
  await press('Previous');
  await see('1–10 of 12 points');
});

test('filters points and escapes payloads', async () => {
  await enter('Filter', 'year >');
  await see('expected', page.getByRole('alert'));
  await enter('Filter', 'year > 3000');
  await see('No points match');
  await enter('Filter', 'year between 2003 and 2004');
  await see('1–2 of 2 points');
  await page.locator('summary').press('Enter');
  await see(MARKUP.repeat(7), page.locator('details pre'));
  equal(await page.locator('main img, main script').count(), 0);
});

test('keeps the applied filter on request', async () => {
  await page.getByLabel('only among matching points').check();
  await page.getByLabel('Filter').fill('year = 1');
  for (const [list, from, to] of [['Points', 3, 4], ['Query', 4, 3]]) {
    await button(`Find similar to ${idOf(from)}`, card(list)).click();
    await button(`Open point ${idOf(to)}`, card('Query')).waitFor();
    deepEqual(await firstColumn('Query'), [idOf(to)]);
  }
});

test('finds similar points and explains queries', async () => {
  await enter('Filter', '');
  await see('1–10 of 12 points');
  await press(`Find similar to ${idOf(4)}`);
  await see('10 hits');
  deepEqual((await firstColumn('Query')).slice(0, 2), [idOf(3), idOf(5)]);
  await enter('Query as JSON', '{"query": [1]}', 'Control+Enter');
  await see('dimension', page.getByRole('alert'));
  await enter('Query as JSON', '{"query": [0, 0], "limit": 2, "with_payload": true, "params": {"exact": true}}', 'Control+Enter');
  await see('2 hits');
  match(await card('Query').textContent(), /\d ms in the cluster.*exact_scan/);
});

const point = dialog(/^Point/);
const openPoint = (id) => button(`Open point ${id}`, card('Points')).click();

test('disables what the role does not allow', async () => {
  for (const [key, isReadOnly] of [[readKey, true], [writeKey, false]]) {
    await useKey(key);
    await openPoint(idOf(2));
    deepEqual(JSON.parse(await point.getByLabel('Vector').inputValue()), [4, 0]);
    equal(await button('Save').isDisabled(), isReadOnly);
    equal(await button('Delete point').isDisabled(), isReadOnly);
    await answer(/^Point/, 'Cancel');
    for (const name of [`Drop collection ${NAME}`, 'Create index', 'Drop index year']) {
      equal(await button(name).isDisabled(), true, name);
    }
  }
});

test('edits a point without changing its other numbers', async () => {
  await openPoint(idOf(2));
  await point.getByLabel('Payload').fill('{"title": ');
  await button('Save').click();
  await see('not valid JSON', point);
  await point.getByLabel('Payload').fill('{"title": "Edited", "big": 9007199254740993, "float": 1.0}');
  await screenshot('point');
  await answer(/^Point/, 'Save');
  await see('Edited', card('Points'));
  await openPoint(idOf(2));
  await point.getByLabel('Vector').fill('[4, 7]');
  await answer(/^Point/, 'Save');
  const stored = await send('GET', `${COLLECTION}/points/${idOf(2)}`);
  match(stored, /"big":9007199254740993\b/);
  match(stored, /"float":1\.0/);
  const { payload, vector } = JSON.parse(stored).result;
  deepEqual([payload.year, vector], [undefined, [4, 7]]);
});

test('does not overwrite a concurrent change', async () => {
  await openPoint(idOf(2));
  await point.waitFor();
  await send('POST', `${COLLECTION}/points/payload`, `{"points": [${idOf(2)}], "payload": {"title": "Theirs"}}`);
  await button('Save').click();
  await see('has changed since you opened it', point);
  await answer(/^Point/, 'Cancel');
  match(await send('GET', `${COLLECTION}/points/${idOf(2)}`), /Theirs/);
});

test('asks before it deletes a point and leaves an emptied page', async () => {
  await press('Next');
  for (const [n, footer] of [[11, '11–11 of 11 points'], [10, '1–10 of 10 points']]) {
    await openPoint(idOf(n));
    await button('Delete point').click();
    await answer('Delete point', 'Cancel');
    await send('GET', `${COLLECTION}/points/${idOf(n)}`);
    await button('Delete point').click();
    await answer('Delete point', 'Delete');
    await see(footer);
  }
});

test('sends REST requests and asks before writes', async () => {
  await open('REST');
  await request('GET', '//example.com/collections');
  await see('Enter a path on this node');
  await request('GET', '/metrics');
  await see('grape_ready', card('Response'));
  await request('POST', `${COLLECTION}/points/query/../delete`, '{"filter": {}}');
  await answer('/points/delete?', 'Cancel');
  await request('PUT', '/collections/tenants', '{"vectors": {"v": {"size": 1, "distance": "Dot"}}, "sharding_method": "custom"}');
  await answer('Send PUT', 'Send');
  await see('HTTP 403');
  await useKey(adminKey);
  await press('Send request');
  await answer('Send PUT', 'Send');
  await see('HTTP 200');
  await request('POST', `${COLLECTION}/points/scroll`, '{"limit": 1}');
  await see(`"next_page_offset": ${idOf(1)}`, card('Response'));
});

test('downloads and uploads a snapshot', async () => {
  const { name } = await result('POST', `${COLLECTION}/snapshots`);
  await request('GET', `${COLLECTION}/snapshots/${encodeURIComponent(name)}`);
  await see('Download the response');
  const [download] = await Promise.all([page.waitForEvent('download'), open('Download')]);
  await page.getByLabel('Snapshot file').setInputFiles(await download.path());
  await request('POST', '/collections/copy/snapshots/upload');
  await answer('Send POST', 'Send', { timeout: 120_000 });
  deepEqual(await result('POST', '/collections/copy/points/count', '{}'), { count: 10 });
});

test('searches by text and shows the fields of a payload', async () => {
  await send('PUT', '/collections/notes', '{"vectors": {"meaning": {"size": 2, "distance": "Cosine"}}, "sparse_vectors": {"words": {"modifier": "idf"}}}');
  const points = ['a banana and a papaya', 'too cool for school', `A long note. ${'It goes on and on. '.repeat(30)}`].map((text, id) => ({
    id,
    vector: { meaning: { text, model: 'vowels' }, words: { text, model: 'qdrant/bm25' } },
    payload: { text, tags: ['fruit', 'note'], source: { file: 'notes.md', page: id + 1 } },
  }));
  await send('PUT', '/collections/notes/points', JSON.stringify({ points }));
  await open('Collections');
  await open('notes');
  await see('vowels', card('Vectors'));
  await see('1–3 of 3 points');
  deepEqual(await card('Points').locator('dl').first().locator('> *').allTextContents(),
    ['text', 'a banana and a papaya', 'tags', '["fruit", "note"]', 'source.file', 'notes.md', 'source.page', '1']);
  for (const [method, text, hits, best] of [['Meaning: meaning', 'aaa', '3 hits', '0'], ['Keywords: words', 'schools', '1 hit', '1'], ['Hybrid', 'cool', '3 hits', '1']]) {
    await page.getByLabel('Search by', { exact: true }).selectOption(method);
    await enter('Text to search for', text);
    await see(hits, card('Query'));
    equal((await firstColumn('Query'))[0], best, method);
  }
});

test('searches by text within the filters of the page and the editor', async () => {
  await enter('Filter', 'source.page > 1');
  await see('1–2 of 2 points');
  await page.getByLabel('Query as JSON').fill('{"filter": {"must": [{"key": "source.page", "range": {"lt": 3}}]}}');
  await page.getByLabel('Search by', { exact: true }).selectOption('Meaning: meaning');
  await enter('Text to search for', 'aaa');
  await see('1 hit', card('Query'));
  deepEqual(await firstColumn('Query'), ['1']);
  await enter('Filter', '');
  await see('1–3 of 3 points');
  await enter('Text to search for', 'aaa');
  await see('2 hits', card('Query'));
});

test('blames a model that does not answer', async () => {
  await enter('Text to search for', 'hang');
  await see(/Timeout.*vowels/, page.getByRole('alert'));
});

test('offers keyword search once there is a text index', async () => {
  await button('Create index').click();
  await dialog('New payload index').getByLabel('Field').fill('text');
  await dialog('New payload index').getByLabel('Type').selectOption('text');
  await screenshot('new text index');
  await answer('New payload index', 'Create');
  await page.getByLabel('Search by', { exact: true }).selectOption('Keywords in text');
  await enter('Text to search for', 'papaya');
  await see('1 hit', card('Query'));
});

test('follows another client, shows values as they are, and keeps the filter on Back', async () => {
  const long = `${'x'.repeat(318)}👨‍👩‍👧`;
  await send('PUT', '/collections/notes/points', `{"points": [{"id": 9, "vector": {}, "payload": {"a": "b   c", "float": 1.0, "long": "${long}"}}]}`);
  await send('PUT', '/collections/notes/index', '{"field_name": "a", "field_schema": {"type": "text", "scoring": true}}');
  await see('1–4 of 4 points');
  await page.getByLabel('Search by', { exact: true }).selectOption('Keywords in a');
  await button('Drop index a').waitFor();
  deepEqual(await card('Points').locator('dl').last().locator('dd').allInnerTexts(), ['b   c', '1.0', `${'x'.repeat(318)}…`]);
  await enter('Filter', 'float > 0');
  await see('1–1 of 1 point');
  await open('Cluster');
  await page.goBack();
  await see('1–1 of 1 point');
  await openPoint(9);
  await point.getByLabel('Payload').fill('{"b": {"a": "}"}, "a": 1, "\\u0061": 2}');
  await button('Save').click();
  await see('is repeated', point);
  await answer(/^Point/, 'Cancel');
});

test('rounds the ranges of a legend, and tells long values apart', async () => {
  const texts = ['1', '2'].map((end) => `https://example.org/a/long/common/path/${end}`);
  const legends = await page.evaluate(async (samples) => {
    const { colourScale } = await import('/dashboard/colours.js');
    return samples.map((values) => colourScale(values).legend.map(([, label]) => label));
  }, [Array.from({ length: 10 }, (_, n) => n / 7), texts]);
  equal(legends[0][0], '0 to 0.143');
  deepEqual(legends[1].map((label) => label.slice(-3)), ['/1"', '/2"']);
});

test('restores through an alias, and lists the snapshots of a dropped collection', async () => {
  await send('POST', '/collections/aliases', '{"actions": [{"create_alias": {"collection_name": "notes", "alias_name": "current"}}]}');
  const { name } = await result('POST', '/collections/notes/snapshots');
  await page.goto(`${url}/dashboard#/snapshots?name=current`);
  await button(`Restore ${name}`).click();
  await see('Later indexes are removed');
  await button('Restore', dialog('Restore')).click();
  await page.getByRole('progressbar', { name: 'Restore' }).waitFor();
  await screenshot('restore in progress');
  await see('Restored "current"');
  await send('DELETE', '/collections/notes');
  await open('notes (dropped)');
  await button(`Restore ${name}`).waitFor();
  await useKey(writeKey);
  await see(/Forbidden/, page.getByRole('alert'));
  equal(await button('Create snapshot').isDisabled(), true);
  await useKey(adminKey);
});

test('shows the history, and rewinds to before a bar', async () => {
  const path = '/grape/v1/collections/past/history';
  await send('PUT', '/collections/past', '{"vectors": {}}');
  const { from } = await result('GET', path);
  const awaitTimeAfter = async (time) => {
    while ((await result('GET', path)).until <= time) await page.waitForTimeout(100);
  };
  await awaitTimeAfter(from);
  await send('PUT', '/collections/past/points', JSON.stringify({ points: [1, 2, 3].map((id) => ({ id, vector: {} })) }));
  await awaitTimeAfter((await result('GET', path)).until);
  await send('POST', '/collections/past/points/delete', '{"points": [1, 2]}');
  await page.goto(`${url}/dashboard#/collections?name=past`);
  await open('Its history');
  await page.getByRole('button', { name: /0 written, 2 deleted/ }).click();
  await screenshot('history');
  await button('Copy').click();
  await answer('Copy', 'Copy');
  await see('Copied 3 points to "past-before"');
  await button('Preview rewind').click();
  await see('2 points restored, 0 reverted and 0 deleted', dialog('Rewind'));
  await screenshot('rewind');
  await answer('Rewind', 'Rewind');
  await see('To undo this');
  await send('DELETE', '/collections/past-before');
});

test('explains the partial collection of an interrupted restore', async () => {
  await page.route('**/grape/v1/collections', async (route) => {
    const json = await (await route.fetch()).json();
    json.result.push({ ...json.result[0], name: '_restoring-0123456789abcdef' });
    await route.fulfill({ json });
  });
  await open('Collections');
  await see('it was interrupted');
  await screenshot('partial collection');
  await page.unrouteAll({ behavior: 'wait' });
});

test('creates, downloads, restores and deletes snapshots', async () => {
  const count = async (collection) => (await result('POST', `/collections/${encodeURIComponent(collection)}/points/count`, '{}')).count;
  await open('Snapshots');
  await open(NAME);
  await button('Create snapshot').click();
  await answer('New snapshot', 'Create', { timeout: 120_000 });
  const [, name] = (await page.locator('.notice.green').textContent()).match(/^Created (.*)\.$/);
  const [download] = await Promise.all([page.waitForEvent('download'), button(`Download ${name}`).click()]);
  await send('PUT', `${COLLECTION}/points`, '{"points": [{"id": 1, "vector": [1, 1]}]}');
  await button(`Restore ${name}`).click();
  await answer('Restore', 'Restore', { timeout: 120_000 });
  equal(await count(NAME), 10);
  await screenshot('snapshots');
  await button(`Delete ${name}`).click();
  await answer('Delete', 'Delete');
  await button(`Delete ${name}`).waitFor({ state: 'hidden' });

  await page.getByRole('textbox', { name: 'Collection' }).fill('restored');
  await press('Show snapshots');
  await button('Restore from a file', card('Snapshots of restored')).click();
  await dialog('from a file').getByLabel('Snapshot file').setInputFiles(await download.path());
  await answer('from a file', 'Restore', { timeout: 120_000 });
  equal(await count('restored'), 10);
});

test('deletes a point only under its own shard key', async () => {
  for (const key of ['a', 'b']) {
    await send('PUT', '/collections/tenants/shards', `{"shard_key": "${key}"}`);
    await send('PUT', '/collections/tenants/points', `{"shard_key": "${key}", "points": [{"id": 1, "vector": {"v": [1]}}]}`);
  }
  await open('Collections');
  await open('tenants');
  await see('1–2 of 2 points');
  await enter('Shard key', 'b');
  await see('1–1 of 1 point');
  await press('Plot vectors');
  await see('1 vector.');
  await openPoint(1);
  await button('Delete point').click();
  await answer('Delete point', 'Delete');
  await see('No points match');
  deepEqual((await result('POST', '/collections/tenants/points/scroll', '{}')).points.map((kept) => kept.shard_key), ['a']);
});

test('leads a scoped key to its collections and browses in strict mode', async () => {
  await send('PUT', '/collections/strict', JSON.stringify({
    vectors: { size: 1, distance: 'Dot' },
    strict_mode_config: { enabled: true, max_query_limit: 2, max_timeout: 30, search_allow_exact: false, unindexed_filtering_retrieve: false },
  }));
  await send('PUT', '/collections/strict/points', '{"batch": {"ids": [1, 2, 3, 4], "vectors": [[1], [2], [3], [4]]}}');
  await open('Cluster');
  await see('Last backup');
  await useKey(process.env.GRAPE_SCOPED_KEY);
  await open('strict');
  await see('1–2 of 4 points');
  await see('max_query_limit', card('Strict mode'));
  await press('Find similar to 1');
  await see('2 hits');
  await press('Plot vectors');
  await see('2 vectors');
  await screenshot('strict mode');
  await useKey(adminKey);
});

test('fits a narrow window', async () => {
  await useKey(readKey);
  await open('Collections');
  await open(NAME);
  await press('Plot vectors');
  await see('10 vectors');
  await page.setViewportSize({ width: 360, height: 700 });
  const overflow = () => page.evaluate(() => document.documentElement.scrollWidth - innerWidth);
  equal(await overflow(), 0);
  await screenshot('narrow collection');
  for (const [link, text] of [['Snapshots', 'Create snapshot'], ['REST', 'Send request'], ['Shards', 'Group 1'], ['Cluster', '3 of 3']]) {
    await open(link);
    await see(text);
    equal(await overflow(), 0, link);
  }
});

test('charts throughput and latency', async () => {
  await page.setViewportSize(WIDE);
  const value = (label) => page.locator('.u-series', { hasText: label }).locator('.u-value');
  const load = setInterval(() => send('POST', `${COLLECTION}/points/query`, '{"query": [0, 0]}'), 200);
  await Promise.all([see(/[1-9]/, value('Reads')), see(/[1-9]/, value('Median'))]).finally(() => clearInterval(load));
});

test('derives rates and percentiles from the histogram', async () => {
  const scrape = (...counts) => ['0.001', '0.003', '+Inf']
    .map((le, i) => `grape_request_seconds_bucket{kind="search",outcome="ok",le="${le}"} ${counts[i]}`).join('\n');
  const results = await page.evaluate(async (scrapes) => {
    const { between, parseTotals } = await import('/dashboard/metrics.js');
    const [first, second] = scrapes.map(parseTotals);
    return [between(first, second, 2), between(second, first, 2)];
  }, [scrape(50, 50, 50), scrape(60, 140, 150)]);
  deepEqual(results, [{ reads: 50, writes: 0, errors: 0, p50: 2, p99: 3 }, {}]);
});

test('maps shards and previews a rebalance', async () => {
  await open('Shards');
  await see('requires a key with the admin role');
  await useKey(adminKey);
  await see('Group 1');
  equal(await page.locator('.map .cell').count(), 1024);
  await page.getByLabel('Shard map').press('ArrowRight');
  await see(/Shard \d+ · Group 1/);
  await press('Preview rebalance');
  await see('The plan is recomputed');
});

test('runs a rebalance', async () => {
  await press('Start rebalance');
  await see('Finished');
  await see(/([1-9]\d*) of \1 moves? done/);
});

test('reports a failed node', async () => {
  await open('Cluster');
  await see('3 of 3');
  process.kill(pids[2], 'SIGKILL');
  await see('Degraded', page.getByRole('status'));
  await see(/node 3 at .* is unreachable/, page.getByLabel('Health reasons'));
});

test('reports the loss of quorum', async () => {
  await page.emulateMedia({ colorScheme: 'dark' });
  process.kill(pids[1], 'SIGKILL');
  await see('Unavailable', page.getByRole('status'));
  await see('group 0 has no quorum');
});

test('reports the loss of its own node', async () => {
  process.kill(pids[0], 'SIGKILL');
  await see('Cannot reach the node', page.getByRole('alert'));
});
