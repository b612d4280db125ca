// The Schedule tab of a topic: what it has yet to deliver.

import { api } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { bytes, count, dateTime, duration } from '../../lib/format.js';
import { Poll } from '../../lib/poll.js';
import { oneLine, words } from '../../lib/text.js';
import { badge, card, empty, figures, notice, prose } from '../../ui/content.js';
import { offsetLink, partitionLink, topicLink } from '../../ui/links.js';
import { live } from '../../ui/live.js';
import { table } from '../../ui/table.js';

/** @import { View } from '../../lib/location.js' */

/** @type {Record<Schema<'ScheduleState'>, import('../../ui/content.js').Tone>} */
const TONES = { running: 'ok', loading: 'info', waiting: 'info', failing: 'warning', unknown: 'warning', blocked: 'critical' };

/** Each partition reports as many, so these are the earliest of all. */
const NEXT_SHOWN = 5;
const PROBLEMS_SHOWN = 3;

/** @param {{pending: number, pendingExact: boolean}} row */
function pendingOf({ pending, pendingExact }) {
  return pendingExact ? count(pending) : `≥ ${count(pending)}`;
}

/**
 * @param {View} view
 * @param {Schema<'Topic'>} topic
 */
export function scheduleTab(view, { name }) {
  const poll = new Poll(view.signal, (signal) => api('get', '/v1/schedules/{topic}', { path: { topic: name }, signal }));
  return live(poll, (schedule) => {
    const problems = schedule.partitions.filter((each) => each.problem).slice(0, PROBLEMS_SHOWN);
    const next = schedule.partitions.flatMap(({ partition, next: records }) => records.map((each) => ({ partition, ...each })))
      .sort((one, other) => one.dueMillis - other.dueMillis).slice(0, NEXT_SHOWN);
    return [
      problems.length > 0 && notice(TONES[schedule.state],
        problems.map(({ partition, problem }) => h('div', {}, h('strong', {}, `Partition ${partition}: `), prose(oneLine(problem ?? ''))))),
      card({}, figures([
        { label: 'Target', value: topicLink(schedule.target), note: schedule.replacesByKey && 'A key’s later record replaces its pending one' },
        { label: 'Pending', value: pendingOf(schedule) },
        { label: 'Late by', value: duration(schedule.lateMillis / 1000) },
        { label: 'Kept from retention', value: bytes(schedule.heldBytes), note: 'An estimate' },
      ])),
      card({ title: 'Next records' }, next.length === 0
        ? empty(schedule.pendingExact ? 'Nothing is pending' : 'No pending record is known', ['Produce one with the header ', h('code', {}, 'floe.deliver.after=30m'), '.'])
        : table('Next records', next, (row) => `${row.partition} ${row.offset}`, [
          { label: 'Due', cell: (row) => dateTime(row.dueMillis) },
          { label: 'Partition', kind: 'number', cell: (row) => String(row.partition) },
          { label: 'Offset', kind: 'number', cell: (row) => offsetLink(name, row.partition, row.offset, count(row.offset)) },
        ])),
      card({ title: 'Partitions' }, table('Partitions', schedule.partitions, (row) => row.partition, [
        { label: 'Partition', cell: (row) => partitionLink(name, row.partition) },
        { label: 'State', cell: ({ state }) => badge(TONES[state], words(state)) },
        { label: 'Pending', kind: 'number', cell: pendingOf },
        { label: 'Late by', kind: 'number', isOptional: true, cell: (row) => duration(row.lateMillis / 1000) },
        { label: 'Unscanned', kind: 'number', isOptional: true, help: 'Offsets that the scan for pending records has yet to pass', cell: (row) => count(row.unscannedOffsets) },
      ])),
    ];
  });
}
