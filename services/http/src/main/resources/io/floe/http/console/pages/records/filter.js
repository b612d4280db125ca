// The conditions that select records, as in `floe consume`.

import { h } from '../../lib/dom.js';
import { field, input, select } from '../../ui/controls.js';

/** @typedef {{search?: string, key?: string, header?: string[], field?: string[], ignoreCase?: boolean}} Filter */

/** @param {Filter} filter */
export function hasConditions(filter) {
  return Object.keys(filter).length > 0;
}

export class FilterFields {
  /** @param {Record<string, string | undefined>} query as `address()` has written it */
  constructor(query) {
    this.search = input('search', { type: 'search', maxlength: 256, value: query.search, placeholder: 'Text in key, value or headers' });
    this.key = input('key', { maxlength: 1024, value: query.key, placeholder: 'The whole key' });
    this.header = input('header', { maxlength: 1024, value: query.header, placeholder: 'source=web' });
    this.field = input('field', { maxlength: 1024, value: query.field, placeholder: 'customer.name=Ada' });
    this.case = select('case', [['', 'Any'], ['match', 'As typed']], query.case);
    this.more = h('div', { class: 'conditions', hidden: !(query.key ?? query.header ?? query.field ?? query.case) },
      field('Exact key', this.key), field('Header', this.header), field('JSON field', this.field), field('Letter case', this.case));
  }

  /** @returns {Filter} the parameters of a route; none if there is no condition */
  value() {
    /** @type {Filter} */
    const filter = {};
    if (this.search.value) filter.search = this.search.value;
    if (this.key.value) filter.key = this.key.value;
    if (this.header.value) filter.header = [this.header.value];
    if (this.field.value) filter.field = [this.field.value];
    return hasConditions(filter) ? { ...filter, ignoreCase: this.case.value === '' } : filter;
  }

  address() {
    return { search: this.search.value, key: this.key.value, header: this.header.value, field: this.field.value, case: this.case.value };
  }
}
