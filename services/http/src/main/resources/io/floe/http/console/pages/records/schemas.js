// The schemas that a topic's records should have, by the names that serializers give their subjects.

import { api, Problem } from '../../lib/api.js';

/** @typedef {Schema<'SchemaSkeleton'> & {subject: string}} Latest */

/**
 * None if the registry cannot tell, since records can be read and written without it.
 * @param {string} topic
 * @param {AbortSignal} [signal]
 * @returns {Promise<{key?: Latest, value?: Latest}>}
 */
export async function latestSchemas(topic, signal) {
  /** @param {string} subject */
  const latest = async (subject) => {
    const { items } = await api('get', '/v1/subjects', { query: { search: subject, limit: 1000 }, signal });
    if (!items.some(({ name }) => name === subject)) return undefined;
    return { subject, ...await api('get', '/v1/subjects/{subject}/skeleton', { path: { subject }, signal }) };
  };
  try {
    const [key, value] = await Promise.all([latest(`${topic}-key`), latest(`${topic}-value`)]);
    return { key, value };
  } catch (error) {
    if (error instanceof Problem || signal?.aborted) return {};
    throw error;
  }
}
