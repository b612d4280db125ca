import assert from 'node:assert/strict';
import { test } from 'node:test';
import { layOutJson } from '../../main/resources/io/floe/http/console/lib/json.js';

/** @param {string} text */
const laidOut = (text) => layOutJson(text)?.map((token) => token.text).join('');

test('the layout is that of JSON.stringify', () => {
  const value = { a: [1, { b: null }, [], {}], 'c:,"{': 'x\\"]\\', d: true, e: '\u2028' };
  assert.equal(laidOut(JSON.stringify(value)), JSON.stringify(value, null, 2));
});

test('numbers, escapes, key order and duplicate keys are kept', () => {
  assert.equal(laidOut(' {"2":12345678901234567890, "1":1.50E+3,"1":"\\u0041"}\n'),
    '{\n  "2": 12345678901234567890,\n  "1": 1.50E+3,\n  "1": "\\u0041"\n}');
});

test('tokens have their kind', () => {
  assert.deepEqual(layOutJson('{"k":["v",-1,false]}')?.map(({ kind }) => kind).filter((kind) => kind !== 'plain'),
    ['key', 'string', 'number', 'literal']);
});

test('other text is not JSON', () => {
  for (const text of ['', '42', '"text"', '{"cut":', '{a:1}', '[1] x']) assert.equal(layOutJson(text), null);
});

test('deep nesting does not inflate the output', () => {
  const text = `${'['.repeat(2000)}${']'.repeat(2000)}`;
  assert.ok((laidOut(text)?.length ?? Infinity) < 100 * text.length);
});
