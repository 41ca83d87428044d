// Shows a payload as a list of fields, with the complete JSON on request if anything is left out.
import { abbreviate } from './format.js';
import { fill, h, muted } from './ui.js';

const MAX_FIELDS = 8;
const MAX_TEXT_CHARS = 320;
const MAX_JSON_CHARS = 120;

const isObject = (value) => value !== null && typeof value === 'object' && !Array.isArray(value) && !JSON.isRawJSON?.(value);

/** Returns [path, value] for each field. Nested fields have the dotted paths that filters use. */
const flatten = (object, prefix = '') => Object.entries(object).flatMap(([name, value]) =>
  (isObject(value) && Object.keys(value).length > 0 ? flatten(value, `${prefix}${name}.`) : [[prefix + name, value]]));

/** A string appears as text, and any other value as code. */
function preview([path, value]) {
  const isText = typeof value === 'string' && value.trim() !== '';
  const full = isText ? value : JSON.stringify(value, null, 1).replace(/,\n\s*/g, ', ').replace(/\n\s*/g, '');
  const shown = abbreviate(full, isText ? MAX_TEXT_CHARS : MAX_JSON_CHARS);
  return { isCut: shown !== full, elements: [h('dt', {}, path), h('dd', {}, isText ? shown : h('code', {}, shown))] };
}

export function payloadView(payload) {
  const fields = flatten(payload ?? {});
  if (fields.length === 0) {
    return muted('–');
  }
  const previews = fields.slice(0, MAX_FIELDS).map(preview);
  const full = h('pre');
  return [
    h('dl.payload', {}, previews.map(({ elements }) => elements)),
    (fields.length > MAX_FIELDS || previews.some(({ isCut }) => isCut))
      && h('details', { ontoggle: () => fill(full, JSON.stringify(payload, null, 2)) },
        h('summary.muted', {}, fields.length > MAX_FIELDS ? `Show all ${fields.length} fields` : 'Show in full'), full),
  ];
}
