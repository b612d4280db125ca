// Calls to the admin API. Paths, parameters and answers are checked against openapi.yaml.

/** Longer than any route waits, so that only a silent node or network reaches it. */
const READ_TIMEOUT_MILLIS = 20_000;
const CHANGE_TIMEOUT_MILLIS = 90_000;

/** A failed call, or input that the console refuses before it calls. */
export class Problem extends Error {
  /**
   * @param {string} detail
   * @param {{status?: number, type?: string, field?: string, outcome?: string, loginMethods?: string[]}} [members]
   *   as in a problem document
   */
  constructor(detail, { status, type, field, outcome, loginMethods = [] } = {}) {
    super(detail);
    this.status = status;
    this.kind = type?.replace('urn:floe:problem:', '');
    this.field = field;
    this.mayHaveTakenEffect = outcome === 'unknown';
    this.loginMethods = loginMethods;
  }

  /** Whether the user lacks a right. */
  get isDenial() {
    return this.kind === 'forbidden';
  }

  /** Whether the node did not answer at all. */
  get isDisconnected() {
    return this.status === 0;
  }
}

let unauthenticated = () => {};

/** @param {() => void} listener is called whenever the node asks for a login */
export function onUnauthenticated(listener) {
  unauthenticated = listener;
}

/**
 * Calls a route. Fails with a {@link Problem}, or with the reason of `request.signal`.
 * @template {Api.Method} M
 * @template {Api.Path<M>} P
 * @param {M} method
 * @param {P} template the path as openapi.yaml writes it
 * @param {Api.Request<M, P>} request
 * @returns {Promise<Api.Response<M, P>>}
 */
export async function api(method, template, request) {
  /** @type {{path?: object, query?: object, body?: unknown, signal?: AbortSignal}} */
  const { path, query, body, signal } = /** @type {object} */ (request);
  const timeout = AbortSignal.timeout(method === 'get' ? READ_TIMEOUT_MILLIS : CHANGE_TIMEOUT_MILLIS);
  let response;
  let text;
  try {
    response = await fetch(apiUrl(template, path, query), {
      method: method.toUpperCase(),
      headers: body === undefined ? {} : { 'Content-Type': 'application/json' },
      body: body === undefined ? null : JSON.stringify(body),
      cache: 'no-store',
      signal: signal ? AbortSignal.any([signal, timeout]) : timeout,
    });
    text = await response.text();
  } catch {
    signal?.throwIfAborted();
    throw new Problem('the node does not answer', { status: 0, outcome: method === 'get' ? 'refused' : 'unknown' });
  }
  if (response.status === 401) unauthenticated();
  if (response.status === 204) return /** @type {never} */ (undefined);
  const type = response.headers.get('Content-Type') ?? '';
  if (response.ok && type.startsWith('application/json')) return JSON.parse(text);
  if (type.startsWith('application/problem+json')) {
    /** @type {Schema<'Problem'>} */
    const problem = JSON.parse(text);
    throw new Problem(problem.detail, problem);
  }
  // Not from Floe: a proxy's error page, for example.
  throw new Problem(`the server answered with HTTP status ${response.status}`, {
    status: response.status,
    outcome: method === 'get' ? 'refused' : 'unknown',
  });
}

/**
 * The URL of a route, relative to the page so that a proxy may add a prefix.
 * @param {string} template
 * @param {object} [path]
 * @param {object} [query]
 */
export function apiUrl(template, path = {}, query = {}) {
  const values = new Map(Object.entries(path));
  const filled = template.slice(1).replace(/\{(\w+)\}/g, (_, name) => encodeURIComponent(values.get(name)));
  const parameters = Object.entries(query)
    .filter(([, value]) => value != null)
    .flatMap(([name, value]) => [value].flat().map((each) => `${name}=${encodeURIComponent(each)}`));
  return parameters.length === 0 ? filled : `${filled}?${parameters.join('&')}`;
}
