import assert from 'node:assert/strict';
import { test } from 'node:test';
import { bytes, compact, count, dateTime, duration, plural, sum, timestamp } from '../../main/resources/io/floe/http/console/lib/format.js';

test('an unknown value is a dash and never zero', () => {
  for (const format of [bytes, compact, count, dateTime, duration, timestamp]) assert.equal(format(null), '–');
  assert.equal(sum([null, null]), null);
  assert.equal(sum([1, null, 2]), 3);
  assert.equal(sum([]), 0);
});

test('counts have separators', () => {
  assert.equal(count(9_007_199_254_740_991), '9,007,199,254,740,991');
  assert.deepEqual([0, 1, 1200].map((each) => plural(each, 'record')), ['0 records', '1 record', '1,200 records']);
  assert.deepEqual([0.001, 0.456, 999, 12_345, 2_500_000].map(compact), ['0', '0.46', '999', '12.3K', '2.5M']);
});

test('sizes change their unit where they would round to 1,024', () => {
  assert.deepEqual([0, 1023, 1023.6, 1536, 1024 ** 2 - 1, 250 * 1024 ** 3].map(bytes), ['0 B', '1,023 B', '1 KiB', '1.5 KiB', '1 MiB', '250 GiB']);
});

test('durations have at most two units', () => {
  assert.deepEqual([0, 0.00035, 0.0009999, 0.0125, 1.54, 42.4, 59.9, 125, 3599.9, 7500, 604_800].map(duration),
    ['0 s', '350 µs', '1 ms', '12.5 ms', '1.5 s', '42 s', '1 min', '2 min 5 s', '1 h', '2 h 5 min', '7 d']);
});

test('times are local, and a number outside the calendar is shown as it is', () => {
  assert.equal(timestamp(new Date(2026, 2, 1, 4, 3, 9, 7).getTime()), '2026-03-01 04:03:09.007');
  assert.equal(timestamp(9e15), '9000000000000000');
});
