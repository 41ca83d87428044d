// Formats values for display.

const whole = new Intl.NumberFormat('en', { maximumFractionDigits: 0 });
const significant = new Intl.NumberFormat('en', { maximumSignificantDigits: 3 });

export const count = (value) => whole.format(value);
export const decimal = (value) => significant.format(Math.abs(value) < 0.001 ? 0 : value);
export const time = (text) => new Date(text).toLocaleString('en', { dateStyle: 'medium', timeStyle: 'short', hourCycle: 'h23' });
export const plural = (value, noun) => `${count(value)} ${noun}${value === 1 ? '' : 's'}`;
export const pointId = (id) => (typeof id === 'string' ? id : JSON.stringify(id));
export const vectorName = (name) => name || '(default)';
export const nodeName = (id) => (id < 0 ? 'None' : `Node ${id}`);
export const groupName = (id) => (id === 0 ? 'Metadata' : `Group ${id}`);
export const sum = (items, valueOf) => items.reduce((total, item) => total + valueOf(item), 0);

/** Cuts between the characters that a reader sees, so that an emoji stays whole. */
export const cutBefore = (text, index) => new Intl.Segmenter().segment(text).containing(index)?.index ?? text.length;
export const abbreviate = (text, maxChars) => (text.length > maxChars ? `${text.slice(0, cutBefore(text, maxChars))}…` : text);

/** Rounds a large number whose digits the parser kept, and returns any other value unchanged. */
export const toNumber = (value) => (JSON.isRawJSON?.(value) ? Number(value.rawJSON) : value);

export function bytes(value) {
  const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];
  const power = Math.min(units.length - 1, Math.floor(Math.log2(Math.max(1, value)) / 10));
  return `${decimal(value / 1024 ** power)} ${units[power]}`;
}
