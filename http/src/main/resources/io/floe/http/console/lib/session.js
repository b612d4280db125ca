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

export const session = new Poll(new AbortController().signal, (signal) => api('get', '/v1/session', { signal }), REFRESH_MILLIS);

// A reload keeps the address, and drops all that was loaded for the previous user.
session.onValue((current) => {
  if (principal !== undefined && principal !== current.principal) location.reload();
  principal = current.principal;
  start();
});
onUnauthenticated(() => {
  if (principal !== undefined) location.reload();
});

/** @param {Schema<'Login'>} body */
export async function logIn(body) {
  await api('post', '/v1/session', { body });
  session.refresh();
}

export async function logOut() {
  await api('delete', '/v1/session', {});
  location.hash = '';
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
 * The problem with which the node would answer. Asking it would fill its audit log with denials.
 * @param {Schema<'AclOperation'>} operation
 * @param {'cluster' | 'topic'} type
 */
export function denial(operation, type) {
  return new Problem(`${principal} is not authorized to ${operation.replace('_', ' ')} this ${type}`,
    { status: 403, type: 'forbidden' });
}

/**
 * A principal without its type.
 * @param {string} name
 */
export function userName(name) {
  return name.replace(/^User:/, '');
}
