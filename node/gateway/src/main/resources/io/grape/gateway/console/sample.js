// Loads the bundled word vectors into a new collection.
import { collectionPath, exchange, send, successful } from './api.js';
import { openDialog } from './dialogs.js';
import { count, plural } from './format.js';
import { requires } from './roles.js';
import { fill, h, progress } from './ui.js';

const NAME = 'sample';
const BATCH_POINTS = 500;
const HEADER_BYTES = 64;
const INT16_SCALED = 1;

/** Returns the points of the bundled file, with the payloads of `grape demo`. VectorFile.java specifies the layout. */
export function decodeSample(buffer) {
  const view = new DataView(buffer);
  const int = (offset) => view.getInt32(offset, true);
  const [version, encoding, rows, dimension, labelsOffset, fileBytes] =
    buffer.byteLength < HEADER_BYTES ? [] : [8, 12, 16, 20, 24, 32].map(int);
  if (version !== 1 || encoding !== INT16_SCALED || fileBytes !== buffer.byteLength) {
    throw new Error('The sample file is damaged. Restore data/glove-20k.gvec in the installation.');
  }
  const decoder = new TextDecoder();
  let label = labelsOffset;
  return Array.from({ length: rows }, (_, id) => {
    const row = HEADER_BYTES + id * (4 + 2 * dimension);
    const scale = view.getFloat32(row, true);
    const vector = Array.from({ length: dimension }, (_, i) => scale * view.getInt16(row + 4 + 2 * i, true));
    const text = decoder.decode(new Uint8Array(buffer, label + 1, view.getUint8(label)));
    label += 1 + view.getUint8(label);
    return { id, vector, payload: { text, length: text.length } };
  });
}

function openLoader(onLoaded) {
  const path = collectionPath(NAME);
  const status = h('p.inline');
  const description = h('p', {}, `Creates the collection "${NAME}" with the GloVe vectors of 20,000 English words. `
    + 'Keep this tab open until it has finished.');
  // After a failure, the next attempt continues where this one stopped.
  let isCreated = false;
  let loaded = 0;
  openDialog('Sample data', [description, status], h('button.primary', { autofocus: true }, 'Load'), async () => {
    fill(status, progress('Points loaded', 0, 0));
    const response = await exchange('GET', '/grape/v1/sample').then(successful);
    const points = decodeSample(await response.arrayBuffer());
    if (!isCreated) {
      const vectors = { size: points[0].vector.length, distance: 'Cosine' };
      await send('PUT', path, { vectors, payload_schema: { text: 'keyword' } });
      isCreated = true;
    }
    for (; loaded < points.length; loaded += BATCH_POINTS) {
      fill(status, progress('Points loaded', loaded, points.length), `${count(loaded)} of ${plural(points.length, 'point')}`);
      await send('PUT', `${path}/points`, { points: points.slice(loaded, loaded + BATCH_POINTS) });
    }
    onLoaded(NAME);
  });
}

export const sampleButton = (onLoaded) =>
  requires('admin', h('button.primary', { onclick: () => openLoader(onLoaded) }, 'Load sample data'));
