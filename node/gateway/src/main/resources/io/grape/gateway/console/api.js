// Requests to the node that served the page.

const READ_TIMEOUT_MS = 10_000;
const QUERY_TIMEOUT_MS = 70_000;

export const apiKey = {
  get: () => sessionStorage.getItem('api-key') ?? '',
  set: (key) => sessionStorage.setItem('api-key', key),
};

/** Parses JSON. Numbers above 2^53, such as large point ids, keep their digits and survive JSON.stringify. */
function parse(text) {
  return JSON.parse(text, (key, value, context) => {
    if (!Number.isInteger(value) || Number.isSafeInteger(value)) {
      return value;
    }
    if (!JSON.rawJSON) {
      throw new Error('This browser cannot display 64-bit integers exactly. Use a newer version.');
    }
    return JSON.rawJSON(context.source);
  });
}

/** Returns the response body as text. A request with a body is a POST. Errors have a message for the user. */
export async function fetchText(path, signal, body) {
  const isPost = body !== undefined;
  const timeoutMs = isPost ? QUERY_TIMEOUT_MS : READ_TIMEOUT_MS;
  const response = await fetch(path, {
    method: isPost ? 'POST' : 'GET',
    headers: { ...(isPost && { 'content-type': 'application/json' }), ...(apiKey.get() && { 'api-key': apiKey.get() }) },
    body,
    cache: 'no-store',
    signal: AbortSignal.any([signal, AbortSignal.timeout(timeoutMs)]),
  }).catch((cause) => {
    const message = cause.name === 'TimeoutError'
      ? `No response within ${timeoutMs / 1000} s. Check that the cluster has a quorum.`
      : `Cannot reach the node at ${location.host}. Check that it is running, or open the console of another node.`;
    throw new Error(message, { cause });
  });
  const text = await response.text();
  if (response.ok) {
    return text;
  }
  if (response.status === 401) {
    dispatchEvent(new Event('unauthenticated'));
  }
  const isJson = response.headers.get('content-type')?.includes('json');
  const message = (isJson && parse(text).status?.error) || text || `HTTP status ${response.status}`;
  throw Object.assign(new Error(message), { status: response.status });
}

/** Returns the `result` of a GET request. */
export async function get(path, signal) {
  return parse(await fetchText(path, signal)).result;
}

/** Returns the `result` of a POST request. A string is sent unchanged, and any other body as JSON. */
export async function post(path, body, signal) {
  return parse(await fetchText(path, signal, typeof body === 'string' ? body : JSON.stringify(body))).result;
}
