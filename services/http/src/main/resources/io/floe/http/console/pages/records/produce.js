// The dialog that produces one record: a new one, or a listed one again.

import { api, Problem } from '../../lib/api.js';
import { fromBase64, fromHex, toBase64, toHex } from '../../lib/bytes.js';
import { h, patch } from '../../lib/dom.js';
import { count } from '../../lib/format.js';
import { layOutJson } from '../../lib/json.js';
import { oneLine, sentence } from '../../lib/text.js';
import { notice } from '../../ui/content.js';
import { field, input, numberIn, select } from '../../ui/controls.js';
import { formDialog } from '../../ui/dialog.js';
import { toast } from '../../ui/toast.js';
import { headerName } from './export.js';
import { latestSchemas } from './schemas.js';
import { whole } from './whole.js';

/** @import { Latest } from './schemas.js' */

/**
 * @param {Schema<'Topic'>} topic
 * @param {{partition?: string, record?: Schema<'Record'>}} start
 * @param {() => void} done
 */
export async function produce(topic, { partition = '', record }, done) {
  try {
    const [schemas, original] = await Promise.all([latestSchemas(topic.name), record && whole(topic.name, record)]);
    showForm(topic, schemas, original ? String(original.partition) : partition, original, done);
  } catch (error) {
    if (!(error instanceof Problem)) throw error;
    toast(sentence(error.message), 'critical');
  }
}

/**
 * @param {Schema<'Topic'>} topic
 * @param {{key?: Latest, value?: Latest}} schemas
 * @param {string} selectedPartition
 * @param {Schema<'Record'> | undefined} original
 * @param {() => void} done
 */
function showForm({ name, partitions }, schemas, selectedPartition, original, done) {
  const decoded = original?.decodedValue?.truncated ? undefined : original?.decodedValue;
  const valueSchemaId = (decoded?.json && decoded.schemaId) || schemas.value?.id;
  const keySchemaId = original ? (original.decodedKey?.json && original.decodedKey.schemaId) || undefined : schemas.key?.id;
  const first = original ? formOf(original, decoded?.json) : { format: schemas.value ? 'schema' : 'text', text: laidOut(schemas.value?.json ?? '') };

  const key = input('key', { placeholder: 'None', value: original ? original.decodedKey?.json ?? shown(original.key, original.keyEncoding) : schemas.key?.json });
  const partition = input('partition', { type: 'number', min: 0, max: partitions - 1, placeholder: 'By key', value: selectedPartition });
  const value = h('textarea', { name: 'value', rows: 9, spellcheck: 'false' }, first.text);
  /** @type {Array<[string, string]>} */
  const withSchema = valueSchemaId ? [['schema', `JSON for schema ${valueSchemaId}`]] : [];
  const format = select('format', [...withSchema, ['text', 'Text'], ['json', 'JSON'], ['hex', 'Hexadecimal bytes'], ['null', 'Null (tombstone)']], first.format);
  const headers = h('textarea', { name: 'headers', rows: 2, spellcheck: 'false', placeholder: 'source=console' },
    original?.headers.map((each) => oneLine(`${headerName(each)}=${shown(each.value, each.valueEncoding)}`)).join('\n'));
  // A form cannot hold every byte, so a part that is not edited is sent as it was.
  const unedited = { key: key.value, value: value.value, headers: headers.value };
  const warning = h('div');
  const explain = () => {
    value.disabled = format.value === 'null';
    const lacksSchema = schemas.value && (format.value === 'text' || format.value === 'json');
    patch(warning, lacksSchema && notice('warning', `The value will not have the schema of ${schemas.value?.subject}, so consumers that expect it will fail.`));
  };
  format.addEventListener('change', explain);
  explain();

  /** @returns {Schema<'NewRecord'>} */
  const record = () => ({
    partition: numberIn(partition),
    ...(original && key.value === unedited.key
      ? { key: original.key, keyEncoding: original.keyEncoding ?? undefined }
      : { key: key.value === '' ? null : key.value, keySchemaId }),
    ...(original && value.value === unedited.value && format.value === first.format
      ? { value: original.value, valueEncoding: original.valueEncoding ?? undefined }
      : { ...encodeValue(format.value, value.value), valueSchemaId: format.value === 'schema' ? valueSchemaId : undefined }),
    headers: headers.value.split('\n').flatMap((line) => {
      const index = unedited.headers.split('\n').indexOf(line);
      const kept = original?.headers[index];
      return kept ? [{ key: headerName(kept), value: kept.value, valueEncoding: kept.valueEncoding ?? undefined }] : parseHeaders(line);
    }),
  });

  formDialog({
    title: original ? `Send offset ${count(original.offset)} to ${name} again` : `Produce a record to ${name}`,
    content: [
      h('div', { class: 'field-row' },
        field('Key', key, keySchemaId ? `JSON for schema ${keySchemaId}.` : undefined), field('Partition', partition), field('Value format', format)),
      warning,
      field('Value', value),
      field('Headers', headers, 'One key=value on each line.'),
    ],
    submitLabel: 'Produce',
    isWide: true,
    submit: async () => {
      const { records: [written] } = await api('post', '/v1/topics/{topic}/records', { path: { topic: name }, body: { records: [record()] } })
        .catch((error) => {
          throw error instanceof Problem && error.field?.startsWith('records[0].')
            ? new Problem(error.message.replace('records[0].', 'the '), { field: error.field.slice('records[0].'.length) })
            : error;
        });
      done();
      return `Produced offset ${count(written.offset)} in partition ${written.partition}.`;
    },
  });
}

/**
 * @param {Schema<'Record'>} record
 * @param {string | null | undefined} json its decoded value
 */
function formOf({ value, valueEncoding }, json) {
  if (json) return { format: 'schema', text: laidOut(json) };
  return { format: value === null ? 'null' : valueEncoding === 'base64' ? 'hex' : 'text', text: shown(value, valueEncoding) };
}

/**
 * @param {string | null} data
 * @param {string | null} encoding
 */
function shown(data, encoding) {
  return encoding === 'base64' ? toHex(fromBase64(data ?? '')) : data ?? '';
}

/** @param {string} json */
function laidOut(json) {
  return layOutJson(json)?.map(({ text }) => text).join('') ?? json;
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

/**
 * @param {string} text
 * @returns {NonNullable<Schema<'NewRecord'>['headers']>}
 */
function parseHeaders(text) {
  return text.split('\n').filter((line) => line.trim() !== '').map((line) => {
    const equals = line.indexOf('=');
    if (equals < 1) throw new Problem(`The header “${line}” is not of the form key=value`, { field: 'headers' });
    return { key: line.slice(0, equals), value: line.slice(equals + 1) };
  });
}
