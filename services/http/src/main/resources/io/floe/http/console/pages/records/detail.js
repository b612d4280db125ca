// A panel with one whole record: key, value and headers.

import { apiUrl } from '../../lib/api.js';
import { fromBase64, hexDump, toHex } from '../../lib/bytes.js';
import { h, patch, uniqueId } from '../../lib/dom.js';
import { bytes, count, timestamp } from '../../lib/format.js';
import { layOutJson } from '../../lib/json.js';
import { Poll } from '../../lib/poll.js';
import { oneLine, words } from '../../lib/text.js';
import { facts, muted, notice } from '../../ui/content.js';
import { button, iconButton } from '../../ui/controls.js';
import { showModal } from '../../ui/dialog.js';
import { offsetLink } from '../../ui/links.js';
import { table } from '../../ui/table.js';
import { completed, ISOLATION } from './whole.js';

/** @import { Child } from '../../lib/dom.js' */
/** @typedef {Schema<'Record'>} LogRecord */
/** @typedef {'Decoded' | 'JSON' | 'Text' | 'Hex'} Format */

/** More of a value than this is only offered as a download. */
const SHOWN_BYTES_MAX = 256 * 1024;
/** Longer JSON is indented but not coloured, since each token is an element. */
const COLOURED_TOKENS_MAX = 10_000;

/**
 * @param {string} topic
 * @param {LogRecord[]} records those in the table, to step through
 * @param {number} first the index of the record to show
 * @param {(record: LogRecord) => unknown} [sendAgain]
 */
export function showRecord(topic, records, first, sendAgain) {
  const titleId = uniqueId();
  const element = h('dialog', { class: 'panel', 'aria-labelledby': titleId });
  /** @type {{key?: Format, value?: Format}} */
  const formats = {};
  let index = first;
  /** @type {LogRecord | undefined} */
  let whole;

  function render() {
    const record = whole ?? records[index];
    patch(element,
      h('header', {},
        h('h2', { id: titleId }, `Offset ${count(record.offset)} of partition ${record.partition}`),
        h('div', { class: 'actions' },
          button('Previous', () => step(-1), { kind: 'small', name: 'Previous row', disabled: index === 0 }),
          button('Next', () => step(1), { kind: 'small', name: 'Next row', disabled: index === records.length - 1 }),
          iconButton('close', 'Close', () => element.close()))),
      h('div', { class: 'dialog-body' },
        facts([
          ['Time', [timestamp(record.timestamp), ' ', muted(`(${words(record.timestampType).toLowerCase()})`)]],
          ['Compression', record.compression],
          ['Position', offsetLink(topic, record.partition, record.offset, 'Show the records from here on')],
        ]),
        part('key', record.key, record.keyEncoding, record.keySizeBytes, record.keyTruncated),
        part('value', record.value, record.valueEncoding, record.valueSizeBytes, record.valueTruncated,
          h('a', { class: 'button small', download: true, href: valueUrl(topic, record) }, 'Download')),
        headers(record),
        sendAgain && h('div', { class: 'actions' }, button('Send again', () => {
          element.close();
          sendAgain(record);
        }))));
  }

  /**
   * @param {'key' | 'value'} name
   * @param {string | null} data
   * @param {LogRecord['valueEncoding']} encoding
   * @param {number | null} sizeBytes
   * @param {boolean} isTruncated
   * @param {Child} [download]
   */
  function part(name, data, encoding, sizeBytes, isTruncated, download) {
    const title = words(name);
    if (!data) return h('section', { class: 'part' }, h('div', { class: 'part-header' }, h('h3', {}, title), muted(data === null ? 'null' : 'empty')));
    const decoded = (whole ?? records[index])[name === 'key' ? 'decodedKey' : 'decodedValue'];
    const json = decoded?.json ? layOutJson(decoded.json) : encoding === 'text' ? layOutJson(data) : null;
    /** @type {Format[]} */
    const offered = decoded?.json ? ['Decoded', 'Hex'] : encoding === 'base64' ? ['Hex'] : json ? ['JSON', 'Text', 'Hex'] : ['Text', 'Hex'];
    // Text without a schema id is simply text.
    const decodingError = (encoding === 'base64' || decoded?.schemaId) && decoded?.error;
    const format = offered.find((each) => each === formats[name]) ?? offered[0];
    const raw = () => (encoding === 'base64' ? fromBase64(data) : new TextEncoder().encode(data));
    /** @param {Format} each */
    const choose = (each) => {
      formats[name] = each;
      render();
    };
    return h('section', { class: 'part' },
      h('div', { class: 'part-header' },
        h('h3', {}, title),
        muted(bytes(sizeBytes), encoding === 'base64' && ', binary', decoded?.json && `, schema id ${decoded.schemaId}`),
        offered.length > 1 && h('div', { class: 'segmented', role: 'group', 'aria-label': `Format of the ${name}` }, offered.map((each) =>
          h('button', { type: 'button', 'aria-pressed': String(each === format), onclick: () => choose(each) }, each))),
        download),
      decodingError && notice('neutral', `Shown raw: ${decodingError}.`),
      format === 'Decoded'
        ? decoded?.truncated && notice('info', 'Only the beginning is shown.')
        : isTruncated && notice('info', `Only the first ${bytes(raw().length)} are shown.`),
      h('pre', { class: format.toLowerCase(), tabindex: 0, role: 'group', 'aria-label': title },
        format === 'Hex' && hexDump(raw()),
        format === 'Text' && data,
        format === 'Decoded' && (json ? coloured(json) : decoded?.json),
        format === 'JSON' && json && coloured(json)));
  }

  /** @param {number} by */
  function step(by) {
    index += by;
    whole = undefined;
    render();
    rest.refresh();
  }

  render();
  const rest = new Poll(showModal(element), (signal) => completed(topic, records[index], SHOWN_BYTES_MAX, signal), Infinity);
  rest.onValue((record) => {
    whole = record;
    render();
  });
}

/**
 * @param {string} topic
 * @param {LogRecord} record
 */
function valueUrl(topic, { partition, offset }) {
  /** @type {Api.Path<'get'>} */
  const route = '/v1/topics/{topic}/partitions/{partition}/records/{offset}/value';
  return apiUrl(route, { topic, partition, offset }, { isolation: ISOLATION });
}

/** @param {import('../../lib/json.js').Token[]} tokens */
function coloured(tokens) {
  if (tokens.length > COLOURED_TOKENS_MAX) return tokens.map(({ text }) => text).join('');
  return tokens.map(({ kind, text }) => (kind === 'plain' ? text : h('span', { class: `token-${kind}` }, text)));
}

/** @param {LogRecord} record */
function headers({ headers: all, headerCount }) {
  const shown = all.slice(0, 200).map((header, index) => ({ ...header, index }));
  /**
   * @param {string | null} data
   * @param {LogRecord['valueEncoding']} encoding
   * @param {boolean} isTruncated
   */
  const cell = (data, encoding, isTruncated) => (data === null ? muted('null') : h('span', { class: 'mono' },
    encoding === 'base64' ? [h('span', { class: 'tag leading' }, 'hex'), toHex(fromBase64(data))] : oneLine(data),
    isTruncated && '…'));
  return h('section', { class: 'part' },
    h('div', { class: 'part-header' }, h('h3', {}, 'Headers'),
      muted(headerCount === 0 ? 'none' : shown.length < headerCount && `${count(shown.length)} of ${count(headerCount)}`)),
    shown.length > 0 && table('Headers', shown, (header) => header.index, [
      { label: 'Key', kind: 'name', cell: (header) => cell(header.key, header.keyEncoding, header.keyTruncated) },
      { label: 'Value', kind: 'name', cell: (header) => cell(header.value, header.valueEncoding, header.valueTruncated) },
    ]));
}
