// Throughput and latency charts.
import { decimal } from './format.js';
import { between, parseTotals } from './metrics.js';
import { card, h, muted } from './ui.js';
import uPlot from './uplot.js';

const MAX_SAMPLES = 150;
const MIN_SPAN_S = 30;
const HEIGHT = 160;
const COLORS = ['#7c5ce0', '#16a394', '#e5484d'];
const AXIS = { stroke: '#7d7a8c', font: '11px sans-serif', ticks: { show: false }, grid: { stroke: '#8882', width: 1 } };

// Kept across page changes, so that the charts do not start empty on every visit.
let samples = [];
let previous;

const clock = (seconds) => new Date(seconds * 1000).toLocaleTimeString('en-GB');

/** Creates a chart of the sample properties that `labels` names. */
function chart(labels, signal) {
  const element = h('div.chart');
  // Without a cursor, the legend shows the latest sample.
  const legend = (format) => (plot, value, series, index) => {
    const shown = index == null ? plot.data?.[series].at(-1) : value;
    return shown == null ? '–' : format(shown);
  };
  const data = () => ['time', ...Object.keys(labels)].map((name) => samples.map((sample) => sample[name] ?? null));
  const timeRange = () => {
    const end = samples.at(-1)?.time ?? Date.now() / 1000;
    return [Math.min(samples[0]?.time ?? end, end - MIN_SPAN_S), end];
  };
  const plot = new uPlot({
    width: 300,
    height: HEIGHT,
    cursor: { y: false, drag: { x: false } },
    scales: { x: { range: timeRange }, y: { range: (_, min, max) => [0, (max || 1) * 1.15] } },
    axes: [{ ...AXIS, size: 26, space: 80, values: (_, times) => times.map(clock) }, AXIS],
    series: [
      { label: 'Time', value: legend(clock) },
      ...Object.values(labels).map((label, i) =>
        ({ label, value: legend(decimal), stroke: COLORS[i], fill: `${COLORS[i]}14`, width: 2, points: { size: 3 } })),
    ],
  }, data(), element);
  const observer = new ResizeObserver(([{ contentRect }]) =>
    contentRect.width > 0 && plot.setSize({ width: contentRect.width, height: HEIGHT }));
  observer.observe(element);
  signal.addEventListener('abort', () => {
    observer.disconnect();
    plot.destroy();
  });
  return { element, draw: () => plot.setData(data()) };
}

export function trafficCharts(signal) {
  const throughput = chart({ reads: 'Reads', writes: 'Writes', errors: 'Errors' }, signal);
  const latency = chart({ p50: 'Median', p99: '99th percentile' }, signal);
  return {
    element: h('div.columns', {},
      card('Throughput', throughput.element, muted('requests per second on this node')),
      card('Latency', latency.element, muted('milliseconds on this node'))),
    update(metrics) {
      const totals = parseTotals(metrics);
      const time = Date.now() / 1000;
      if (previous) {
        samples = [...samples, { time, ...between(previous.totals, totals, time - previous.time) }].slice(-MAX_SAMPLES);
      }
      previous = { time, totals };
      throughput.draw();
      latency.draw();
    },
  };
}
