// One subject: a version's schema, its difference from another version, and its references.

import { api } from '../../lib/api.js';
import { diffLines } from '../../lib/diff.js';
import { h } from '../../lib/dom.js';
import { count, plural } from '../../lib/format.js';
import { layOutJson } from '../../lib/json.js';
import { href } from '../../lib/location.js';
import { Poll } from '../../lib/poll.js';
import { oneLine, words } from '../../lib/text.js';
import { card, figures, muted, notice, pageHeader, tag } from '../../ui/content.js';
import { button, field, select } from '../../ui/controls.js';
import { live, whenLoaded } from '../../ui/live.js';
import { table } from '../../ui/table.js';
import { FORMATS, registerSchema } from './register.js';

/** @import { View } from '../../lib/location.js' */
/** @typedef {Schema<'SchemaVersion'>} Version */

/** A schema's line is an element only in a difference, which shows this many. */
const DIFFERENCE_LINES_MAX = 5000;

/**
 * @param {View} view
 * @param {string} name
 */
export function subjectPage(view, name) {
  const poll = new Poll(view.signal, (signal) => load(view, name, signal));
  /** @param {Event} event */
  const choose = ({ target }) => {
    if (!(target instanceof HTMLSelectElement)) return;
    view.update({ [target.name]: target.value }, 'push');
    poll.refresh();
  };
  return [
    pageHeader({
      title: name,
      trail: [['Schemas', href(['schemas'])]],
      actions: whenLoaded(poll, ({ shown }) => button('New version', () => registerSchema({ name, format: shown.format, text: editable(shown) }), { icon: 'plus' })),
    }),
    live(poll, ({ subject, shown, base }) => {
      /** @type {Array<[string, string]>} */
      const options = subject.versions.toReversed().map(({ version, deleted }) => [String(version), `Version ${version}${deleted ? ' (deleted)' : ''}`]);
      return [
        card({}, figures([
          { label: 'Format', value: FORMATS[shown.format] },
          { label: 'Schema id', value: String(shown.id), note: `Version ${shown.version}` },
          { label: 'Compatibility', value: words(subject.compatibility) },
          { label: 'Mode', value: subject.mode },
        ])),
        card({ title: 'Schema' },
          h('div', { class: 'toolbar', onchange: choose },
            field('Show', select('version', options, String(shown.version))),
            options.length > 1 && field('Compare with', select('base', [['', 'Nothing'], ...options], String(base?.version ?? '')))),
          shown.deleted && notice('info', 'This version is soft-deleted. Its records can still be decoded.'),
          base ? difference(base, shown) : source(lines(shown).join('\n'))),
        links('References', shown.references),
        links('Referenced by', shown.referencedBy),
        versions(subject),
      ];
    }),
  ];
}

/**
 * @param {View} view
 * @param {string} name
 * @param {AbortSignal} signal
 */
async function load({ query }, name, signal) {
  const subject = await api('get', '/v1/subjects/{subject}', { path: { subject: name }, signal });
  /** @param {string | number} version */
  const get = (version) => api('get', '/v1/subjects/{subject}/versions/{version}', { path: { subject: name, version: Number(version) }, signal });
  const newest = subject.versions.findLast(({ deleted }) => !deleted) ?? subject.versions[subject.versions.length - 1];
  const [shown, base] = await Promise.all([get(query.version ?? newest.version), query.base ? get(query.base) : null]);
  return { subject, shown, base };
}

/** @param {Version} version */
function lines({ format, schema }) {
  const tokens = format === 'PROTOBUF' ? null : layOutJson(schema);
  return (tokens?.map(({ text }) => text).join('') ?? schema).trimEnd().split('\n');
}

/**
 * A schema with references is edited as the registry's JSON, which holds them.
 * @param {Version} version
 */
function editable(version) {
  const { format: schemaType, schema, references } = version;
  return references.length > 0 ? JSON.stringify({ schemaType, schema, references }, null, 2) : lines(version).join('\n');
}

/** @param {import('../../lib/dom.js').Child} content */
function source(content) {
  return h('pre', { class: 'schema', tabindex: 0, role: 'group', 'aria-label': 'Schema' }, content);
}

/**
 * @param {Version} base
 * @param {Version} shown
 */
function difference(base, shown) {
  /** @param {Version} version */
  const withReferences = (version) => [
    ...version.references.map((each) => oneLine(`// references ${each.name}: version ${each.version} of ${each.subject}`)),
    ...lines(version),
  ];
  const all = diffLines(withReferences(base), withReferences(shown));
  const changed = all.filter(({ kind }) => kind !== 'same');
  const added = changed.filter(({ kind }) => kind === 'added').length;
  const isLong = all.length > DIFFERENCE_LINES_MAX;
  return [
    h('div', { class: 'summary', role: 'status' },
      `From version ${base.version} to ${shown.version}: `,
      changed.length === 0 ? 'no changes.' : `${plural(added, 'line')} added, ${count(changed.length - added)} removed.`,
      isLong && ` Only changed lines are shown, up to ${count(DIFFERENCE_LINES_MAX)}.`),
    source((isLong ? changed.slice(0, DIFFERENCE_LINES_MAX) : all).map(({ kind, text }) => {
      if (kind === 'same') return h('span', {}, `  ${text}\n`);
      return kind === 'added' ? h('ins', {}, `+ ${text}\n`) : h('del', {}, `- ${text}\n`);
    })),
  ];
}

/**
 * @param {string} title
 * @param {Array<{name?: string, subject: string, version: number}>} rows
 */
function links(title, rows) {
  return rows.length > 0 && card({ title }, table(title, rows, (row) => `${row.name} ${row.subject} ${row.version}`, [
    {
      label: 'Subject',
      kind: 'name',
      cell: ({ name, subject, version }) => [
        h('a', { href: href(['schemas', subject], { version }) }, oneLine(subject)), name && muted(` as ${oneLine(name)}`)],
    },
    { label: 'Version', kind: 'number', cell: (row) => String(row.version) },
  ]));
}

/** @param {Schema<'Subject'>} subject */
function versions({ name, versions: all }) {
  const rows = all.map((each, index) => ({ ...each, previous: all[index - 1]?.version })).toReversed();
  return card({ title: 'Versions' }, table('Versions', rows, (row) => row.version, [
    { label: 'Version', cell: ({ version, deleted }) => [h('a', { href: href(['schemas', name], { version }) }, `Version ${version}`), deleted && tag('deleted')] },
    { label: 'Schema id', kind: 'number', cell: (row) => String(row.id) },
    { label: 'Format', isOptional: true, cell: (row) => FORMATS[row.format] },
    {
      label: 'Changes',
      cell: ({ version, previous }) => previous && h('a', { href: href(['schemas', name], { version, base: previous }) }, `Since version ${previous}`),
    },
  ]));
}
