// Saves the listed records in the format of `floe consume --json`, which `floe produce --from-json` reads.

import { Problem } from '../../lib/api.js';
import { fromBase64 } from '../../lib/bytes.js';
import { h } from '../../lib/dom.js';
import { plural } from '../../lib/format.js';
import { sentence } from '../../lib/text.js';
import { toast } from '../../ui/toast.js';
import { whole } from './whole.js';

/** Controls that JSON allows, but a terminal acts on. */
const CONTROLS = /[\u007f-\u009f\u061c\u200e\u200f\u2028-\u202e\u2066-\u2069]/g;

/**
 * @param {string} topic
 * @param {Array<Schema<'Record'>>} records
 */
export async function exportRecords(topic, records) {
  const lines = [];
  try {
    // An import keeps the order of the file.
    for (const record of records.toSorted((one, other) => one.partition - other.partition || one.offset - other.offset)) {
      lines.push(line(topic, await whole(topic, record)));
    }
  } catch (error) {
    if (!(error instanceof Problem)) throw error;
    toast(`Nothing was exported. ${sentence(error.message)}`, 'critical');
    return;
  }
  const url = URL.createObjectURL(new Blob(lines, { type: 'application/jsonl' }));
  h('a', { href: url, download: `${topic}.jsonl` }).click();
  URL.revokeObjectURL(url);
  toast(`Exported the ${plural(lines.length, 'listed record')}.`);
}

/**
 * @param {string} topic
 * @param {Schema<'Record'>} record
 */
function line(topic, record) {
  const { partition, offset, timestamp, decodedKey, decodedValue } = record;
  const plain = JSON.stringify({
    topic,
    partition,
    offset,
    timestamp: timestamp ?? -1,
    ...bytes('key', record.key, record.keyEncoding),
    ...bytes('value', record.value, record.valueEncoding),
    headers: record.headers.map((header) => ({ name: headerName(header), ...bytes('value', header.value, header.valueEncoding) })),
  });
  // The decoded text is not parsed, so large numbers keep their digits.
  const decoded = Object.entries({ decodedKey, decodedValue })
    .map(([name, field]) => (field?.json && !field.truncated ? `,"${name}":{"schemaId":${field.schemaId},"data":${field.json}}` : ''));
  return `${plain.slice(0, -1)}${decoded.join('')}}\n`.replace(CONTROLS, (control) => `\\u${control.charCodeAt(0).toString(16).padStart(4, '0')}`);
}

/** @param {Schema<'Record'>['headers'][number]} header */
export function headerName({ key, keyEncoding }) {
  return keyEncoding === 'base64' ? new TextDecoder().decode(fromBase64(key ?? '')) : key ?? '';
}

/**
 * @param {string} name
 * @param {string | null} data
 * @param {string | null} encoding
 */
function bytes(name, data, encoding) {
  return { [encoding === 'base64' ? `${name}Base64` : name]: data };
}
