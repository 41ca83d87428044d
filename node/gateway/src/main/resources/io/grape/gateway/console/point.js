// The dialog that shows, edits and deletes one point.
import { fetchText, parseVerbatim, send } from './api.js';
import { askFirst, openDialog } from './dialogs.js';
import { pointId } from './format.js';
import { hasRole, requires } from './roles.js';
import { failure, field, h } from './ui.js';

/** A parser would keep only the last value of a repeated key. */
function rejectRepeatedKeys(text) {
  const objects = [];
  for (const [token, string, colon] of text.matchAll(/[{}]|("(?:[^"\\]|\\.)*")(\s*:)?/g)) {
    if (token === '{') {
      objects.push(new Set());
    } else if (token === '}') {
      objects.pop();
    } else if (colon && objects.at(-1).has(JSON.parse(string))) {
      throw new Error(`the key ${string} is repeated. Remove one.`);
    } else if (colon) {
      objects.at(-1).add(JSON.parse(string));
    }
  }
}

function parseField(name, text) {
  try {
    const value = parseVerbatim(text);
    rejectRepeatedKeys(text);
    return value;
  } catch (cause) {
    throw new Error(`The ${name} is not valid JSON: ${cause.message}`, { cause });
  }
}

function editPoint(path, title, point, onChanged) {
  const vectorText = JSON.stringify(point.vector);
  const editor = (value, rows) => h('textarea', { value, rows, spellcheck: false, readOnly: !hasRole('write') });
  const [payloadInput, vectorInput] = [editor(JSON.stringify(point.payload, null, 2), 10), editor(vectorText, 5)];

  async function write(method, operation, body) {
    try {
      await send(method, `${path}/points${operation}`, { ...body, shard_key: point.shard_key, if_version: point.version });
    } catch (error) {
      throw error.status === 412 ? new Error('The point has changed since you opened it. Open it again.') : error;
    }
    onChanged();
  }

  function save() {
    const payload = parseField('payload', payloadInput.value);
    // An upsert would normalize and index unchanged vectors again.
    return vectorInput.value === vectorText
      ? write('PUT', '/payload', { points: [point.id], payload })
      : write('PUT', '', { points: [{ id: point.id, payload, vector: parseField('vector', vectorInput.value) }] });
  }

  const remove = () => askFirst(`Delete point ${pointId(point.id)}?`, "Only the collection's history can bring it back.", 'Delete', async () => {
    await write('POST', '/delete', { points: [point.id] });
    dialog.close();
  });
  const shardKey = 'shard_key' in point && ` · Shard key ${JSON.stringify(point.shard_key)}`;
  const dialog = openDialog(title,
    [h('p.muted', {}, `Version ${JSON.stringify(point.version)}`, shardKey), field('Payload', payloadInput), field('Vector', vectorInput)],
    [requires('write', h('button.primary', {}, 'Save')), requires('write', h('button.red', { type: 'button', onclick: remove }, 'Delete point'))],
    save);
}

/** Returns a function that reads the current state of a listed point and opens its dialog. */
export function pointOpener(path, onChanged, signal) {
  let isReading = false;
  return async ({ id, shard_key: shardKey }) => {
    if (isReading) {
      return;
    }
    isReading = true;
    const title = `Point ${pointId(id)}`;
    try {
      // Only a query returns the version.
      const query = { filter: { must: [{ has_id: [id] }] }, shard_key: shardKey, limit: 1, with_payload: true, with_vector: true };
      const [point] = parseVerbatim(await fetchText('POST', `${path}/points/query`, query, signal)).result.points;
      if (!point) {
        throw new Error('The point no longer exists.');
      }
      editPoint(path, title, point, onChanged);
    } catch (error) {
      if (!signal.aborted) {
        openDialog(title, failure(error));
      }
    } finally {
      isReading = false;
    }
  };
}
