// A listed record, read again if the list has only its beginning.

import { api, Problem } from '../../lib/api.js';

/** Finds a listed record again, whichever isolation listed it. */
export const ISOLATION = 'read_uncommitted';
/** The most that the API returns. */
const BYTES_MAX = 4 << 20;

/** @param {Schema<'Record'>} record */
function isCut(record) {
  return record.headers.length < record.headerCount || [record, ...record.headers].some((each) => each.keyTruncated || each.valueTruncated);
}

/**
 * @param {string} topic
 * @param {Schema<'Record'>} record
 * @param {number} truncateBytes
 * @param {AbortSignal} [signal]
 */
export async function completed(topic, record, truncateBytes, signal) {
  if (!isCut(record) && !record.decodedKey?.truncated && !record.decodedValue?.truncated) return record;
  const { items } = await api('get', '/v1/topics/{topic}/partitions/{partition}/records', {
    path: { topic, partition: record.partition },
    query: { from: String(record.offset), limit: 1, maxBytes: BYTES_MAX, truncateBytes, isolation: ISOLATION, decode: true },
    signal,
  });
  return items.find(({ offset }) => offset === record.offset) ?? record;
}

/**
 * The record with all its bytes. Fails if they cannot be had.
 * @param {string} topic
 * @param {Schema<'Record'>} record
 */
export async function whole(topic, record) {
  const found = await completed(topic, record, BYTES_MAX);
  if (isCut(found)) throw new Problem(`offset ${record.offset} of partition ${record.partition} is gone, or has more than 4 MiB; use floe consume`);
  return found;
}
