// A topic's settings, and the dialogs that change them.

import { api } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { bytes, duration } from '../../lib/format.js';
import { Poll } from '../../lib/poll.js';
import { denial, may, mayOnCluster } from '../../lib/session.js';
import { changeDialog } from '../../ui/change.js';
import { card, muted, prose, tag } from '../../ui/content.js';
import { button, field, input, select } from '../../ui/controls.js';
import { denied, live } from '../../ui/live.js';
import { table } from '../../ui/table.js';

/** @import { View } from '../../lib/location.js' */
/** @typedef {Schema<'TopicSetting'>} Setting */
/** @typedef {(change: () => Schema<'TopicConfigChange'>) => Pick<Parameters<typeof changeDialog>[0], 'call' | 'done'>} Alter */

const LONG_MAX = '9223372036854775807';

/**
 * @param {View} view
 * @param {Schema<'Topic'>} topic
 */
export function settingsTab(view, topic) {
  if (!may('describe_configs', topic)) return card({}, denied(denial('describe_configs', 'topic')));
  const mayEdit = !topic.internal && may('alter_configs', topic);
  const path = { topic: topic.name };
  const poll = new Poll(view.signal, (signal) => api('get', '/v1/topics/{topic}/config', { path, signal }));
  return live(poll, ({ version, replicationFactor, configs }) => {
    /**
     * The version makes the node refuse a change if another one was made since the dialog opened.
     * @type {Alter}
     */
    const alter = (change) => ({
      call: (request) => api('patch', '/v1/topics/{topic}/config', { path, body: { ...change(), version }, ...request }),
      done: () => poll.refresh(),
    });
    /**
     * @param {string} label
     * @param {Setting[]} settings
     */
    const settingsTable = (label, settings) => table(label, settings, (setting) => setting.name, [
      {
        label: 'Setting',
        kind: 'name',
        cell: (setting) => [
          h('span', { class: 'mono' }, setting.name.split(/(?=\.)/).map((part) => [part, h('wbr')])),
          h('div', { class: 'detail optional' }, prose(setting.description)),
          setting.note && h('div', { class: 'detail caution' }, prose(setting.note)),
        ],
      },
      { label: 'Value', kind: 'value', cell: shownValue },
      { label: 'Actions', kind: 'actions', cell: (setting) => mayEdit && button('Edit', () => edit(setting, alter), { kind: 'small', name: `Edit ${setting.name}` }) },
    ]);
    const effective = configs.filter((setting) => setting.hasEffect).sort((one, other) => Number(other.set) - Number(one.set));
    const ignored = configs.filter((setting) => !setting.hasEffect);
    return [
      card({
        title: 'Settings',
        aside: mayEdit && mayOnCluster('alter') && button(`Replication factor: ${replicationFactor}`, () => editFactor(replicationFactor, alter), { kind: 'small', icon: 'pen' }),
      }, settingsTable('Settings', effective)),
      ignored.length > 0 && card({}, h('details', {},
        h('summary', {}, `Kafka settings that Floe accepts without effect (${ignored.length})`),
        settingsTable('Settings without effect', ignored))),
    ];
  });
}

/** @param {Setting} setting */
function shownValue({ name, value, set, source }) {
  const meaning = readable(name, value);
  return [
    h('span', { class: 'mono' }, value === '' ? muted('empty') : value),
    set && tag('changed'),
    (source === 'cluster' || source === 'file') && tag(`${source} default`),
    meaning && h('div', { class: 'detail' }, meaning),
  ];
}

/**
 * A value in milliseconds or bytes, in a larger unit.
 * @param {string} name
 * @param {string} value
 */
function readable(name, value) {
  if (value === LONG_MAX) return 'No limit';
  if (!/\.(ms|bytes)$/.test(name) || !/^-?\d+$/.test(value)) return '';
  const amount = Number(value);
  if (amount === -1) return 'No limit';
  if (amount <= 0) return '';
  return name.endsWith('.ms') ? duration(amount / 1000) : bytes(amount);
}

/**
 * @param {Setting} setting
 * @param {Alter} alter
 */
function edit({ name, value, defaultValue, set, type, allowed, description }, alter) {
  const choices = type === 'boolean' ? ['true', 'false'] : allowed;
  const current = set ? value : '';
  const control = choices.length > 0 && type !== 'list'
    ? select(`configs.${name}`, [['', `Default (${defaultValue})`], ...choices.map((each) => /** @type {[string, string]} */ ([each, each]))], current)
    : input(`configs.${name}`, { value: current, placeholder: `Default (${defaultValue})` });
  const hint = h('span');
  const explain = () => hint.replaceChildren(readable(name, control.value.trim() || defaultValue));
  control.addEventListener('input', explain);
  explain();
  changeDialog({
    title: `Edit ${name}`,
    content: [h('p', {}, prose(description)), field('Value', control, [/\.(ms|bytes)$/.test(name) && `Takes a unit, as in ${name.endsWith('.ms') ? '3d or 12h' : '500MB or 1GiB'}. `, hint])],
    submitLabel: 'Save',
    ...alter(() => ({ configs: { [name]: control.value.trim() || null } })),
  });
}

/**
 * @param {number} current
 * @param {Alter} alter
 */
function editFactor(current, alter) {
  const control = input('replicationFactor', { type: 'number', min: 1, value: current, required: true });
  changeDialog({
    title: 'Change the replication factor',
    content: field('Replication factor', control),
    submitLabel: 'Save',
    ...alter(() => ({ replicationFactor: Number(control.value) })),
  });
}
