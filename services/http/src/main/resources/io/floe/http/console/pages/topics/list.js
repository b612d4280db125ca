// The list of topics. The node filters and pages it, so its length does not matter here.

import { api } from '../../lib/api.js';
import { byteRate, bytes, count, plural, rate } from '../../lib/format.js';
import { session } from '../../lib/session.js';
import { pollTopicTraffic } from '../../lib/topic-traffic.js';
import { card, empty, muted, pageHeader, tag } from '../../ui/content.js';
import { button } from '../../ui/controls.js';
import { topicLink } from '../../ui/links.js';
import { whenLoaded } from '../../ui/live.js';
import { PagedList, table } from '../../ui/table.js';
import { createTopic } from './dialogs.js';

/** @import { View } from '../../lib/location.js' */

const PAGE_SIZE = 50;

/** @param {View} view */
export function topicsPage(view) {
  const createButton = () => session.value?.canCreateTopics && button('Create topic', createTopic, { kind: 'primary', icon: 'plus' });
  /** @type {PagedList<Schema<'TopicPage'>>} */
  const list = new PagedList(view,
    (after, signal) => api('get', '/v1/topics', { query: { search: view.query.search, after, limit: PAGE_SIZE }, signal }),
    ({ items, total }) => {
      const { search } = view.query;
      const hasNoOwnTopic = !search && items.length === total && items.every((topic) => topic.internal);
      return [
        items.length > 0 && topicTable(items),
        hasNoOwnTopic && (session.value?.canCreateTopics
          ? empty('No topics yet', 'Create one here, with the floe command, or with any Kafka client.', createButton())
          : empty('No topics that you may see', 'An administrator can grant access with an ACL.')),
        search && items.length === 0 && empty('No matching topics', `No topic’s name contains “${search}”.`),
      ];
    });

  // The list does not wait for the statistics, which a silent node delays.
  const names = () => list.poll.value?.page.items.map((topic) => topic.name) ?? [];
  const traffic = pollTopicTraffic(view.signal, names);
  let asked = '';
  list.poll.subscribe(() => {
    if (asked !== names().join()) traffic.refresh();
    asked = names().join();
  });
  traffic.subscribe(() => list.poll.notify());

  /** @param {Array<Schema<'Topic'>>} topics */
  function topicTable(topics) {
    /** @param {Schema<'Topic'>} topic */
    const of = (topic) => (traffic.problem ? undefined : traffic.value?.get(topic.name));
    return table('Topics', topics, (topic) => topic.name, [
      { label: 'Name', kind: 'name', cell: (topic) => [topicLink(topic.name), topic.internal && tag('internal')] },
      { label: 'Partitions', kind: 'number', cell: (topic) => count(topic.partitions) },
      { label: 'Replicas', kind: 'number', isOptional: true, cell: (topic) => count(topic.replicas) },
      { label: 'Records in', kind: 'number', isOptional: true, cell: (topic) => rate(of(topic)?.flow?.inRecords) },
      { label: 'Bytes in', kind: 'number', isOptional: true, cell: (topic) => byteRate(of(topic)?.flow?.inBytes) },
      { label: 'Bytes out', kind: 'number', isOptional: true, cell: (topic) => byteRate(of(topic)?.flow?.outBytes) },
      { label: 'Size', kind: 'number', help: 'All replicas on the nodes that answer', cell: (topic) => bytes(of(topic)?.sizeBytes) },
    ]);
  }

  return [
    pageHeader({ title: 'Topics', actions: createButton() }),
    card({ aside: [list.searchBox('Search topics'), whenLoaded(list.poll, ({ page }) => muted(plural(page.total, 'topic')))] },
      list.element),
  ];
}
