// Assigns colours to the values of a payload field.
import { abbreviate, cutBefore, toNumber } from './format.js';

// Okabe and Ito's palette and steps of viridis, which remain distinct with colour blindness.
const CATEGORIES = ['#0072b2', '#e69f00', '#009e73', '#cc79a7', '#56b4e9', '#d55e00', '#f0e442'];
const RAMP = ['#46327e', '#365c8d', '#21918c', '#5ec962', '#fde725'];
const OTHER = '#8b8898';
const MISSING = 'transparent';
const MAX_LABEL_CHARS = 30;
const MIN_DIGITS = 3;

/** Returns [dotted path, value] for each value in a payload, except nulls. An array counts as one value. */
export function leaves(object, prefix = '') {
  return Object.entries(object).filter(([, value]) => value !== null).flatMap(([name, value]) => {
    const isObject = typeof value === 'object' && !Array.isArray(value) && !JSON.isRawJSON?.(value);
    return isObject ? leaves(value, `${prefix}${name}.`) : [[prefix + name, value]];
  });
}

/** Returns the distinct values as JSON, most frequent first. */
export function distinct(values) {
  const counts = new Map();
  for (const text of values.filter((value) => value !== undefined).map((value) => JSON.stringify(value))) {
    counts.set(text, (counts.get(text) ?? 0) + 1);
  }
  return [...counts.keys()].sort((a, b) => counts.get(b) - counts.get(a) || a.localeCompare(b));
}

/** Divides numbers into quantiles, so that an outlier does not give all the others one colour. */
function ranges(values) {
  const sorted = values.toSorted((a, b) => toNumber(a) - toNumber(b));
  const numbers = sorted.map(toNumber);
  const colourOf = (value) => RAMP[Math.floor((RAMP.length * numbers.indexOf(toNumber(value))) / numbers.length)];
  const groups = RAMP.map((colour) => [colour, sorted.filter((value) => colourOf(value) === colour)]).filter(([, members]) => members.length > 0);
  const bounds = groups.map(([, members]) => [members[0], members.at(-1)]);
  const text = rounding(bounds.flat());
  return { colourOf, legend: groups.map(([colour], i) => [colour, [...new Set(bounds[i].map(text))].join(' to ')]) };
}

/** Returns a function that gives a fraction the fewest digits that tell the numbers apart. */
function rounding(numbers) {
  const text = (digits) => (value) => JSON.stringify(Number.isInteger(toNumber(value)) ? value : Number(toNumber(value).toPrecision(digits)));
  const variety = (digits) => new Set(numbers.map(text(digits))).size;
  let digits = MIN_DIGITS;
  while (variety(digits) < variety(17)) {
    digits++;
  }
  return text(digits);
}

/** Shortens long texts. Those that would then be equal continue where they differ. */
function labels(texts) {
  const short = texts.map((text) => abbreviate(text, MAX_LABEL_CHARS));
  return texts.map((text, i) => {
    const alike = texts.filter((other, j) => short[j] === short[i] && j !== i);
    const differences = [...new Set(alike.map((other) => text.split('').findIndex((char, at) => char !== other[at])))].sort((a, b) => a - b);
    return short[i] + differences.map((at) => abbreviate(text.slice(cutBefore(text, Math.max(0, at - 4))), MAX_LABEL_CHARS / 2)).join('');
  });
}

function categories(texts) {
  const named = texts.slice(0, CATEGORIES.length);
  const legend = labels(named).map((label, i) => [CATEGORIES[i], label]);
  return {
    colourOf: (value) => CATEGORIES[named.indexOf(JSON.stringify(value))] ?? OTHER,
    legend: texts.length > named.length ? [...legend, [OTHER, 'Other']] : legend,
  };
}

/** Returns a colour for each value, which is undefined where a point lacks the field, and a legend of [colour, label]. */
export function colourScale(values) {
  const present = values.filter((value) => value !== undefined);
  const texts = distinct(present);
  const isContinuous = texts.length > CATEGORIES.length && present.every((value) => typeof toNumber(value) === 'number');
  const { colourOf, legend } = isContinuous ? ranges(present) : categories(texts);
  return {
    colours: values.map((value) => (value === undefined ? MISSING : colourOf(value))),
    legend: present.length < values.length ? [...legend, [MISSING, 'No value']] : legend,
  };
}
