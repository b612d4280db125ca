// One transactional id: its producer, and the partitions of its open transaction.

import { api } from '../../lib/api.js';
import { count, duration } from '../../lib/format.js';
import { href } from '../../lib/location.js';
import { Poll } from '../../lib/poll.js';
import { oneLine, shorten, words } from '../../lib/text.js';
import { badge, card, empty, figures, pageHeader } from '../../ui/content.js';
import { partitionLink, topicLink } from '../../ui/links.js';
import { live, whenLoaded } from '../../ui/live.js';
import { table } from '../../ui/table.js';

/** @import { View } from '../../lib/location.js' */

const NAME_LENGTH_MAX = 250;

/** @param {string} id */
export function transactionName(id) {
  return oneLine(shorten(id, NAME_LENGTH_MAX));
}

/** @param {Schema<'TransactionState'>} state */
export function stateBadge(state) {
  if (state === 'CompleteCommit') return badge('ok', words(state));
  return badge(state === 'Empty' || state === 'CompleteAbort' ? 'neutral' : 'info', words(state));
}

/**
 * @param {View} view
 * @param {string} id
 */
export function transactionPage(view, id) {
  const poll = new Poll(view.signal, (signal) =>
    api('get', '/v1/transactions/{transaction}', { path: { transaction: '-' }, query: { id }, signal }));
  return [
    pageHeader({
      title: transactionName(id),
      trail: [['Transactions', href(['transactions'])]],
      status: whenLoaded(poll, ({ state }) => stateBadge(state)),
    }),
    live(poll, ({ ageSeconds, timeoutMillis, producerId, producerEpoch, partitions }) => [
      card({}, figures([
        { label: 'Open for', value: duration(ageSeconds) },
        { label: 'Timeout', value: duration(timeoutMillis / 1000) },
        { label: 'Producer epoch', value: count(producerEpoch), note: `Producer id ${producerId}` },
      ])),
      card({ title: 'Partitions' }, partitions.length === 0
        ? empty('No partitions', 'The partitions of a transaction are listed while it is open.')
        : table('Partitions', partitions, (row) => `${row.topic} ${row.partition}`, [
          { label: 'Topic', kind: 'name', cell: (row) => topicLink(row.topic) },
          { label: 'Partition', cell: (row) => partitionLink(row.topic, row.partition) },
        ])),
    ]),
  ];
}
