// Links to the things that have a page.

import { h } from '../lib/dom.js';
import { href } from '../lib/location.js';
import { mayOnCluster } from '../lib/session.js';
import { oneLine, shorten } from '../lib/text.js';

/** A group's id may be thousands of characters long. */
const NAME_LENGTH_MAX = 250;

/** @param {string} name */
export function topicLink(name) {
  return h('a', { href: href(['topics', name]) }, name);
}

/**
 * @param {string} topic
 * @param {number} partition
 * @param {string} [label]
 */
export function partitionLink(topic, partition, label = `Partition ${partition}`) {
  return h('a', { href: href(['topics', topic, 'partitions', partition]) }, label);
}

/**
 * A link to the records of a partition from an offset on.
 * @param {string} topic
 * @param {number} partition
 * @param {number} offset
 * @param {string} label
 */
export function offsetLink(topic, partition, offset, label) {
  return h('a', { href: href(['topics', topic], { partition, start: 'offset', offset }) }, label);
}

/** @param {string} id */
export function groupName(id) {
  return id === '' ? '(empty id)' : oneLine(shorten(id, NAME_LENGTH_MAX));
}

/** @param {string} id */
export function groupLink(id) {
  return h('a', { href: href(['groups', id]) }, groupName(id));
}

/** @param {number} id */
export function nodeLink(id) {
  return mayOnCluster('describe')
    ? h('a', { href: href(['nodes', id]), class: 'nowrap' }, `Node ${id}`)
    : h('span', { class: 'nowrap' }, `Node ${id}`);
}
