// One node: its load, addresses and findings, and the operator's actions on it.

import { api } from '../../lib/api.js';
import { health, traffic } from '../../lib/cluster.js';
import { byteRate, count, dateTime, rate, UNKNOWN } from '../../lib/format.js';
import { href } from '../../lib/location.js';
import { Poll } from '../../lib/poll.js';
import { mayOnCluster } from '../../lib/session.js';
import { changeDialog } from '../../ui/change.js';
import { card, facts, figures, pageHeader } from '../../ui/content.js';
import { button } from '../../ui/controls.js';
import { findingList } from '../../ui/findings.js';
import { live, whenLoaded } from '../../ui/live.js';
import { diskUsage, drainButton, flowOf, roleName, safeToStop, stateBadge, statisticsOf } from './parts.js';

/** @import { View } from '../../lib/location.js' */

/**
 * @param {View} view
 * @param {number} id
 */
export function nodePage({ signal }, id) {
  const poll = new Poll(signal, (round) => api('get', '/v1/nodes/{node}', { path: { node: id }, signal: round }));
  traffic.subscribe(() => poll.notify(), signal);
  return [
    pageHeader({
      title: `Node ${id}`,
      trail: [['Nodes', href(['nodes'])]],
      status: whenLoaded(poll, stateBadge),
      actions: whenLoaded(poll, (node) => mayOnCluster('alter') && actions(node, () => poll.refresh())),
    }),
    whenLoaded(health, ({ findings }) => {
      const own = findings.filter(({ nodes }) => nodes.includes(id));
      return own.length > 0 && card({ title: 'Findings' }, findingList(own));
    }, signal),
    live(poll, details),
  ];
}

/** @param {Schema<'Node'>} node */
function details(node) {
  const statistics = statisticsOf(node.id);
  const flow = flowOf(node.id);
  return [
    card({}, figures([
      { label: 'Leaders', value: count(node.leaders), note: 'Partitions that it leads' },
      { label: 'Replicas', value: count(node.openReplicas + node.sealedReplicas), note: `${count(node.openReplicas)} open, ${count(node.sealedReplicas)} sealed` },
      { label: 'Bytes in', value: byteRate(flow?.inBytes), note: `Records: ${rate(flow?.inRecords)}` },
      { label: 'Bytes out', value: byteRate(flow?.outBytes) },
      { label: 'Connections', value: count(statistics?.connections) },
    ])),
    card({ title: 'Details' }, facts([
      ['Safe to stop', safeToStop(node)],
      ['Disk', diskUsage(node.id)],
      ['Rack', node.rack ?? 'None'],
      ['Metadata role', roleName(node)],
      ['Metadata entries behind', count(node.metadataLagEntries)],
      ['Kafka listeners', node.kafkaListeners.map(({ name, address }) => `${address} (${name})`).join(', ') || 'None'],
      ['Native address', node.nativeAddress ?? 'None'],
      ['Replication address', node.dataAddress ?? 'None'],
      ['Version', statistics?.version ?? UNKNOWN],
      ['Started', dateTime(statistics?.startTime)],
    ])),
  ];
}

/**
 * @param {Schema<'Node'>} node
 * @param {() => void} done
 */
function actions(node, done) {
  const path = { node: node.id };
  return [
    node.live && node.role === 'voter' && button('Make metadata leader', () => changeDialog({
      title: `Make node ${node.id} the metadata leader`,
      submitLabel: 'Transfer leadership',
      call: (request) => api('put', '/v1/nodes/{node}/leadership', { path, ...request }),
      done,
    })),
    node.live && node.role === 'observer' && button('Make voter', () => changeDialog({
      title: `Make node ${node.id} a voter`,
      submitLabel: 'Make voter',
      call: (request) => api('put', '/v1/nodes/{node}/voter', { path, ...request }),
      done,
    })),
    drainButton(node, done),
    node.drained && button('Remove', () => changeDialog({
      title: `Remove node ${node.id}`,
      submitLabel: 'Remove node',
      isDestructive: true,
      confirmation: String(node.id),
      call: (request) => api('delete', '/v1/nodes/{node}', { path, ...request }),
      done: () => location.assign(href(['nodes'])),
    }), { kind: 'danger' }),
  ];
}
