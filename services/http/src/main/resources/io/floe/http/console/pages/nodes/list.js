// The list of nodes.

import { api } from '../../lib/api.js';
import { traffic } from '../../lib/cluster.js';
import { h } from '../../lib/dom.js';
import { byteRate, count, plural } from '../../lib/format.js';
import { mayOnCluster } from '../../lib/session.js';
import { words } from '../../lib/text.js';
import { card, notice, pageHeader } from '../../ui/content.js';
import { button } from '../../ui/controls.js';
import { previewDialog } from '../../ui/dialog.js';
import { nodeLink } from '../../ui/links.js';
import { PagedList, table } from '../../ui/table.js';
import { diskUsage, drainButton, flowOf, roleName, safeToStop, stateBadge } from './parts.js';

/** @import { View } from '../../lib/location.js' */

const MOVES_SHOWN = 100;

/** @param {View} view */
export function nodesPage(view) {
  const refresh = () => list.poll.refresh();
  /** @type {PagedList<Schema<'NodePage'>>} */
  const list = new PagedList(view,
    (after, signal) => api('get', '/v1/nodes', { query: { after }, signal }),
    ({ items }) => table('Nodes', items, (node) => node.id, [
      { label: 'Node', cell: (node) => [nodeLink(node.id), node.rack && ` in ${node.rack}`, h('div', { class: 'detail optional' }, node.kafkaListeners[0]?.address)] },
      { label: 'State', cell: stateBadge },
      { label: 'Metadata role', isOptional: true, cell: roleName },
      { label: 'Disk', isOptional: true, cell: (node) => diskUsage(node.id) },
      { label: 'Leaders', kind: 'number', isOptional: true, help: 'Partitions that the node leads', cell: (node) => count(node.leaders) },
      { label: 'Replicas', kind: 'number', isOptional: true, help: 'Replicas of open and sealed segments', cell: (node) => count(node.openReplicas + node.sealedReplicas) },
      { label: 'Bytes in', kind: 'number', isOptional: true, cell: (node) => byteRate(flowOf(node.id)?.inBytes) },
      { label: 'Safe to stop', help: 'Stop only one node at a time', cell: safeToStop },
      { label: 'Actions', kind: 'actions', cell: (node) => mayOnCluster('alter') && drainButton(node, refresh, 'small') },
    ]));
  traffic.subscribe(() => list.poll.notify(), view.signal);
  return [pageHeader({ title: 'Nodes', actions: mayOnCluster('alter') && button('Rebalance', rebalance) }), card({}, list.element)];
}

function rebalance() {
  previewDialog({
    title: 'Rebalance the cluster',
    content: h('p', {}, 'Moves leaders and replicas so that the nodes carry equal shares.'),
    submitLabel: 'Rebalance',
    isWide: true,
    preview: async (signal) => {
      const { total, moves } = await api('post', '/v1/rebalance', { query: { dryRun: true }, signal });
      if (total === 0) return { effect: notice('ok', 'The cluster is balanced. There is nothing to move.') };
      return {
        effect: [
          notice('info', h('strong', {}, 'Dry run: '), plural(total, 'move'), total > MOVES_SHOWN && `; the first ${MOVES_SHOWN} are listed`, '.'),
          table('Moves', moves.slice(0, MOVES_SHOWN), (move) => `${move.segment} ${move.kind} ${move.from}`, [
            { label: 'Partition', kind: 'name', cell: (move) => `${move.topic}-${move.partition}` },
            { label: 'Move', cell: (move) => words(move.kind) },
            { label: 'From', cell: (move) => `Node ${move.from}` },
            { label: 'To', cell: (move) => `Node ${move.to}` },
          ]),
        ],
        apply: async () => `Started a rebalance with ${plural((await api('post', '/v1/rebalance', {})).total, 'move')}.`,
      };
    },
  });
}
