// Shared components. Strings always become text nodes, so data is never interpreted as markup.

const REFRESH_MS = 2000;

const present = (children) => children.flat(Infinity).filter((child) => child != null && child !== false);

/** Creates an element from 'tag.class.class', DOM properties and children. Null and false children are skipped. */
export function h(selector, properties, ...children) {
  const [tag, ...classes] = selector.split('.');
  const element = Object.assign(document.createElement(tag), properties);
  element.classList.add(...classes);
  element.append(...present(children));
  return element;
}

/** Replaces an element's children. */
export function fill(element, ...children) {
  element.replaceChildren(...present(children));
}

/** Like fill, but changes only what differs, to preserve focus, selection and scrolling. Ignores event handlers. */
export function patch(element, ...children) {
  const wanted = [...h('div', {}, children).childNodes];
  [...element.childNodes].slice(wanted.length).forEach((surplus) => surplus.remove());
  wanted.forEach((next, index) => {
    const current = element.childNodes[index];
    if (!current) {
      element.append(next);
    } else if (!current.cloneNode().isEqualNode(next.cloneNode())) {
      current.replaceWith(next);
    } else if (!current.isEqualNode(next)) {
      patch(current, [...next.childNodes]);
    }
  });
}

export const badge = (tone, text) => h(`span.badge.${tone}`, {}, text);
export const muted = (text) => h('span.muted', {}, text);
export const empty = (...children) => h('div.empty', {}, children);
export const loading = () => h('div', {}, empty('Loading…'));
export const failure = (error) => h('p.notice.red', { role: 'alert' }, error.message);
export const heading = (title, ...extras) => h('div.heading', {}, h('h1', {}, title), extras);
export const field = (label, input) => h('label.field', {}, label, input);
export const select = (values, properties) => h('select', properties, values.map((value) => h('option', { value }, value)));

/** The bar is indeterminate if max is 0. */
export const progress = (label, value, max) => h('progress', { ariaLabel: label, ...(max > 0 && { max, value }) });

export const card = (title, body, ...extras) =>
  h('section.card', { ariaLabel: title }, h('header', {}, h('h2', {}, title), extras), body);

/** Shows an object's entries as a row of tiles. */
export const stats = (values) =>
  h('dl.stats', {}, Object.entries(values).map(([name, value]) => h('div', {}, h('dt', {}, name), h('dd', {}, value))));

/** Creates a table. A column is [title, function of a row, optional class]. */
export function table(rows, ...columns) {
  const shown = columns.filter(Boolean);
  return h('div.scroll', {}, h('table', {},
    h('thead', {}, h('tr', {}, shown.map(([title, , className = '']) => h('th', { scope: 'col', className }, title)))),
    h('tbody', {}, rows.map((row) =>
      h('tr', {}, shown.map(([, cell, className = '']) => h('td', { className }, cell(row))))))));
}

/**
 * Calls refresh periodically while the tab is visible, until the signal is aborted or the key is rejected. Returns
 * an element that contains the content, dimmed and preceded by the error while refresh fails.
 */
export function live(signal, refresh, content) {
  const problem = h('div');
  async function cycle() {
    let isDenied = false;
    try {
      if (!document.hidden) {
        await refresh();
        patch(problem);
        content.classList.remove('stale');
        content.classList.add('loaded');
      }
    } catch (error) {
      patch(problem, failure(error));
      content.classList.add('stale');
      isDenied = error.status === 401 || error.status === 403;
    }
    if (!signal.aborted && !isDenied) {
      setTimeout(cycle, REFRESH_MS);
    }
  }
  cycle();
  return h('div', {}, problem, content);
}

/** Returns a function that runs a task and shows its elements or its error. A new task supersedes the previous one. */
export function presenter(output, pageSignal) {
  let running;
  return async (task) => {
    running?.abort();
    running = new AbortController();
    const signal = AbortSignal.any([pageSignal, running.signal]);
    output.ariaBusy = 'true';
    const elements = await task(signal).catch(failure);
    if (!signal.aborted) {
      const hadFocus = output.contains(document.activeElement);
      fill(output, elements);
      output.ariaBusy = null;
      if (hadFocus) {
        output.tabIndex = -1;
        output.focus();
      }
    }
  };
}

/** A keydown handler for a text area in a form. */
export function submitOnCtrlEnter(event) {
  if (event.key === 'Enter' && (event.ctrlKey || event.metaKey)) {
    event.preventDefault();
    event.target.form.requestSubmit();
  }
}

/** Creates a form that calls the action instead of navigating. */
export function form(selector, action, ...children) {
  const element = h(selector, {}, children);
  element.addEventListener('submit', (event) => {
    event.preventDefault();
    action();
  });
  return element;
}
