// The findings of /v1/health.

import { h } from '../lib/dom.js';
import { count } from '../lib/format.js';
import { words } from '../lib/text.js';
import { badge, muted, prose } from './content.js';
import { nodeLink, partitionLink } from './links.js';

/** @import { Tone } from './content.js' */

const PARTITIONS_SHOWN = 6;

/** @type {Record<Schema<'Finding'>['severity'], [Tone, string]>} */
const SEVERITIES = { ERROR: ['critical', 'Error'], WARN: ['warning', 'Warning'], INFO: ['info', 'Note'] };

/** The kinds whose names do not read as a title. */
const TITLES = new Map([
  ['UNDER_REPLICATED', 'Under-replicated'],
  ['QUORUM_BELOW_MIN_INSYNC', 'Quorum below min.insync.replicas'],
  ['LAGGING', 'Lagging replica'],
  ['ONE_RACK', 'All replicas in one rack'],
  ['QUORUM_LOST', 'Metadata quorum lost'],
  ['ADDRESS_SHARED', 'Nodes advertise the same address'],
  ['LISTENER_SHARED', 'Nodes advertise the same address on one listener'],
  ['ADDRESS_LOOPBACK', 'A node advertises a loopback address'],
  ['FACTOR_LOWERED', 'Fewer nodes than the replication factor'],
  ['TOPIC_DEFAULTS_DIFFER', 'Nodes have different topic defaults'],
  ['UNPROTECTED', 'Ports without security'],
]);

/**
 * The cluster's health in a word.
 * @param {Schema<'Health'>} health
 * @returns {{tone: Tone, label: string}}
 */
export function verdict({ healthy, findings }) {
  if (healthy) return { tone: 'ok', label: 'Healthy' };
  return findings.some(({ severity }) => severity === 'ERROR')
    ? { tone: 'critical', label: 'Unhealthy' }
    : { tone: 'warning', label: 'Degraded' };
}

/**
 * One entry for each kind of finding. One fault often causes several of a kind, so all but the
 * first are folded away.
 * @param {Array<Schema<'Finding'>>} findings
 */
export function findingList(findings) {
  const kinds = [...new Set(findings.map(({ kind }) => kind))];
  return h('ul', { class: 'findings', 'aria-label': 'Findings' }, kinds.map((kind) => {
    const [first, ...others] = findings.filter((finding) => finding.kind === kind);
    return h('li', { 'data-key': kind },
      h('div', {}, badge(...SEVERITIES[first.severity])),
      h('div', {},
        h('h3', {}, TITLES.get(kind) ?? words(kind)),
        description(first),
        others.length > 0 && h('details', {},
          h('summary', {}, `${count(others.length)} more of this kind`), others.map(description))));
  }));
}

/** @param {Schema<'Finding'>} finding */
function description(finding) {
  return h('div', { class: 'finding' },
    h('p', {}, prose(finding.what)),
    finding.advice && h('p', { class: 'muted' }, prose(finding.advice)),
    subjects(finding));
}

/** @param {Schema<'Finding'>} finding */
function subjects({ nodes, partitions, partitionCount }) {
  const shown = partitions.slice(0, PARTITIONS_SHOWN);
  return nodes.length + shown.length > 0 && h('p', { class: 'subjects' },
    nodes.map(nodeLink),
    shown.map((name) => {
      const dash = name.lastIndexOf('-');
      return partitionLink(name.slice(0, dash), Number(name.slice(dash + 1)), name);
    }),
    partitionCount > shown.length && muted(`and ${count(partitionCount - shown.length)} more`));
}
