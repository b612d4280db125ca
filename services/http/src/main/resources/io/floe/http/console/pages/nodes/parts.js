// What the list of nodes and a node's page both show.

import { api } from '../../lib/api.js';
import { traffic } from '../../lib/cluster.js';
import { h } from '../../lib/dom.js';
import { bytes, UNKNOWN } from '../../lib/format.js';
import { clusterFlow } from '../../lib/rates.js';
import { changeDialog } from '../../ui/change.js';
import { badge, meter } from '../../ui/content.js';
import { button } from '../../ui/controls.js';

/** @typedef {Schema<'Node'>} NodeInfo */

const ROLES = { leader: 'Leader', voter: 'Voter', observer: 'Observer' };

/** @param {NodeInfo} node */
export function stateBadge({ live, draining, drained }) {
  if (!live) return badge('critical', draining ? 'Down, draining' : 'Down');
  if (drained) return badge('neutral', 'Drained');
  return draining ? badge('info', 'Draining') : badge('ok', 'Up');
}

/** @param {NodeInfo} node */
export function safeToStop(node) {
  if (!node.live) return UNKNOWN;
  return node.safeToStop ? badge('ok', 'Yes') : badge('warning', 'No');
}

/** @param {NodeInfo} node */
export function roleName({ role }) {
  return role === null ? UNKNOWN : ROLES[role];
}

/** @param {number} id */
export function statisticsOf(id) {
  return traffic.value?.after.nodes.find((node) => node.id === id);
}

/** @param {number} id */
export function flowOf(id) {
  return traffic.value && clusterFlow(traffic.value.before, traffic.value.after, id);
}

/** @param {number} id */
export function diskUsage(id) {
  const { diskFreeBytes, diskSizeBytes } = statisticsOf(id) ?? {};
  if (diskFreeBytes == null || !diskSizeBytes) return UNKNOWN;
  const used = 1 - diskFreeBytes / diskSizeBytes;
  const tone = used >= 0.95 ? 'critical' : used >= 0.85 ? 'warning' : 'info';
  return h('div', { class: 'usage' }, `${Math.round(used * 100)}% used, ${bytes(diskFreeBytes)} free`, meter(used, tone));
}

/**
 * Starts or stops draining.
 * @param {NodeInfo} node
 * @param {() => void} done
 * @param {'small'} [kind]
 */
export function drainButton({ id, draining }, done, kind) {
  const label = draining ? 'Stop draining' : 'Drain';
  const title = `${label} node ${id}`;
  return button(label, () => changeDialog({
    title,
    content: h('p', {}, draining
      ? 'The node takes leaders and replicas again.'
      : 'The node’s leaders and replicas move to the other nodes, so that it can be removed. A restart needs no draining.'),
    submitLabel: label,
    isDestructive: !draining,
    call: (request) => api(draining ? 'delete' : 'put', '/v1/nodes/{node}/drain', { path: { node: id }, ...request }),
    done,
  }), { kind, name: title });
}
