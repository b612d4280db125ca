// The dialog that sends dead letters back to their topics.

import { api } from '../../lib/api.js';
import { h, patch } from '../../lib/dom.js';
import { count, plural, sum } from '../../lib/format.js';
import { oneLine } from '../../lib/text.js';
import { notice } from '../../ui/content.js';
import { previewDialog } from '../../ui/dialog.js';
import { hasConditions } from './filter.js';

/** @import { Filter } from './filter.js' */

const ORIGIN_HEADER = /^(__(dlq|connect|streams)\.errors\.|kafka_dlt-original-)topic$/;
const PROBLEMS_SHOWN = 5;

/** @param {Schema<'Record'>} record */
export function isDeadLetter({ headers }) {
  return headers.some(({ key }) => ORIGIN_HEADER.test(key ?? ''));
}

/**
 * @param {string} topic
 * @param {Filter} filter
 */
export function replay(topic, filter) {
  const progress = h('p', { class: 'muted', role: 'status' });

  /**
   * @param {boolean} dryRun
   * @param {AbortSignal} signal
   */
  async function run(dryRun, signal) {
    /** @type {Array<Schema<'ReplayStep'>>} */
    const steps = [];
    let scanned = 0;
    do {
      const step = await api('post', '/v1/topics/{topic}/replay', { path: { topic }, query: { ...filter, dryRun, cursor: steps.at(-1)?.cursor ?? undefined } });
      steps.push(step);
      scanned += step.scannedRecords;
      patch(progress, `Read ${plural(scanned, 'letter')}.`);
    } while (steps.at(-1)?.cursor && !signal.aborted);
    const targets = steps.flatMap((step) => step.targets);
    return { steps, targets, records: sum(targets.map((each) => each.records)) ?? 0, isComplete: !steps.at(-1)?.cursor };
  }

  previewDialog({
    title: `Replay the dead letters of ${topic}`,
    content: [h('p', {}, hasConditions(filter) ? 'Sends the letters that match the filter' : 'Sends all letters', ', in all partitions, back to their topics. Each is sent once.'), progress],
    submitLabel: 'Replay',
    isWide: true,
    preview: async (signal) => {
      const { steps, targets, records } = await run(true, signal);
      const already = sum(steps.map((step) => step.alreadyReplayed)) ?? 0;
      const skipped = sum(steps.map((step) => step.skipped)) ?? 0;
      return {
        effect: [
          notice('info', h('strong', {}, 'Dry run: '), records === 0 && 'There is no letter to replay.',
            [...new Map(targets.map((each) => [each.topic, each.compacted]))].map(([name, compacted]) => h('div', {},
              `${plural(sum(targets.filter((each) => each.topic === name).map((each) => each.records)) ?? 0, 'record')} would go to ${name}. Every group of that topic gets them.`,
              compacted && ' They replace newer records with their keys.')),
            already > 0 && h('div', {}, `An earlier replay has sent ${plural(already, 'letter')}.`)),
          skipped > 0 && notice('warning', `${plural(skipped, 'letter')} cannot be replayed.`,
            steps.flatMap((step) => step.problems).slice(0, PROBLEMS_SHOWN).map(({ partition, offset, reason }) =>
              h('div', {}, `Offset ${count(offset)} of partition ${partition}: ${oneLine(reason)}.`))),
        ],
        apply: records === 0 ? undefined : async () => {
          const done = await run(false, signal);
          const left = sum(done.steps.map((step) => step.skipped)) ?? 0;
          return `Replayed ${plural(done.records, 'record')}${left > 0 ? `, and skipped ${count(left)}` : ''}.${done.isComplete ? '' : ' The replay was stopped; start it again to continue.'}`;
        },
      };
    },
  });
}
