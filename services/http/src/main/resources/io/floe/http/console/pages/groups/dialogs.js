// Resetting a group's offsets and deleting a group, each with a preview.

import { api } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { count, plural, sum } from '../../lib/format.js';
import { href } from '../../lib/location.js';
import { muted, notice } from '../../ui/content.js';
import { field, input, select, shownFor, timeInput } from '../../ui/controls.js';
import { previewDialog } from '../../ui/dialog.js';
import { groupName } from '../../ui/links.js';
import { table } from '../../ui/table.js';

/** @import { Column } from '../../ui/table.js' */
/** @typedef {Schema<'GroupOffsetChanges'>['offsets'][number]} OffsetChange */

const ROWS_SHOWN = 200;

/**
 * The parameters that name a group. A path cannot hold every id, so the id goes into the query.
 * @template {object} Query
 * @param {string} id
 * @param {Query} query
 */
export function addressOf(id, query) {
  return { path: { group: '-' }, query: { id, ...query } };
}

/**
 * @param {Schema<'Group'>} group
 * @param {() => void} done
 */
export function resetOffsets(group, done) {
  const share = group.type === 'share' || undefined;
  const to = select('to', [
    ['earliest', 'The earliest record'],
    ['latest', 'The end of the log'],
    ['timestamp', 'A time'],
    ['offset', 'An offset'],
    ['shift', 'The current offset plus a number'],
    ['group', 'The offsets of another group'],
    ['file', 'A list of offsets'],
  ]);
  const time = timeInput('timestamp', Date.now() - 3_600_000);
  const offset = input('offset', { type: 'number', min: 0, max: Number.MAX_SAFE_INTEGER, required: true });
  const shift = input('shift', { type: 'number', required: true });
  const source = input('group', { required: true });
  const file = h('textarea', { name: 'file', rows: 4, spellcheck: 'false', placeholder: 'orders,0,1500' });
  const names = group.topics.map((each) => each.topic);
  const topic = select('topic', [['', 'All topics'], ...names.map((name) => /** @type {[string, string]} */ ([name, name]))],
    names.length === 1 ? names[0] : '');
  const partitions = input('partitions', { placeholder: 'All', pattern: String.raw`\s*\d+(\s*,\s*\d+)*\s*` });

  /** @returns {Schema<'GroupReset'>} */
  const reset = () => ({
    share,
    to: /** @type {Schema<'GroupReset'>['to']} */ (to.value),
    timestamp: to.value === 'timestamp' ? new Date(time.value).getTime() : undefined,
    offset: to.value === 'offset' ? Number(offset.value) : undefined,
    shift: to.value === 'shift' ? Number(shift.value) : undefined,
    group: to.value === 'group' ? source.value : undefined,
    file: to.value === 'file' ? file.value : undefined,
    topics: topic.value === '' ? undefined : [{
      topic: topic.value,
      partitions: partitions.value === '' ? undefined : partitions.value.split(',').map(Number),
    }],
  });

  previewDialog({
    title: `Reset the offsets of ${groupName(group.id)}`,
    content: [
      h('div', { class: 'field-row' },
        field('Reset to', to),
        shownFor(to, ['timestamp'], field('Time', time, 'In your time zone.')),
        shownFor(to, ['offset'], field('Offset', offset)),
        shownFor(to, ['shift'], field('Shift by', shift, 'A negative number goes back.')),
        shownFor(to, ['group'], field('Group', source))),
      shownFor(to, ['file'], field('Offsets', file, 'Topic, partition and offset on each line.')),
      h('div', { class: 'field-row' },
        field('Topic', topic),
        shownFor(topic, names, field('Partitions', partitions, 'Numbers with commas between them.'))),
    ],
    submitLabel: 'Reset offsets',
    isDestructive: true,
    isWide: true,
    preview: async (signal) => {
      if (to.value === 'file' && file.value.trim() === '') return { effect: muted('Paste the offsets to see the effect.') };
      const { offsets } = await api('post', '/v1/groups/{group}/offsets/reset',
        { ...addressOf(group.id, { dryRun: true }), body: reset(), signal });
      return {
        effect: [
          notice('warning', h('strong', {}, 'Dry run: '), resetSummary(offsets),
            share && ' It would forget which records from the new offsets on it has finished, and its delivery counts.'),
          changeTable(offsets, [
            { label: 'New offset', kind: 'number', cell: (row) => h('strong', {}, count(row.after)) },
            { label: 'Lag now', kind: 'number', isOptional: true, cell: (row) => count(row.lagRecordsBefore) },
            { label: 'New lag', kind: 'number', isOptional: true, cell: (row) => count(row.lagRecordsAfter) },
          ]),
        ],
        // The offsets that were shown are committed, even if the log has grown since.
        apply: async () => {
          const shown = offsets.flatMap((row) => (row.after === null ? [] : [{ topic: row.topic, partition: row.partition, offset: row.after }]));
          await api('post', '/v1/groups/{group}/offsets/reset', { ...addressOf(group.id, {}), body: { share, offsets: shown } });
          done();
          return `Reset the offsets of ${plural(shown.length, 'partition')}.`;
        },
      };
    },
  });
}

/** @param {OffsetChange[]} offsets */
function resetSummary(offsets) {
  const added = offsets.map((row) => (row.lagRecordsAfter ?? 0) - (row.lagRecordsBefore ?? 0));
  const repeated = sum(added.filter((records) => records > 0));
  const skipped = sum(added.filter((records) => records < 0));
  const effects = [repeated && `read ${plural(repeated, 'record')} again`, skipped && `skip ${plural(-skipped, 'record')}`].filter(Boolean);
  return effects.length > 0 ? `The group would ${effects.join(' and ')}.` : 'The group’s lag would not change.';
}

/** @param {Schema<'Group'>} group */
export function deleteGroup({ id, type }) {
  previewDialog({
    title: `Delete group ${groupName(id)}`,
    submitLabel: 'Delete group',
    isDestructive: true,
    preview: async (signal) => {
      const { offsets } = await api('delete', '/v1/groups/{group}', { ...addressOf(id, { dryRun: true }), signal });
      return {
        effect: [
          notice('warning', h('strong', {}, 'Dry run: '), `The group and ${plural(offsets.length, type === 'share' ? 'start offset' : 'committed offset')} would be deleted permanently.`),
          changeTable(offsets, []),
        ],
        apply: async () => {
          await api('delete', '/v1/groups/{group}', addressOf(id, {}));
          location.assign(href(['groups']));
          return `Deleted group ${groupName(id)}.`;
        },
      };
    },
  });
}

/**
 * @param {OffsetChange[]} offsets
 * @param {Array<Column<OffsetChange>>} moreColumns
 */
function changeTable(offsets, moreColumns) {
  return offsets.length > 0 && [
    table('Preview', offsets.slice(0, ROWS_SHOWN), (row) => `${row.topic} ${row.partition}`, [
      { label: 'Partition', kind: 'name', cell: (row) => `${row.topic}-${row.partition}` },
      { label: 'Offset now', kind: 'number', cell: (row) => (row.before === null ? muted('none') : count(row.before)) },
      ...moreColumns,
    ]),
    offsets.length > ROWS_SHOWN && muted(`And ${plural(offsets.length - ROWS_SHOWN, 'more partition')}.`),
  ];
}
