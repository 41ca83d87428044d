// The buttons that create and drop collections and payload indexes.
import { collectionPath, send } from './api.js';
import { askFirst, openDialog } from './dialogs.js';
import { requires } from './roles.js';
import { field, h, select } from './ui.js';

const DISTANCES = ['Cosine', 'Dot', 'Euclid', 'Manhattan'];
const INDEX_TYPES = ['keyword', 'integer', 'float', 'bool', 'datetime', 'uuid', 'geo', 'text'];

export function createCollectionButton(onCreated) {
  function onclick() {
    const name = h('input', { required: true, spellcheck: false });
    const size = h('input', { required: true, type: 'number', min: 1 });
    const distance = select(DISTANCES);
    const content = [
      field('Name', name), field('Dimensions', size), field('Distance', distance),
      h('p.muted', {}, 'Use the dimensions and distance of your embedding model. For other options, use the REST page.'),
    ];
    openDialog('New collection', content, h('button.primary', {}, 'Create'), async () => {
      await send('PUT', collectionPath(name.value), { vectors: { size: size.valueAsNumber, distance: distance.value } });
      onCreated(name.value);
    });
  }
  return requires('admin', h('button', { onclick }, 'Create collection'));
}

export function dropCollectionButton(name, onDropped) {
  const consequence = 'If it has points and the nodes have space, it can be brought back for a time: 24 hours by default.';
  const onclick = () => askFirst(`Drop collection "${name}"?`, consequence, 'Drop', async () => {
    await send('DELETE', collectionPath(name));
    onDropped();
  });
  return requires('admin', h('button.red', { ariaLabel: `Drop collection ${name}`, onclick }, 'Drop collection'));
}

export function undropButton(name, onRestored) {
  function onclick() {
    const newName = h('input', { required: true, spellcheck: false, value: name });
    openDialog(`Bring back "${name}"`, field('Name', newName), h('button.primary', {}, 'Undrop'), async () => {
      await send('POST', `/grape/v1${collectionPath(name)}/undrop?as=${encodeURIComponent(newName.value)}`);
      onRestored(newName.value);
    });
  }
  return requires('admin', h('button.small', { ariaLabel: `Undrop ${name}`, onclick }, 'Undrop'));
}

export function createIndexButton(path, currentIndexes, onCreated) {
  function onclick() {
    const name = h('input', { required: true, spellcheck: false, placeholder: 'author.name' });
    const ranks = h('input', { type: 'checkbox', checked: true });
    const textOptions = h('p', { hidden: true }, h('label.inline', {}, ranks, 'Also rank by keywords (BM25), for Search by text'));
    const type = select(INDEX_TYPES, { onchange: () => textOptions.toggleAttribute('hidden', type.value !== 'text') });
    openDialog('New payload index', [field('Field', name), field('Type', type), textOptions], h('button.primary', {}, 'Create'), async () => {
      // The request would replace the index without asking.
      if (currentIndexes().some((index) => index.path === name.value)) {
        throw new Error(`"${name.value}" already has an index. Drop it first.`);
      }
      const schema = type.value === 'text' && ranks.checked ? { type: 'text', scoring: true } : type.value;
      await send('PUT', `${path}/index`, { field_name: name.value, field_schema: schema });
      await onCreated();
    });
  }
  return requires('admin', h('button.small', { onclick }, 'Create index'));
}

export function dropIndexButton(path, name, onDropped) {
  const consequence = 'The payloads remain. Filters on this field may be slower, and text and UUID conditions may match other points.';
  const onclick = () => askFirst(`Drop the index on "${name}"?`, consequence, 'Drop', async () => {
    await send('DELETE', `${path}/index/${encodeURIComponent(name)}`);
    await onDropped();
  });
  return requires('admin', h('button.small.red', { ariaLabel: `Drop index ${name}`, onclick }, 'Drop'));
}
