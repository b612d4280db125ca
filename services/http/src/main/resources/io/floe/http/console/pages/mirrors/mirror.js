// One mirror: its lag, its topics, and what it does not copy.

import { api } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { byteRate, count, duration, UNKNOWN } from '../../lib/format.js';
import { href } from '../../lib/location.js';
import { Poll } from '../../lib/poll.js';
import { capitalize, oneLine } from '../../lib/text.js';
import { badge, card, empty, facts, figures, notice, pageHeader, prose } from '../../ui/content.js';
import { topicLink } from '../../ui/links.js';
import { live, whenLoaded } from '../../ui/live.js';
import { table } from '../../ui/table.js';

/** @import { View } from '../../lib/location.js' */

const TONES = /** @type {const} */ ({ mirroring: 'ok', paused: 'neutral', failed: 'critical', promoted: 'info' });
const TOPICS_SHOWN = 200;
const NOTES_SHOWN = 20;

/** @param {Schema<'MirrorState'>} state */
export function stateBadge(state) {
  return badge(TONES[state], capitalize(state));
}

/**
 * @param {View} view
 * @param {string} name
 */
export function mirrorPage(view, name) {
  const poll = new Poll(view.signal, (signal) => api('get', '/v1/mirrors/{mirror}', { path: { mirror: name }, signal }));
  return [
    pageHeader({ title: name, trail: [['Mirrors', href(['mirrors'])]], status: whenLoaded(poll, ({ state }) => stateBadge(state)) }),
    live(poll, (mirror) => {
      const problems = notes(mirror, 'problems');
      const notCopied = notes(mirror, 'notCopied');
      return [
        problems.length > 0 && notice(mirror.state === 'failed' ? 'critical' : 'warning', lines(problems, name)),
        card({}, figures([
          { label: 'Lag', value: count(mirror.lagRecords), note: 'records' },
          { label: 'Behind', value: duration(mirror.lagSeconds) },
          { label: 'Last contact', value: ago(mirror.contactAgeSeconds) },
        ])),
        card({ title: 'Topics' }, topics(mirror)),
        notCopied.length > 0 && card({ title: 'Not copied' }, notice('info', lines(notCopied, name))),
        card({ title: 'Source' }, source(mirror)),
      ];
    }),
  ];
}

/** @param {number | null} seconds */
function ago(seconds) {
  return seconds === null ? UNKNOWN : `${duration(seconds)} ago`;
}

/**
 * @param {Schema<'Mirror'>} mirror
 * @param {'problems' | 'notCopied'} kind
 */
function notes(mirror, kind) {
  return [...mirror[kind], ...mirror.mirrorTopics.flatMap((topic) => topic[kind].map((text) => `topic ${topic.name}: ${text}`))];
}

/**
 * @param {string[]} texts
 * @param {string} name
 */
function lines(texts, name) {
  const more = texts.length > NOTES_SHOWN ? [`'floe mirror status ${name}' lists ${texts.length - NOTES_SHOWN} more`] : [];
  return [...texts.slice(0, NOTES_SHOWN), ...more].map((text) => h('div', {}, prose(oneLine(text))));
}

/**
 * Failed topics first, and then those that are furthest behind.
 * @param {Schema<'Mirror'>} mirror
 */
function topics({ mirrorTopics }) {
  if (mirrorTopics.length === 0) return empty('No topics yet', 'A topic appears when the source has one that matches.');
  const shown = mirrorTopics.length <= TOPICS_SHOWN ? mirrorTopics : [...mirrorTopics]
    .sort((a, b) => Number(b.state === 'failed') - Number(a.state === 'failed') || (b.lagRecords ?? 0) - (a.lagRecords ?? 0))
    .slice(0, TOPICS_SHOWN);
  return [
    table('Topics', shown, (row) => row.name, [
      { label: 'Topic', kind: 'name', cell: (row) => topicLink(row.name) },
      { label: 'State', cell: (row) => stateBadge(row.state) },
      { label: 'Partitions', kind: 'number', isOptional: true, cell: (row) => count(row.partitions) },
      { label: 'Lag', kind: 'number', cell: (row) => count(row.lagRecords) },
      { label: 'Behind', kind: 'number', cell: (row) => duration(row.lagSeconds) },
      { label: 'Last contact', kind: 'number', isOptional: true, cell: (row) => ago(row.contactAgeSeconds) },
    ]),
    shown.length < mirrorTopics.length && notice('info', `These are the ${shown.length} of ${count(mirrorTopics.length)} topics that are furthest behind.`),
  ];
}

/** @param {Schema<'Mirror'>} mirror */
function source(mirror) {
  /** @param {string | null} text */
  const code = (text) => (text === null ? 'None' : h('code', {}, oneLine(text)));
  return facts([
    ['Servers', code(mirror.source)],
    ['Cluster id', code(mirror.sourceClusterId)],
    ['Profile', code(mirror.sourceProfile)],
    ['Topics', code(mirror.topics)],
    ['Excluded', code(mirror.exclude)],
    ['Groups', code(mirror.groups)],
    ['ACLs', mirror.acls ? 'Copied' : 'Not copied'],
    ['Rate limit', mirror.rateBytes === 0 ? 'None' : byteRate(mirror.rateBytes)],
  ]);
}
