// One session in the web console. ConsoleTest provides three empty nodes with API keys and unbalanced shards.
// The steps depend on each other, and the last ones kill the nodes. Screenshots go to target/screenshots.
import { deepEqual, equal, match } from 'node:assert/strict';
import { after, afterEach, test } from 'node:test';
import { chromium } from 'playwright-core';

const { GRAPE_URL: url, GRAPE_ADMIN_KEY: adminKey, GRAPE_READ_KEY: readKey } = process.env;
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
page.on('request', (request) => request.url().startsWith(url) || problems.push(request.url()));
page.on('console', (message) => /Content.Security.Policy/.test(message.text()) && problems.push(message.text()));
afterEach(async ({ name }) => {
  await page.screenshot({ path: `target/screenshots/${name.replace(/\W+/g, '-')}.png`, fullPage: true });
  deepEqual(problems.splice(0), []);
});

const card = (name) => page.getByRole('region', { name, exact: true });
const see = (text, scope = page) => scope.getByText(text).first().waitFor();
const press = (name) => page.getByRole('button', { name }).press('Enter');
const open = (name) => page.getByRole('link', { name, exact: true }).press('Enter');
const firstColumn = (name) => card(name).locator('table').first().locator('td:first-child').allTextContents();

async function enter(label, text, key = 'Enter') {
  await page.getByLabel(label).fill(text);
  await page.keyboard.press(key);
}

async function send(method, path, body) {
  const response = await fetch(url + path, { method, body, headers: { 'api-key': adminKey, 'content-type': 'application/json' } });
  equal(response.status, 200, await response.text());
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

test('explains missing collections', async () => {
  await page.goto(`${url}/dashboard#/collections?name=absent`);
  await see("doesn't exist", page.getByRole('alert'));
  await open('Collections');
  await see('There are no collections yet');
});

test('shows the schema of a new collection', async () => {
  await send('PUT', COLLECTION, '{"vectors": {"size": 2, "distance": "Euclid"}, "payload_schema": {"year": "integer"}}');
  await open(NAME);
  await see('euclidean', card('Vectors'));
  await see('year', card('Payload indexes'));
  await see('This collection has no points');
});

test('pages through 64-bit ids', async () => {
  const payload = (n) => JSON.stringify({ title: n === 3 ? MARKUP.repeat(3) : `Film ${n}`, year: 2000 + n });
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
  await see(MARKUP.repeat(3), page.locator('details pre'));
  equal(await page.locator('main img, main script').count(), 0);
});

test('finds similar points and explains queries', async () => {
  await press(`Find similar to ${idOf(4)}`);
  await see('10 hits');
  deepEqual((await firstColumn('Query')).slice(0, 2), [idOf(3), idOf(5)]);
  await enter('Query as JSON', '{"query": [1]}', 'Control+Enter');
  await see('dimension', page.getByRole('alert'));
  await enter('Query as JSON', '{"query": [0, 0], "limit": 2, "with_payload": true, "params": {"exact": true}}', 'Control+Enter');
  await see('2 hits');
  match(await card('Query').textContent(), /\d ms in the cluster.*exact_scan/);
});

test('fits a narrow window', async () => {
  await page.setViewportSize({ width: 360, height: 700 });
  const overflow = () => page.evaluate(() => document.documentElement.scrollWidth - innerWidth);
  equal(await overflow(), 0);
  for (const [link, text] of [['Shards', 'Group 1'], ['Cluster', '3 of 3']]) {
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
  await press('API key');
  await enter('API key', adminKey);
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
