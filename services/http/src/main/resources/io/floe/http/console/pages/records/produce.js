// The dialog that produces one record.

import { api, Problem } from '../../lib/api.js';
import { fromHex, toBase64 } from '../../lib/bytes.js';
import { h } from '../../lib/dom.js';
import { count } from '../../lib/format.js';
import { field, input, numberIn, select } from '../../ui/controls.js';
import { formDialog } from '../../ui/dialog.js';

/**
 * @param {Schema<'Topic'>} topic
 * @param {string} selectedPartition or empty
 * @param {() => void} done
 */
export function produce({ name, partitions }, selectedPartition, done) {
  const key = input('key', { placeholder: 'None' });
  const partition = input('partition', { type: 'number', min: 0, max: partitions - 1, placeholder: 'By key', value: selectedPartition });
  const value = h('textarea', { name: 'value', rows: 7, spellcheck: 'false' });
  const format = select('format', [['text', 'Text'], ['json', 'JSON'], ['hex', 'Hexadecimal bytes'], ['null', 'Null (tombstone)']]);
  const headers = h('textarea', { name: 'headers', rows: 2, spellcheck: 'false', placeholder: 'source=console' });
  format.addEventListener('change', () => {
    value.disabled = format.value === 'null';
  });
  formDialog({
    title: `Produce a record to ${name}`,
    content: [
      h('div', { class: 'field-row' }, field('Key', key), field('Partition', partition), field('Value format', format)),
      field('Value', value),
      field('Headers', headers, 'One key=value on each line.'),
    ],
    submitLabel: 'Produce',
    isWide: true,
    submit: async () => {
      const record = {
        key: key.value === '' ? null : key.value,
        partition: numberIn(partition),
        headers: parseHeaders(headers.value),
        ...encodeValue(format.value, value.value),
      };
      const { records: [written] } = await api('post', '/v1/topics/{topic}/records', { path: { topic: name }, body: { records: [record] } });
      done();
      return `Produced offset ${count(written.offset)} in partition ${written.partition}.`;
    },
  });
}

/**
 * @param {string} format
 * @param {string} text
 * @returns {Pick<Schema<'NewRecord'>, 'value' | 'valueEncoding'>}
 */
function encodeValue(format, text) {
  if (format === 'null') return { value: null };
  if (format === 'hex') {
    const bytes = fromHex(text);
    if (!bytes) throw new Problem('The value must be pairs of hexadecimal digits, such as 00 ff 1a', { field: 'value' });
    return { value: toBase64(bytes), valueEncoding: 'base64' };
  }
  if (format === 'json') {
    // It is only checked. The text is stored as typed, so large numbers keep their digits.
    try {
      JSON.parse(text);
    } catch (error) {
      throw new Problem(`The value is not JSON: ${error instanceof Error ? error.message : error}`, { field: 'value' });
    }
  }
  return { value: text };
}

/** @param {string} text */
function parseHeaders(text) {
  return text.split('\n').filter((line) => line.trim() !== '').map((line) => {
    const equals = line.indexOf('=');
    if (equals < 1) throw new Problem(`The header “${line}” is not of the form key=value`, { field: 'headers' });
    return { key: line.slice(0, equals), value: line.slice(equals + 1) };
  });
}
