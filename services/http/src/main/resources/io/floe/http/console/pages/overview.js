// The first page: is the cluster healthy, what flows through it, and who is behind.

import { api } from '../lib/api.js';
import { cluster, health, traffic } from '../lib/cluster.js';
import { h } from '../lib/dom.js';
import { byteRate, bytes, count, duration, plural, rate, sum } from '../lib/format.js';
import { href } from '../lib/location.js';
import { Poll } from '../lib/poll.js';
import { mayOnCluster } from '../lib/session.js';
import { chart } from '../ui/chart.js';
import { card, empty, figures, pageHeader } from '../ui/content.js';
import { findingList, verdict } from '../ui/findings.js';
import { icon } from '../ui/icons.js';
import { live } from '../ui/live.js';
import { groupTable, incompleteNotice } from './groups/table.js';

/** @import { View } from '../lib/location.js' */

const GROUPS_SHOWN = 5;

/** @param {View} view */
export function overviewPage({ signal }) {
  traffic.subscribe(() => cluster.notify(), signal);
  const groups = new Poll(signal, (round) =>
    api('get', '/v1/groups', { query: { sort: 'lagSeconds', limit: GROUPS_SHOWN }, signal: round }));
  return [
    pageHeader({ title: 'Overview' }),
    mayOnCluster('describe') && card({}, live(health, healthSummary, signal)),
    card({}, live(cluster, keyFigures, signal)),
    mayOnCluster('describe') && charts(signal),
    card({ title: 'Groups furthest behind', aside: h('a', { href: href(['groups'], { sort: 'lagSeconds' }) }, 'All groups') },
      live(groups, (page) => [
        incompleteNotice(page),
        page.items.length > 0
          ? groupTable(page.items)
          : page.complete && empty('No consumer groups', 'A group appears when a consumer joins it or commits an offset.'),
      ])),
  ];
}

/** @param {Schema<'Health'>} report */
function healthSummary(report) {
  const { tone, label } = verdict(report);
  return [
    h('div', { class: `verdict ${tone}` }, icon(tone), h('div', {},
      h('h2', {}, `The cluster is ${label.toLowerCase()}`),
      h('p', {}, report.healthy
        ? 'All nodes are up, and all partitions can be written and read.'
        : 'These findings need attention. The worst comes first.'))),
    report.findings.length > 0 && findingList(report.findings),
  ];
}

/** @param {Schema<'Cluster'>} summary */
function keyFigures({ nodes, liveNodes, metadataLeader, topics, partitions, segments }) {
  if (!mayOnCluster('describe')) {
    return figures([
      { label: 'Nodes up', value: `${liveNodes} of ${nodes}` },
      { label: 'Topics', value: h('a', { href: href(['topics']) }, count(topics)), note: 'That you may see' },
      { label: 'Partitions', value: count(partitions), note: plural(segments, 'segment') },
    ]);
  }
  const statistics = traffic.value?.after.nodes;
  /** @param {'diskFreeBytes' | 'diskSizeBytes' | 'connections'} name */
  const total = (name) => statistics && sum(statistics.map((node) => node[name]));
  return figures([
    {
      label: 'Nodes up',
      value: h('a', { href: href(['nodes']) }, `${liveNodes} of ${nodes}`),
      note: metadataLeader === null ? 'No metadata leader' : `Metadata leader: node ${metadataLeader}`,
    },
    { label: 'Topics', value: h('a', { href: href(['topics']) }, count(topics)), note: 'Including internal ones' },
    { label: 'Partitions', value: count(partitions), note: plural(segments, 'segment') },
    { label: 'Free disk', value: bytes(total('diskFreeBytes')), note: total('diskSizeBytes') && `of ${bytes(total('diskSizeBytes'))}` },
    { label: 'Connections', value: count(total('connections')), note: 'From clients' },
  ]);
}

/** @param {AbortSignal} signal */
function charts(signal) {
  const throughput = chart({ title: 'Throughput', labels: ['In', 'Out'], format: byteRate, idleMax: 1024, isBinary: true }, signal);
  const records = chart({ title: 'Records', labels: ['In'], format: rate, idleMax: 4 }, signal);
  const latency = chart({ title: 'Append latency', labels: ['Mean'], format: duration, idleMax: 0.001 }, signal);
  const element = h('div', { class: 'charts' }, throughput.element, records.element, latency.element);
  traffic.subscribe(() => element.classList.toggle('stale', traffic.problem !== undefined), signal);
  traffic.onValue(({ history }) => {
    const times = history.map(({ millis }) => millis);
    /** @param {'inBytes' | 'outBytes' | 'inRecords'} name */
    const series = (name) => history.map(({ flow }) => flow?.[name] ?? null);
    throughput.show(times, series('inBytes'), series('outBytes'));
    records.show(times, series('inRecords'));
    latency.show(times, history.map(({ latencySeconds }) => latencySeconds));
  }, signal);
  return element;
}
