// A scatter plot of a random sample of the vectors.
import { post } from './api.js';
import { colourScale, distinct, leaves } from './colours.js';
import { abbreviate, count, plural, pointId, toNumber, vectorName } from './format.js';
import { project, unit } from './projection.js';
import { card, empty, fill, form, h, muted, presenter, select } from './ui.js';

const [WIDTH, HEIGHT, MARGIN] = [800, 480, 12];
const MAX_FIELDS = 200;
const MAX_TOOLTIP_CHARS = 200;

function svg(tag, attributes, ...children) {
  const element = document.createElementNS('http://www.w3.org/2000/svg', tag);
  Object.entries(attributes).forEach(([name, value]) => element.setAttribute(name, value));
  element.append(...children);
  return element;
}

/** Both axes have the same scale, so that distances are comparable. */
function circles(points, { xs, ys }, open) {
  const span = (values) => Math.max(...values) - Math.min(...values);
  const [middleX, middleY] = [xs, ys].map((values) => Math.min(...values) + span(values) / 2);
  const unitsPerPixel = Math.max(span(xs) / (WIDTH - 2 * MARGIN), span(ys) / (HEIGHT - 2 * MARGIN)) || 1;
  return points.map((point, i) => {
    const position = { cx: WIDTH / 2 + (xs[i] - middleX) / unitsPerPixel, cy: HEIGHT / 2 - (ys[i] - middleY) / unitsPerPixel };
    const tooltip = svg('title', {}, `${pointId(point.id)} ${abbreviate(JSON.stringify(point.payload), MAX_TOOLTIP_CHARS)}`);
    return Object.assign(svg('circle', { ...position, r: 4.5 }, tooltip), { onclick: () => open(point) });
  });
}

/** Maps each payload field to its value in every point. Fields with few values come first, and constant ones last. */
function fieldValues(points) {
  const payloads = points.map((point) => new Map(leaves(point.payload)));
  const names = [...new Set(payloads.flatMap((payload) => [...payload.keys()]))].slice(0, MAX_FIELDS);
  const fields = names.map((name) => {
    const values = payloads.map((payload) => payload.get(name));
    const variety = distinct(values).length;
    return { name, values, rank: variety > 1 ? variety : points.length + 1 };
  });
  return new Map(fields.sort((a, b) => a.rank - b.rank).map(({ name, values }) => [name, values]));
}

function legendEntry([colour, label]) {
  const swatch = h('i.swatch');
  swatch.style.background = colour;
  return h('span', {}, swatch, label);
}

/** Returns the card, if there are dense vectors, and a function that draws an existing plot again. */
export function vectorPlot(path, vectors, { selection, open, allowed }, pageSignal) {
  const dense = vectors.filter((vector) => vector.kind === 'dense');
  const output = h('div');
  const present = presenter(output, pageSignal);
  const using = select(dense.map(({ name }) => vectorName(name)));
  const size = h('input', { type: 'number', required: true, min: 1, max: 1000, value: 500 });
  let chosenField;

  function colourControls(points, marks) {
    const fields = fieldValues(points);
    if (fields.size === 0) {
      return null;
    }
    const legend = h('div.legend');
    const choice = select([...fields.keys()], { onchange: paint });
    function paint() {
      chosenField = choice.value;
      const scale = colourScale(fields.get(chosenField));
      marks.forEach((mark, i) => mark.setAttribute('fill', scale.colours[i]));
      fill(legend, scale.legend.map(legendEntry));
    }
    choice.value = fields.has(chosenField) ? chosenField : choice.value;
    paint();
    return h('div.toolbar', {}, h('label.inline', {}, 'Colour by', choice), legend);
  }

  async function draw(signal) {
    const { name, metric } = dense[using.selectedIndex];
    const query = { ...selection(), query: { sample: 'random' }, limit: allowed(size.valueAsNumber), with_payload: true, with_vector: name ? [name] : true };
    const vectorOf = ({ vector }) => (Array.isArray(vector) ? vector : vector[name]);
    const points = (await post(`${path}/points/query`, query, signal)).points.filter((point) => Array.isArray(vectorOf(point)));
    if (points.length === 0) {
      return empty('The sample has no vectors to plot.');
    }
    const rows = points.map((point) => vectorOf(point).map(toNumber));
    const projection = project(metric === 'cosine' ? rows.map(unit) : rows);
    const marks = circles(points, projection, open);
    return [
      colourControls(points, marks),
      svg('svg', { class: 'scatter', viewBox: `0 0 ${WIDTH} ${HEIGHT}`, role: 'img', 'aria-label': 'Scatter plot' }, ...marks),
      h('footer', {}, `${plural(points.length, 'vector')}. The first two principal components show `
        + `${count(100 * projection.varianceShare)}% of their variance. Click a point to open it.`),
    ];
  }

  const controls = form('form.toolbar', () => present(draw),
    dense.length > 1 && h('label.inline', {}, 'Vector', using),
    h('label.inline', {}, 'Sample size', size),
    h('button', {}, 'Plot vectors'));
  return {
    element: dense.length > 0 && card('Plot', [controls, output], muted('a random sample of the points that match the filter')),
    reload: () => (output.hasChildNodes() || output.ariaBusy) && present(draw),
  };
}
