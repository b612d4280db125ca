// Creating, growing and deleting a topic.

import { api, Problem } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { duration } from '../../lib/format.js';
import { href } from '../../lib/location.js';
import { mayOnCluster } from '../../lib/session.js';
import { changeDialog } from '../../ui/change.js';
import { field, input, numberIn, select } from '../../ui/controls.js';
import { formDialog } from '../../ui/dialog.js';

const HOUR_MILLIS = 3_600_000;

export function createTopic() {
  const name = input('name', { required: true });
  const partitions = input('partitions', { type: 'number', min: 1, value: 1, required: true });
  const replicationFactor = input('replicationFactor', { type: 'number', min: 1, placeholder: 'Default' });
  const cleanup = cleanupFields();
  formDialog({
    title: 'Create topic',
    content: [
      field('Name', name, 'Letters, digits, dots, underscores and hyphens.'),
      h('div', { class: 'field-row' }, field('Partitions', partitions), field('Replication factor', replicationFactor)),
      cleanup.fields,
      h('p', { class: 'hint' }, 'You can change the topic’s settings later.'),
    ],
    submitLabel: 'Create',
    submit: async () => {
      const topic = await api('post', '/v1/topics', {
        body: {
          name: name.value.trim(),
          partitions: numberIn(partitions),
          replicationFactor: numberIn(replicationFactor),
          configs: cleanup.configs(),
        },
      });
      location.assign(href(['topics', topic.name]));
      return `Created topic ${topic.name}.`;
    },
  });
}

/**
 * The fields for `cleanup.policy` and `retention.ms`. "Default" sets nothing, so the topic follows
 * the cluster's default, also when that changes.
 */
function cleanupFields() {
  const policy = select('configs.cleanup.policy', [
    ['', 'Default'],
    ['delete', 'Delete old records'],
    ['compact', 'Compact'],
    ['compact,delete', 'Compact and delete old records'],
  ]);
  const retention = select('configs.retention.ms', [
    ['', 'Default'],
    [String(HOUR_MILLIS), '1 hour'],
    [String(24 * HOUR_MILLIS), '1 day'],
    [String(7 * 24 * HOUR_MILLIS), '7 days'],
    [String(30 * 24 * HOUR_MILLIS), '30 days'],
    ['-1', 'Forever'],
  ]);
  const retentionField = field('Keep records for', retention);

  // Retention has no effect without `delete`. While the default is unknown, it may have one.
  let defaultPolicy = 'delete';
  const update = () => {
    retentionField.hidden = !(policy.value || defaultPolicy).includes('delete');
  };
  policy.addEventListener('change', update);
  void topicDefaults().then((defaults) => {
    for (const { name, value } of defaults) {
      if (name === 'cleanup.policy') {
        defaultPolicy = value;
        policy.options[0].text = `Default (${value || 'none'})`;
      } else if (name === 'retention.ms') {
        retention.options[0].text = `Default (${Number(value) < 0 ? 'forever' : duration(Number(value) / 1000)})`;
      }
    }
    update();
  });

  return {
    fields: [
      field('Cleanup policy', policy, 'A compacted topic keeps the latest record of each key, and refuses records without a key.'),
      retentionField,
    ],
    configs: () => ({
      ...(policy.value !== '' && { 'cleanup.policy': policy.value }),
      ...(retention.value !== '' && !retentionField.hidden && { 'retention.ms': retention.value }),
    }),
  };
}

/** The cluster's topic defaults, or none if they cannot be read. A topic can be created without them. */
async function topicDefaults() {
  if (!mayOnCluster('describe_configs')) return [];
  try {
    return (await api('get', '/v1/topic-defaults', {})).configs;
  } catch (error) {
    if (error instanceof Problem) return [];
    throw error;
  }
}

/**
 * @param {Schema<'Topic'>} topic
 * @param {() => void} done
 */
export function addPartitions({ name, partitions }, done) {
  const total = input('total', { type: 'number', min: partitions + 1, value: partitions + 1, required: true });
  changeDialog({
    title: 'Add partitions',
    content: field('Total number of partitions', total,
      'Partitions cannot be removed, and new records of a key may go to another partition than its older ones.'),
    submitLabel: 'Add partitions',
    call: (request) => api('post', '/v1/topics/{topic}/partitions', { path: { topic: name }, body: { total: Number(total.value) }, ...request }),
    done,
  });
}

/** @param {string} topic */
export function deleteTopic(topic) {
  changeDialog({
    title: 'Delete topic',
    submitLabel: 'Delete topic',
    isDestructive: true,
    confirmation: topic,
    call: (request) => api('delete', '/v1/topics/{topic}', { path: { topic }, ...request }),
    done: () => location.assign(href(['topics'])),
  });
}
