// Who uses the console, and what it may offer them. The node decides; this only hides what it
// would refuse.

import { api, onUnauthenticated, Problem } from './api.js';
import { Poll } from './poll.js';

const REFRESH_MILLIS = 10_000;

/** @type {(value: void) => void} */
let start;

/** Resolves when the user is known. @type {Promise<void>} */
export const signedIn = new Promise((resolve) => {
  start = resolve;
});

/** @type {string | undefined} */
let principal;
let isSigningOut = false;

export const session = new Poll(new AbortController().signal, (signal) => api('get', '/v1/session', { signal }), REFRESH_MILLIS);

// A reload keeps the address, and drops all that was loaded for the previous user.
session.onValue((current) => {
  if (principal !== undefined && principal !== current.principal) location.reload();
  principal = current.principal;
  start();
});
onUnauthenticated(() => {
  if (principal !== undefined && !isSigningOut) location.reload();
});

/** @param {Schema<'Login'>} body */
export async function logIn(body) {
  await api('post', '/v1/session', { body });
  session.refresh();
}

/** Ends the session. The next user starts at the overview. */
export async function logOut() {
  isSigningOut = true;
  try {
    await api('delete', '/v1/session', {});
  } catch (error) {
    if (!(error instanceof Problem && error.status === 401)) {
      isSigningOut = false;
      throw error;
    }
  }
  history.replaceState(null, '', '#/');
  location.reload();
}

/** @param {Schema<'AclOperation'>} operation */
export function mayOnCluster(operation) {
  return session.value?.clusterOperations.includes(operation) ?? false;
}

/**
 * @param {Schema<'AclOperation'>} operation
 * @param {{authorizedOperations: Array<Schema<'AclOperation'>>}} resource a topic or a group
 */
export function may(operation, resource) {
  return resource.authorizedOperations.includes(operation);
}

/**
 * A denial without a request, which would fill the node's audit log with denials.
 * @param {Schema<'AclOperation'>} operation
 * @param {'cluster' | 'topic'} type
 */
export function denial(operation, type) {
  return new Problem(`this needs the right ${operation.toUpperCase()} on the ${type}`, { status: 403, type: 'forbidden' });
}

/**
 * A principal without its type.
 * @param {string} name
 */
export function userName(name) {
  return name.replace(/^User:/, '');
}
