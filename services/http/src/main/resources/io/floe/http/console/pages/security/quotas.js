// The quotas of users, client ids and addresses.

import { api } from '../../lib/api.js';
import { h, patch } from '../../lib/dom.js';
import { byteRate } from '../../lib/format.js';
import { mayOnCluster } from '../../lib/session.js';
import { capitalize, oneLine } from '../../lib/text.js';
import { changeDialog } from '../../ui/change.js';
import { card, empty, muted, pageHeader } from '../../ui/content.js';
import { button, field, input, numberIn, select, shownFor } from '../../ui/controls.js';
import { formDialog } from '../../ui/dialog.js';
import { PagedList, table } from '../../ui/table.js';

/** @import { View } from '../../lib/location.js' */
/** @typedef {Schema<'Quota'>} Quota */
/** @typedef {keyof Schema<'QuotaLimits'>} Kind */

/** @type {Array<{kind: Kind, label: string, unit: string}>} */
const LIMITS = [
  { kind: 'producer_byte_rate', label: 'Produce', unit: 'bytes' },
  { kind: 'consumer_byte_rate', label: 'Fetch', unit: 'bytes' },
  { kind: 'controller_mutation_rate', label: 'Partition changes', unit: 'partitions' },
  { kind: 'request_percentage', label: 'Request time', unit: 'percent' },
  { kind: 'connection_creation_rate', label: 'New connections', unit: 'connections' },
];

/** @param {View} view */
export function quotasPage(view) {
  const refresh = () => list.poll.refresh();
  const addButton = () => mayOnCluster('alter_configs') && button('Add quota', () => addQuota(refresh), { kind: 'primary', icon: 'plus' });
  /** @type {PagedList<Schema<'QuotaPage'>>} */
  const list = new PagedList(view,
    (after, signal) => api('get', '/v1/quotas', { query: { after, limit: 50 }, signal }),
    ({ items }) => (items.length > 0
      ? quotaTable(items, refresh)
      : empty('No quotas yet', 'A quota limits how fast a user, a client id or an address may use each node.', addButton())));
  return [pageHeader({ title: 'Quotas', actions: addButton() }), card({}, list.element)];
}

/** @param {Quota} quota */
function subject({ user, clientId, ip }) {
  /** @type {Array<[string, string | null]>} */
  const parts = [['user', user], ['client id', clientId], ['address', ip]];
  return parts.flatMap(([type, name]) => (name === null ? [] : name === '' ? `each ${type}` : `${type} ${oneLine(name)}`)).join(', ');
}

/** @param {Quota} quota */
function entityOf({ user, clientId, ip }) {
  return { user: user ?? undefined, clientId: clientId ?? undefined, ip: ip ?? undefined };
}

/**
 * @param {typeof LIMITS[number]} limit
 * @param {number} value
 */
function rateText({ unit }, value) {
  return unit === 'bytes' ? byteRate(value) : `${value}${unit === 'percent' ? '%' : '/s'}`;
}

/** @param {typeof LIMITS[number]} limit */
function unitText({ unit }) {
  return unit === 'percent' ? 'Percent of a thread for Kafka requests' : `${capitalize(unit)} per second`;
}

/**
 * @param {Quota[]} quotas
 * @param {() => void} done
 */
function quotaTable(quotas, done) {
  return table('Quotas', quotas, (quota) => JSON.stringify(entityOf(quota)), [
    {
      label: 'Applies to',
      kind: 'name',
      cell: (quota) => [
        h('strong', {}, capitalize(subject(quota))),
        [quota.user, quota.clientId, quota.ip].includes('') && h('div', { class: 'detail' }, 'Unless it has its own quota'),
        LIMITS.map((limit) => {
          const value = quota.limits[limit.kind];
          return value != null && h('div', { class: 'detail narrow-only' }, `${limit.label}: ${rateText(limit, value)}`);
        }),
      ],
    },
    ...LIMITS.map((limit) => ({
      label: limit.label,
      kind: /** @type {const} */ ('number'),
      isOptional: true,
      help: `${unitText(limit)} on each node`,
      cell: (/** @type {Quota} */ { limits }) => {
        const value = limits[limit.kind];
        return value == null ? muted('not set') : rateText(limit, value);
      },
    })),
    {
      label: 'Actions',
      kind: 'actions',
      cell: (quota) => mayOnCluster('alter_configs') && [
        button('Edit', () => editQuota(quota, done), { kind: 'small', name: `Edit the quota of ${subject(quota)}` }),
        button('Remove', () => removeQuota(quota, done), { kind: 'small', name: `Remove the quota of ${subject(quota)}` }),
      ],
    },
  ]);
}

/**
 * The fields for the limits of an address, or for those of users and client ids.
 * @param {boolean} isAddress
 * @param {Quota['limits']} present
 */
function limitFields(isAddress, present) {
  const fields = LIMITS.filter(({ unit }) => (unit === 'connections') === isAddress).map((limit) => {
    const step = ['partitions', 'percent'].includes(limit.unit) ? 'any' : 1;
    const control = input(`limits.${limit.kind}`, { type: 'number', min: 0, step, value: present[limit.kind], placeholder: 'Not set' });
    const hint = h('span');
    const explain = () => patch(hint, limit.unit === 'bytes' && control.value !== '' ? byteRate(Number(control.value)) : unitText(limit));
    control.addEventListener('input', explain);
    explain();
    return { kind: limit.kind, control, element: field(limit.label, control, hint) };
  });
  return {
    element: h('div', { class: 'field-row' }, fields.map(({ element }) => element)),
    /** An empty field removes only a limit that the user has seen. */
    read: () => Object.fromEntries(fields.map(({ kind, control }) => [kind, numberIn(control) ?? (present[kind] == null ? undefined : null)])),
  };
}

/** @param {() => void} done */
function addQuota(done) {
  const type = select('type', [['user', 'A user'], ['clientId', 'A client id'], ['both', 'A user with a client id'], ['ip', 'An IP address']]);
  const [user, clientId, ip] = ['user', 'clientId', 'ip'].map((name) => input(name, { placeholder: 'Each' }));
  const ofClient = limitFields(false, {});
  const ofAddress = limitFields(true, {});
  /** @param {HTMLInputElement} control */
  const nameIn = (control) => (control.disabled ? undefined : control.value.trim());
  formDialog({
    title: 'Add quota',
    isWide: true,
    content: [
      h('div', { class: 'field-row' },
        field('Applies to', type),
        shownFor(type, ['user', 'both'], field('User', user)),
        shownFor(type, ['clientId', 'both'], field('Client id', clientId)),
        shownFor(type, ['ip'], field('IP address', ip))),
      shownFor(type, ['user', 'clientId', 'both'], ofClient.element),
      shownFor(type, ['ip'], ofAddress.element),
      h('p', { class: 'hint' }, 'An empty name is the default for each that has no quota of its own. Each node applies the limits by itself, to all protocols together.'),
    ],
    submitLabel: 'Add',
    submit: async () => {
      const limits = (type.value === 'ip' ? ofAddress : ofClient).read();
      await api('patch', '/v1/quotas', { body: { user: nameIn(user), clientId: nameIn(clientId), ip: nameIn(ip), limits } });
      done();
      return 'Added the quota.';
    },
  });
}

/**
 * @param {Quota} quota
 * @param {() => void} done
 */
function editQuota(quota, done) {
  const limits = limitFields(quota.ip !== null, quota.limits);
  changeDialog({
    title: `Quota of ${subject(quota)}`,
    isWide: true,
    content: limits.element,
    submitLabel: 'Save',
    call: (request) => api('patch', '/v1/quotas', { body: { ...entityOf(quota), limits: limits.read() }, ...request }),
    done,
  });
}

/**
 * @param {Quota} quota
 * @param {() => void} done
 */
function removeQuota(quota, done) {
  changeDialog({
    title: 'Remove quota',
    submitLabel: 'Remove quota',
    isDestructive: true,
    call: ({ query, signal }) => api('delete', '/v1/quotas', { query: { ...entityOf(quota), ...query }, signal }),
    done,
  });
}
