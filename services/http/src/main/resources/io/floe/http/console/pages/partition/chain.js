// Draws a chain of segments from old to new, with a lane for each node that holds a replica.
// It is a table, so a screen reader names the segment and the node of each replica.

import { h } from '../../lib/dom.js';
import { bytes, count, plural } from '../../lib/format.js';
import { badge } from '../../ui/content.js';
import { icon } from '../../ui/icons.js';
import { nodeLink } from '../../ui/links.js';
import { scrollable } from '../../ui/table.js';

/** @import { IconName } from '../../ui/icons.js' */
/** @typedef {Schema<'Segment'>} Segment */
/** @typedef {keyof typeof REPLICA_STATES} ReplicaState */

/** @satisfies {Record<string, {label: string, icon: IconName, meaning: string}>} */
const REPLICA_STATES = /** @type {const} */ ({
  writer: { label: 'Writer', icon: 'pen', meaning: 'appends to the open segment' },
  follower: { label: 'Follower', icon: 'down', meaning: 'keeps up with the writer' },
  sealed: { label: 'Replica', icon: 'lock', meaning: 'holds a sealed segment' },
  lagging: { label: 'Lagging', icon: 'warning', meaning: 'is behind the writer' },
  down: { label: 'Down', icon: 'neutral', meaning: 'its node is unreachable' },
  lost: { label: 'Lost', icon: 'critical', meaning: 'its disk was wiped or its node removed' },
});

/** @param {Segment} segment */
export function segmentBadge({ state, damaged, rewritten, tier }) {
  if (damaged) return badge('critical', 'Damaged');
  if (state === 'sealing') return badge('warning', 'Sealing');
  if (tier === 'remote' || tier === 'archive') return badge('neutral', tier === 'remote' ? 'Evicted' : 'Archive', 'lock');
  return state === 'open' ? badge('info', 'Open', 'pen') : badge('neutral', rewritten ? 'Rewritten' : 'Sealed', 'lock');
}

/**
 * @param {Schema<'SegmentPage'>} page segments, the newest first
 */
export function chain({ items, gaps, next }) {
  const segments = items.toReversed();
  const first = next === null ? 0 : segments[0].baseOffset;
  const last = items[0].baseOffset;
  /** @type {Array<{offset: number, segment?: Segment, gap?: Schema<'Gap'>}>} */
  const links = [
    ...segments.map((segment) => ({ offset: segment.baseOffset, segment })),
    ...gaps.filter((gap) => gap.toOffset >= first && gap.fromOffset < last).map((gap) => ({ offset: gap.fromOffset, gap })),
  ].sort((one, other) => one.offset - other.offset);
  const nodes = [...new Set(segments.flatMap(({ replicas }) => replicas.map(({ node }) => node)))].sort((one, other) => one - other);
  const states = new Set(segments.flatMap((segment) => segment.replicas.map((replica) => replicaState(segment, replica))));

  return h('div', { class: 'chain' },
    scrollable('Segment chain', h('table', { 'aria-label': 'Replicas by node and segment' },
      h('thead', {}, h('tr', {}, h('td'), links.map(({ segment, gap }) => (segment ? segmentHeading(segment) : gap && gapHeading(gap))))),
      h('tbody', {}, nodes.map((node) => h('tr', { 'data-key': node },
        h('th', { scope: 'row' }, nodeLink(node)),
        links.map(({ segment }) => h('td', {}, segment && replicaOn(node, segment)))))))),
    h('ul', { class: 'chain-legend', 'aria-label': 'Legend' }, [...states].sort().reverse().map((state) =>
      h('li', {}, chip(state), REPLICA_STATES[state].meaning))));
}

/** @param {Segment} segment */
function segmentHeading(segment) {
  const { id, state, damaged, baseOffset, endOffset } = segment;
  let offsets = `from ${count(baseOffset)}`;
  if (endOffset !== null) offsets = endOffset > baseOffset ? `${count(baseOffset)} – ${count(endOffset - 1)}` : 'no records';
  return h('th', { scope: 'col', 'data-key': id }, h('div', { class: `link ${damaged ? 'damaged' : state}` },
    h('strong', {}, `Segment ${id}`), h('span', { class: 'detail' }, offsets), segmentBadge(segment)));
}

/** @param {Schema<'Gap'>} gap */
function gapHeading({ fromOffset, toOffset, reason }) {
  return h('th', { scope: 'col', 'data-key': `gap-${fromOffset}` }, h('div', { class: 'link gap', title: reason },
    h('strong', {}, plural(toOffset - fromOffset, 'offset')), h('span', { class: 'detail' }, reason), badge('warning', 'Gap')));
}

/**
 * @param {number} node
 * @param {Segment} segment
 */
function replicaOn(node, segment) {
  const replica = segment.replicas.find((each) => each.node === node);
  return replica ? chip(replicaState(segment, replica), replica.sizeBytes) : h('span', { class: 'visually-hidden' }, 'No replica');
}

/**
 * @param {Segment} segment
 * @param {Schema<'SegmentReplica'>} replica
 * @returns {ReplicaState}
 */
function replicaState({ state, writer }, { node, status, lagging }) {
  if (status !== 'live') return status;
  if (state === 'sealed') return 'sealed';
  if (lagging) return 'lagging';
  return node === writer ? 'writer' : 'follower';
}

/**
 * @param {ReplicaState} state
 * @param {number | null} [sizeBytes]
 */
function chip(state, sizeBytes) {
  const { label, icon: iconName } = REPLICA_STATES[state];
  return h('span', { class: `replica ${state}` }, icon(iconName), label, sizeBytes != null && h('small', {}, bytes(sizeBytes)));
}
