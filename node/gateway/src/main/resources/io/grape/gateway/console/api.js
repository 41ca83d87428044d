// Requests to the node that served the page. Errors have a message for the user.

const READ_TIMEOUT_MS = 10_000;
const OPERATION_TIMEOUT_MS = 70_000;

// A proxy may serve the node under a prefix, and another cluster with other keys beside it.
const PREFIX = new URL('..', import.meta.url).pathname.slice(0, -1);

export const apiKey = {
  get: () => sessionStorage.getItem(`api-key${PREFIX}`) ?? '',
  set: (key) => sessionStorage.setItem(`api-key${PREFIX}`, key),
};

export const collectionPath = (name) => `/collections/${encodeURIComponent(name)}`;

function keepLargeInteger(key, value, context) {
  if (!Number.isInteger(value) || Number.isSafeInteger(value)) {
    return value;
  }
  if (!JSON.rawJSON) {
    throw new Error('This browser cannot display 64-bit integers exactly. Use a newer version.');
  }
  return JSON.rawJSON(context.source);
}

/** Parses JSON. Numbers above 2^53, such as large point ids, keep their digits and survive JSON.stringify. */
const parse = (text) => JSON.parse(text, keepLargeInteger);

/** Parses JSON that will be shown or sent again. Every number keeps its spelling, so that 1.0 remains a float. */
export const parseVerbatim = (text) => JSON.parse(text, (key, value, context) =>
  (typeof value === 'number' && JSON.rawJSON ? JSON.rawJSON(context.source) : keepLargeInteger(key, value, context)));

/** Returns the response, whatever its status. The body is JSON text, form data or undefined. */
export async function exchange(method, path, body, signal) {
  const response = await fetch(location.origin + PREFIX + path, {
    method,
    headers: {
      ...(typeof body === 'string' && { 'content-type': 'application/json' }),
      ...(apiKey.get() && { 'api-key': apiKey.get() }),
    },
    body,
    cache: 'no-store',
    signal,
  }).catch((cause) => {
    const message = cause.name === 'TimeoutError'
      ? `The node did not respond in time. Check ${method === 'GET' ? 'that the cluster has a quorum' : 'the Cluster page, and any embedding model that the request uses'}.`
      : `Cannot reach the node at ${location.host}. Check that it is running, or open the console of another node.`;
    throw new Error(message, { cause });
  });
  if (response.status === 401) {
    dispatchEvent(new Event('unauthenticated'));
  }
  return response;
}

/** Returns a successful response, and throws the error of any other. */
export async function successful(response) {
  if (response.ok) {
    return response;
  }
  const text = await response.text();
  const isJson = response.headers.get('content-type')?.includes('json');
  const message = (isJson && parse(text).status?.error) || text || `HTTP status ${response.status}`;
  throw Object.assign(new Error(message), { status: response.status });
}

/** Returns the response body as text. A string is sent unchanged, and any other body as JSON. */
export async function fetchText(method, path, body, signal) {
  const timeout = AbortSignal.timeout(method === 'GET' ? READ_TIMEOUT_MS : OPERATION_TIMEOUT_MS);
  const text = typeof body === 'string' ? body : JSON.stringify(body);
  const response = await exchange(method, path, text, signal ? AbortSignal.any([signal, timeout]) : timeout).then(successful);
  return response.text();
}

/** Returns the `result` of a request. */
export const send = async (method, path, body, signal) => parse(await fetchText(method, path, body, signal)).result;
export const get = (path, signal) => send('GET', path, undefined, signal);
export const post = (path, body, signal) => send('POST', path, body, signal);

/** Like post, but the numbers in the result's points keep their spelling. */
export async function postForPoints(path, body, signal) {
  const text = await fetchText('POST', path, body, signal);
  return { ...parse(text).result, points: parseVerbatim(text).result.points };
}
