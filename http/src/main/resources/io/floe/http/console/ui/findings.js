// The findings of /v1/health.

import { h } from '../lib/dom.js';
import { count } from '../lib/format.js';
import { capitalize, words } from '../lib/text.js';
import { badge, muted } from './content.js';
import { nodeLink, partitionLink } from './links.js';

/** @import { Tone } from './content.js' */

const PARTITIONS_SHOWN = 6;

/** @type {Record<Schema<'Finding'>['severity'], [Tone, string]>} */
const SEVERITIES = { ERROR: ['critical', 'Error'], WARN: ['warning', 'Warning'], INFO: ['info', 'Note'] };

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

/** @param {Array<Schema<'Finding'>>} findings */
export function findingList(findings) {
  return h('ul', { class: 'findings', 'aria-label': 'Findings' }, findings.map((finding) =>
    h('li', { 'data-key': `${finding.kind} ${finding.nodes}` },
      h('div', {}, badge(...SEVERITIES[finding.severity])),
      h('div', {},
        h('h3', {}, words(finding.kind)),
        h('p', {}, prose(finding.what)),
        finding.advice && h('p', { class: 'muted' }, prose(finding.advice)),
        subjects(finding)))));
}

/**
 * A sentence in which commands stand between backquotes.
 * @param {string} text
 */
export function prose(text) {
  return capitalize(text).split('`').map((part, index) => (index % 2 === 1 ? h('code', {}, part) : part));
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
