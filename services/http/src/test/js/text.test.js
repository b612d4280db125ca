import assert from 'node:assert/strict';
import { test } from 'node:test';
import { oneLine, sentence, shorten, visible, words } from '../../main/resources/io/floe/http/console/lib/text.js';

test('control, bidirectional and invisible characters become signs', () => {
  assert.equal(visible('a\u0000b\u001b[0m\r'), 'a␀b␛[0m␍');
  assert.equal(visible('invoice\u202Efdp.exe'), 'invoice‹U+202E›fdp.exe');
  assert.equal(visible('\u007f\u0085\u200b\u2066\u2028\ufeff'), '‹U+007F›‹U+0085›‹U+200B›‹U+2066›‹U+2028›‹U+FEFF›');
});

test('ordinary text in any script is unchanged', () => {
  const text = 'Grüße\n\t日本語 שלום 👩\u200d💻 <b>';
  assert.equal(visible(text), text);
});

test('a name stays on one line', () => {
  assert.equal(oneLine('a\nb\tc'), 'a␊b␉c');
});

test('shortening does not split a character', () => {
  assert.equal(shorten('abc', 3), 'abc');
  assert.equal(shorten('ab😀', 3), 'ab…');
});

test('constants become words', () => {
  assert.deepEqual(['NODE_DOWN', 'PreparingRebalance', 'create-time'].map(words), ['Node down', 'Preparing rebalance', 'Create time']);
});

test('a message becomes a sentence, and a name at its start keeps its case', () => {
  assert.deepEqual(['node 3 is down', 'retention.ms is too low', 'maxBytes is too high.'].map(sentence),
    ['Node 3 is down.', 'retention.ms is too low.', 'maxBytes is too high.']);
});
