import assert from 'node:assert/strict';
import { test } from 'node:test';
import { diffLines } from '../../main/resources/io/floe/http/console/lib/diff.js';

const SIGNS = { same: '', removed: '-', added: '+' };

/**
 * @param {string} before
 * @param {string} after
 */
function diff(before, after) {
  return diffLines([...before], [...after]).map(({ kind, text }) => SIGNS[kind] + text).join(' ');
}

test('keeps the longest common lines', () => {
  assert.equal(diff('abcd', 'abcd'), 'a b c d');
  assert.equal(diff('abcde', 'axcye'), 'a -b +x c -d +y e');
  assert.equal(diff('aa', 'aaa'), 'a a +a');
  assert.equal(diff('abc', 'cab'), '+c a b -c');
  assert.equal(diff('', 'a'), '+a');
});

test('replaces a long changed part whole', () => {
  const numbers = Array.from({ length: 3000 }, (_, index) => String(index));
  const lines = diffLines(['x', ...numbers, 'x'], ['y', ...numbers, 'y']);
  assert.deepEqual(lines.map(({ kind }) => kind), [...Array(3002).fill('removed'), ...Array(3002).fill('added')]);
});
