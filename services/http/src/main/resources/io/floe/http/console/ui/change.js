// The dialog for routes that describe their effect in a sentence.

import { h } from '../lib/dom.js';
import { sentence } from '../lib/text.js';
import { notice, prose } from './content.js';
import { previewDialog } from './dialog.js';

/** @import { DialogOptions } from './dialog.js' */

/**
 * Shows the dry run of `call`, and makes the real call when the user confirms.
 * @param {DialogOptions & {
 *   call: (request: {query: {dryRun: boolean}, signal?: AbortSignal}) => Promise<Schema<'Change'>>,
 *   done: () => void,
 *   confirmation?: string,
 * }} options
 */
export function changeDialog({ call, done, ...options }) {
  previewDialog({
    ...options,
    preview: async (signal) => {
      const { message } = await call({ query: { dryRun: true }, signal });
      return {
        effect: notice(options.isDestructive ? 'warning' : 'info', h('strong', {}, 'Dry run: '), prose(message)),
        apply: async () => {
          const change = await call({ query: { dryRun: false } });
          done();
          return sentence(change.message);
        },
      };
    },
  });
}
