// Creating, growing and deleting a topic.

import { api } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { href } from '../../lib/location.js';
import { changeDialog } from '../../ui/change.js';
import { field, input, numberIn, select } from '../../ui/controls.js';
import { formDialog } from '../../ui/dialog.js';

const HOUR_MILLIS = 3_600_000;

export function createTopic() {
  const name = input('name', { required: true });
  const partitions = input('partitions', { type: 'number', min: 1, value: 1, required: true });
  const replicationFactor = input('replicationFactor', { type: 'number', min: 1, placeholder: 'Default' });
  const retention = select('retention', [
    ['', 'Default'],
    [String(HOUR_MILLIS), '1 hour'],
    [String(24 * HOUR_MILLIS), '1 day'],
    [String(7 * 24 * HOUR_MILLIS), '7 days'],
    [String(30 * 24 * HOUR_MILLIS), '30 days'],
    ['-1', 'Forever'],
  ]);
  formDialog({
    title: 'Create topic',
    content: [
      field('Name', name, 'Letters, digits, dots, underscores and hyphens.'),
      h('div', { class: 'field-row' }, field('Partitions', partitions), field('Replication factor', replicationFactor)),
      field('Keep records for', retention, 'You can change this and all other settings later.'),
    ],
    submitLabel: 'Create',
    submit: async () => {
      const topic = await api('post', '/v1/topics', {
        body: {
          name: name.value.trim(),
          partitions: numberIn(partitions),
          replicationFactor: numberIn(replicationFactor),
          configs: retention.value === '' ? {} : { 'retention.ms': retention.value },
        },
      });
      location.assign(href(['topics', topic.name]));
      return `Created topic ${topic.name}.`;
    },
  });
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
