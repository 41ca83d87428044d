// The box that searches a collection by text: by meaning, by keywords, or by both.
import { vectorName } from './format.js';
import { form, h, patch } from './ui.js';

const BM25 = 'qdrant/bm25';
const CANDIDATES = 50;

/** Returns the ways in which a collection can rank a text, the most promising first. */
function methods({ vectors, indexes }) {
  const document = (using, model) => (text, typedModel) => ({ using, query: { text, model: model || typedModel } });
  const dense = (hasModel) => vectors.filter(({ kind, model }) => kind !== 'sparse' && Boolean(model) === hasModel)
    .map(({ name, model }) => ({ label: `Meaning: ${vectorName(name)}`, needsModel: !model, stage: document(name, model.split(' ')[0]) }));
  const keywords = [
    ...vectors.filter(({ kind }) => kind === 'sparse').map(({ name }) => ({ label: `Keywords: ${name}`, stage: document(name, BM25) })),
    ...indexes.filter(({ scoring }) => scoring)
      .map(({ path }) => ({ label: `Keywords in ${path}`, stage: (text) => ({ using: path, query: { text } }) })),
  ];
  const meanings = dense(true);
  const hybrid = { label: 'Hybrid', parts: [meanings[0], keywords[0]] };
  return [...(hybrid.parts.every(Boolean) ? [hybrid] : []), ...meanings, ...keywords, ...dense(false)];
}

/** Returns a form that passes a query request to `search`, and a function that offers what a collection can rank. */
export function textSearch(allowed, search) {
  let choices = [];
  const text = h('input', { type: 'search', required: true, ariaLabel: 'Text to search for', placeholder: 'Search by text' });
  const model = h('input.short', { ariaLabel: 'Embedding model', placeholder: 'Embedding model', spellcheck: false });
  const method = h('select', { ariaLabel: 'Search by', onchange: showModel });

  function showModel() {
    model.required = Boolean(choices[method.selectedIndex]?.needsModel);
    model.hidden = !model.required;
  }

  function submit() {
    const { stage, parts } = choices[method.selectedIndex];
    search(parts
      ? { prefetch: parts.map((part) => ({ ...part.stage(text.value), limit: allowed(CANDIDATES) })), query: { fusion: 'rrf' } }
      : stage(text.value, model.value.trim()));
  }

  function update(collection) {
    const chosen = method.value;
    choices = methods(collection);
    patch(method, choices.map(({ label }) => h('option', {}, label)));
    method.selectedIndex = Math.max(0, choices.findIndex(({ label }) => label === chosen));
    element.hidden = choices.length === 0;
    showModel();
  }

  const element = h('div', {}, form('form.toolbar.search', submit, text, method, model, h('button.primary', {}, 'Search')));
  return { element, update };
}
