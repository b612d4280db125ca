// The dialog that registers a schema after its compatibility check.

import { api } from '../../lib/api.js';
import { h } from '../../lib/dom.js';
import { href } from '../../lib/location.js';
import { oneLine, sentence } from '../../lib/text.js';
import { muted, notice, prose } from '../../ui/content.js';
import { field, input, select } from '../../ui/controls.js';
import { previewDialog } from '../../ui/dialog.js';

export const FORMATS = { AVRO: 'Avro', PROTOBUF: 'Protobuf', JSON: 'JSON Schema' };

/** @param {{name?: string, format?: string, text?: string}} start */
export function registerSchema({ name, format: firstFormat, text }) {
  const subject = input('subject', { required: true, value: name, placeholder: 'orders-value' });
  const format = select('format', Object.entries(FORMATS), firstFormat);
  const schema = h('textarea', { name: 'schema', rows: 12, spellcheck: 'false' }, text);
  previewDialog({
    title: 'Register a schema',
    content: [h('div', { class: 'field-row' }, field('Subject', subject), field('Format', format)), field('Schema', schema)],
    submitLabel: 'Register',
    isWide: true,
    preview: async (signal) => {
      if (schema.value.trim() === '') return { effect: muted('Paste a schema to check it.') };
      const request = { path: { subject: subject.value.trim() }, body: { format: /** @type {keyof typeof FORMATS} */ (format.value), schema: schema.value } };
      const { incompatibilities, warnings } = await api('post', '/v1/subjects/{subject}/versions', { ...request, query: { dryRun: true }, signal });
      if (incompatibilities.length > 0) {
        return { effect: notice('critical', h('strong', {}, 'Not compatible.'), incompatibilities.map((each) => h('div', {}, sentence(oneLine(each))))) };
      }
      return {
        effect: [
          notice('ok', 'The schema is valid, and passes the subject’s compatibility check.'),
          warnings.length > 0 && notice('warning', warnings.map((each) => h('div', {}, prose(each)))),
        ],
        apply: async () => {
          const { version, id } = await api('post', '/v1/subjects/{subject}/versions', request);
          location.assign(href(['schemas', request.path.subject], { version }));
          return `The schema is version ${version}, with id ${id}.`;
        },
      };
    },
  });
}
