// One Iceberg table: its lag, its columns, and how to read it.

import { api } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { bytes, count, dateTime, duration, plural, sum, UNKNOWN } from '../../lib/format.js';
import { href } from '../../lib/location.js';
import { Poll } from '../../lib/poll.js';
import { capitalize, oneLine, sentence } from '../../lib/text.js';
import { badge, card, facts, figures, notice, pageHeader, prose } from '../../ui/content.js';
import { nodeLink, partitionLink, topicLink } from '../../ui/links.js';
import { live, whenLoaded } from '../../ui/live.js';
import { table } from '../../ui/table.js';

/** @import { View } from '../../lib/location.js' */

const TONES = /** @type {const} */ ({
  starting: 'info', running: 'ok', failing: 'warning', stopped: 'critical', off: 'neutral', dropping: 'neutral',
});

/** @param {Schema<'Table'>} status */
function warningsOf({ contents }) {
  return contents?.warnings ?? [];
}

/** @param {Schema<'Table'>} status */
export function stateBadge(status) {
  const { state } = status;
  const warnings = warningsOf(status).length;
  if (warnings === 0) return badge(TONES[state], capitalize(state));
  return badge(state === 'running' ? 'warning' : TONES[state], `${capitalize(state)}, ${plural(warnings, 'warning')}`);
}

/** @param {Array<Schema<'TablePartition'>>} partitions */
export function lag(partitions) {
  const isKnown = partitions.length > 0 && partitions.every((each) => each.endOffset >= 0);
  return isKnown ? count(sum(partitions.map((each) => Math.max(0, each.endOffset - each.offset)))) : UNKNOWN;
}

/**
 * An idle table is not behind, however long ago it last looked at its topic.
 * @param {{partitions: Array<Schema<'TablePartition'>>, lagMillis: number}} table
 */
export function behind({ partitions, lagMillis }) {
  return duration(lag(partitions) === '0' ? 0 : lagMillis / 1000);
}

/**
 * @param {View} view
 * @param {string} name
 */
export function tablePage(view, name) {
  const poll = new Poll(view.signal, (signal) => api('get', '/v1/tables/{table}', { path: { table: name }, signal }));
  return [
    pageHeader({ title: name, trail: [['Tables', href(['tables'])]], status: whenLoaded(poll, stateBadge) }),
    live(poll, (status) => [
      status.problem !== null && notice(problemTone(status), prose(oneLine(status.problem))),
      warningsOf(status).length > 0 && warningCard(warningsOf(status)),
      card({}, totals(status)),
      card({ title: 'Details' }, details(status)),
      status.catalog === null && status.state !== 'dropping' && card({ title: 'Connect' }, connect(status.name)),
      status.contents !== null && card({ title: 'Columns' }, table('Columns', status.contents.columns, (row) => row.name, [
        { label: 'Column', kind: 'name', cell: (row) => oneLine(row.name) },
        { label: 'Type', kind: 'name', cell: (row) => code(row.type) },
      ])),
      status.partitions.length > 0 && card({ title: 'Partitions' }, partitionTable(status)),
    ]),
  ];
}

/**
 * A table that is kept after its topic always has a problem, on which nobody can act.
 * @param {Schema<'Table'>} status
 */
function problemTone({ state, partitions, contents }) {
  if (state === 'stopped') return 'critical';
  return state === 'off' && partitions.length === 0 && contents !== null ? 'info' : 'warning';
}

/**
 * Warnings quote column names, which must not be able to pose as commands, so they are not `prose`.
 * @param {string[]} warnings
 */
function warningCard(warnings) {
  return card({ title: 'This table may differ from its source' },
    notice('warning', warnings.map((each) => h('p', {}, sentence(oneLine(each))))));
}

/** @param {string} text */
function code(text) {
  return h('code', {}, oneLine(text));
}

/** @param {Schema<'Table'>} status */
function totals({ contents, partitions, lagMillis }) {
  return figures([
    { label: 'Rows', value: count(contents?.rows) },
    { label: 'Error rows', value: count(contents?.errorRows), note: contents?.errorRows ? ['see ', code('_error')] : null },
    { label: 'Inexact rows', value: count(contents?.inexactRows), note: contents?.inexactRows ? ['exact values in ', code('_json')] : null },
    { label: 'Size', value: bytes(contents?.sizeBytes), note: contents && plural(contents.files, 'file') },
    { label: 'Lag', value: lag(partitions), note: 'records' },
    { label: 'Behind', value: behind({ partitions, lagMillis }) },
  ]);
}

/** @param {Schema<'Table'>} status */
function details(status) {
  return facts([
    ['Topic', status.partitions.length > 0 ? topicLink(status.name) : 'Deleted'],
    ['Mode', capitalize(status.mode)],
    ['Catalog', status.catalog === null ? 'Built in' : ['Profile ', code(status.catalog)]],
    ['Location', status.location === null ? UNKNOWN : code(status.location)],
    ['Worker', status.worker === null ? 'None' : nodeLink(status.worker)],
    ['Last commit', status.contents === null ? UNKNOWN : dateTime(status.contents.committedAtMillis)],
    ['Skipped offsets', count(status.contents?.skippedOffsets)],
  ]);
}

/** @param {string} name */
function connect(name) {
  const uri = new URL('iceberg', document.baseURI).href;
  return facts([
    ['REST catalog', code(uri)],
    ['Namespace', code('floe')],
    ['PyIceberg', code(`load_catalog("floe", uri=${JSON.stringify(uri)}).load_table(("floe", ${JSON.stringify(name)}))`)],
    ['Access', 'A reader needs its own access to the location. On a secured cluster it also logs in, and needs READ on the topic.'],
  ]);
}

/** @param {Schema<'Table'>} status */
function partitionTable({ name, partitions }) {
  return table('Partitions', partitions, (row) => row.partition, [
    { label: 'Partition', cell: (row) => partitionLink(name, row.partition) },
    { label: 'Next offset', kind: 'number', cell: (row) => count(row.offset) },
    { label: 'End offset', kind: 'number', isOptional: true, cell: (row) => (row.endOffset < 0 ? UNKNOWN : count(row.endOffset)) },
    { label: 'Lag', kind: 'number', cell: (row) => lag([row]) },
  ]);
}
