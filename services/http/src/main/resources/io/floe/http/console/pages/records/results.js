// The table of records, with what the reader has to say about it.

import { fromBase64, toHex } from '../../lib/bytes.js';
import { h } from '../../lib/dom.js';
import { bytes, count, plural, timestamp, UNKNOWN } from '../../lib/format.js';
import { oneLine, sentence, shorten } from '../../lib/text.js';
import { badge, empty, muted, notice, tag } from '../../ui/content.js';
import { button } from '../../ui/controls.js';
import { failure, loading } from '../../ui/live.js';
import { table } from '../../ui/table.js';
import { showRecord } from './detail.js';
import { exportRecords } from './export.js';
import { ROWS_MAX, TAIL_ROWS_MAX } from './reader.js';
import { isDeadLetter } from './replay.js';

/** @import { Reader } from './reader.js' */
/** @typedef {'browse' | 'live' | 'paused'} Mode */
/** @typedef {{sendAgain?: (record: Schema<'Record'>) => unknown, replay: () => unknown}} Tasks */

/**
 * @param {Reader} reader
 * @param {Mode} mode
 * @param {Tasks} tasks
 */
export function results(reader, mode, tasks) {
  const { records, problem, hasLoaded, selection } = reader;
  if (!hasLoaded && records.length === 0 && mode !== 'paused') {
    if (!problem) return loading();
    if (problem.kind === 'offset-out-of-range') return empty('No record has this offset', sentence(problem.message));
    return failure(problem, () => mode === 'browse' && reader.more());
  }
  /** @param {Schema<'Record'>} record */
  const open = (record) => showRecord(selection.topic, records, records.indexOf(record), tasks.sendAgain);
  const expectsSchema = reader.expectsSchema || records.some((record) => record.decodedValue?.json);
  return [
    problem && notice('critical', sentence(problem.message)),
    reader.unavailable.length > 0 && notice('warning',
      `The records of ${plural(reader.unavailable.length, 'partition')} are missing. `,
      `Partition ${reader.unavailable[0].partition}: ${reader.unavailable[0].detail}`),
    reader.skipped.map(({ partition, fromOffset, toOffset, detail }) => notice('info',
      `Offsets ${count(fromOffset)} to ${count(toOffset - 1)} of partition ${partition} were skipped: ${detail}`)),
    h('div', { class: 'summary', 'data-key': 'summary' },
      mode === 'live' && (problem ? badge('warning', 'Reconnecting') : badge('ok', 'Live', 'play')),
      mode === 'paused' && badge('neutral', 'Paused', 'pause'),
      h('span', { class: 'grow', role: mode === 'live' ? null : 'status' }, summary(reader, mode)),
      records.some(isDeadLetter) && button('Replay', tasks.replay, { kind: 'small', name: 'Replay dead letters' }),
      records.length > 0 && button('Export', () => exportRecords(selection.topic, records), { kind: 'small' })),
    records.length === 0 ? nothing(reader, mode) : table('Records', records, (record) => `${record.partition} ${record.offset}`, [
      {
        label: 'Offset',
        kind: 'number',
        cell: (record) => h('button', {
          type: 'button',
          class: 'text-button',
          'aria-label': `Open offset ${record.offset} of partition ${record.partition}`,
          onclick: () => open(record),
        }, count(record.offset)),
      },
      { label: 'Partition', kind: 'number', isOptional: true, cell: (record) => String(record.partition) },
      { label: 'Time', isOptional: true, cell: (record) => timestamp(record.timestamp) },
      { label: 'Key', isOptional: true, cell: (record) => preview(record.key, record.keyEncoding, record.decodedKey, 24) },
      {
        label: 'Value',
        kind: 'fill',
        cell: (record) => [
          expectsSchema && record.decodedValue?.error && h('span', { class: 'mark' }, tag(record.decodedValue.schemaId === null ? 'no schema' : 'not decoded')),
          preview(record.value, record.valueEncoding, record.decodedValue, 240),
        ],
      },
      { label: 'Size', kind: 'number', isOptional: true, cell: (record) => (record.value === null ? UNKNOWN : bytes(record.valueSizeBytes)) },
    ], open),
    mode === 'browse' && reader.hasMore && h('div', { class: 'card-footer centered', 'data-key': 'more' },
      button(moreLabel(reader), () => reader.more(), { disabled: reader.isLoading })),
  ];
}

/** @param {Reader} reader */
function moreLabel({ isSearch, isNewestFirst }) {
  if (isSearch) return 'Continue search';
  return isNewestFirst ? 'Load older records' : 'Load more';
}

/**
 * @param {Reader} reader
 * @param {Mode} mode
 */
function summary(reader, mode) {
  const { records, isSearch } = reader;
  const parts = [`${plural(records.length, isSearch ? 'matching record' : 'record')}, ${reader.isNewestFirst ? 'newest' : 'oldest'} first.`];
  if (isSearch) parts.push(`Searched ${plural(reader.scannedRecords, 'record')} (${bytes(reader.scannedBytes)}).`);
  if (mode !== 'browse') {
    if (records.length >= TAIL_ROWS_MAX) parts.push(`The tail keeps the last ${TAIL_ROWS_MAX}.`);
    if (reader.passedRecords > 0) parts.push('Records arrive faster than they are shown, so some are left out.');
  } else if (reader.selection.start === 'key') {
    parts.push(reader.hasMore ? 'The key has more.' : 'The key has no more.');
  } else if (reader.isNewestFirst) {
    if (isSearch) parts.push(reader.hasMore ? `Up to ${count(reader.remainingRecords)} more to the start of the log.` : 'Reached the start of the log.');
  } else {
    parts.push(reader.hasMore ? `Up to ${count(reader.remainingRecords)} more to the end of the log.` : 'Reached the end of the log.');
  }
  if (reader.isHeldBack) parts.push('An open transaction holds back later records.');
  if (reader.hasDropped) parts.push(`Only the last ${ROWS_MAX} that were loaded are listed.`);
  return parts.join(' ');
}

/**
 * @param {Reader} reader
 * @param {Mode} mode
 */
function nothing({ selection: { start }, isSearch, hasMore }, mode) {
  if (mode === 'live') return empty('Waiting for records', isSearch && 'New records that match will appear here.');
  if (isSearch) return empty(hasMore ? 'No match so far' : 'No matching records');
  if (start === 'key') return empty('No records with this key');
  if (start === 'offset' || start === 'time') return empty('No records from here on', `Choose an earlier ${start}.`);
  return empty('No records', 'Produce one here, or with any Kafka client.');
}

/**
 * The beginning of a key or value on one line.
 * @param {string | null} data
 * @param {'text' | 'base64' | null} encoding
 * @param {Schema<'DecodedField'> | undefined} decoded
 * @param {number} length
 */
function preview(data, encoding, decoded, length) {
  if (decoded?.json) return h('span', { class: 'mono' }, oneLine(shorten(decoded.json, length)));
  if (data === null) return muted('null');
  if (data === '') return muted('empty');
  if (encoding === 'base64') {
    return h('span', { class: 'mono' }, h('span', { class: 'tag leading' }, 'hex'), shorten(toHex(fromBase64(data).subarray(0, length)), length));
  }
  return h('span', { class: 'mono' }, oneLine(shorten(data, length)));
}
