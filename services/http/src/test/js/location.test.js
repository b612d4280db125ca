import assert from 'node:assert/strict';
import { test } from 'node:test';
import { href, parseHref } from '../../main/resources/io/floe/http/console/lib/location.js';

test('any name survives the address', () => {
  for (const id of ['', '..', 'a/b?c#d%', '<b> +\n']) {
    assert.deepEqual(parseHref(href(['groups', id], { search: `${id}&`, after: null })), { segments: ['groups', id], query: { search: `${id}&` } });
  }
});

test('no fragment is the overview, and a malformed one is nothing', () => {
  assert.deepEqual(parseHref('')?.segments, []);
  assert.equal(parseHref('#/groups/%zz'), null);
});
