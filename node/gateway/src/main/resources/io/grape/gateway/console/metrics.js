// Reads the node's Prometheus metrics: gauges, and rates and percentiles from the histogram of request latency.

const READ_KINDS = new Set(['search', 'get']);
const WRITE_KINDS = new Set(['upsert', 'update', 'delete']);

/** Returns the value of a series, given as its name and labels, or NaN if it is absent. */
export const gauge = (text, series) => Number(text.split('\n').find((line) => line.startsWith(`${series} `))?.slice(series.length));

/** Returns the request totals, and for each bucket bound in seconds the successful reads and writes within it. */
export function parseTotals(text) {
  const totals = { reads: 0, writes: 0, errors: 0, buckets: new Map() };
  for (const [, labels, value] of text.matchAll(/^grape_request_seconds_bucket\{(.*)\} (\S+)/gm)) {
    const { kind, outcome, le } = Object.fromEntries([...labels.matchAll(/(\w+)="(.*?)"/g)].map((pair) => pair.slice(1)));
    if (!READ_KINDS.has(kind) && !WRITE_KINDS.has(kind)) {
      continue;
    }
    const bound = le === '+Inf' ? Infinity : Number(le);
    if (outcome === 'ok') {
      totals.buckets.set(bound, (totals.buckets.get(bound) ?? 0) + Number(value));
    }
    if (bound === Infinity) {
      const success = READ_KINDS.has(kind) ? 'reads' : 'writes';
      totals[outcome === 'ok' ? success : 'errors'] += Number(value);
    }
  }
  return totals;
}

/** Interpolates within a bucket, like Prometheus's histogram_quantile. Returns null if there were no requests. */
function quantileMs(buckets, quantile) {
  const rank = quantile * (buckets.at(-1)?.count ?? 0);
  if (rank <= 0) {
    return null;
  }
  const index = buckets.findIndex((bucket) => bucket.count >= rank);
  const [lower, upper] = [buckets[index - 1] ?? { bound: 0, count: 0 }, buckets[index]];
  const width = upper.bound === Infinity ? 0 : upper.bound - lower.bound;
  return 1000 * (lower.bound + (width * (rank - lower.count)) / (upper.count - lower.count));
}

/** Returns the rates and percentiles between two totals, or no values if the node restarted between them. */
export function between(before, after, seconds) {
  const [reads, writes, errors] = ['reads', 'writes', 'errors'].map((name) => (after[name] - before[name]) / seconds);
  if (Math.min(reads, writes, errors) < 0) {
    return {};
  }
  const buckets = [...after.buckets].map(([bound, count]) => ({ bound, count: count - (before.buckets.get(bound) ?? 0) }));
  return { reads, writes, errors, p50: quantileMs(buckets, 0.5), p99: quantileMs(buckets, 0.99) };
}
