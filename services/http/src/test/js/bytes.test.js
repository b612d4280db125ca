import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fromBase64, fromHex, hexDump, toBase64, toHex } from '../../main/resources/io/floe/http/console/lib/bytes.js';

test('every byte survives Base64 and hexadecimal', () => {
  const all = Uint8Array.from({ length: 256 }, (_, byte) => byte);
  assert.equal(toBase64(all), Buffer.from(all).toString('base64'));
  assert.deepEqual(fromBase64(toBase64(all)), all);
  assert.deepEqual(fromHex(toHex(all).toUpperCase()), all);
});

test('malformed hexadecimal is refused', () => {
  for (const text of ['f', '0x00', 'gg']) assert.equal(fromHex(text), null);
});

test('a dump has the lines of hexdump -C', () => {
  assert.equal(hexDump(Buffer.from('Hello, world!\n\u0000\u00ffab', 'latin1')),
    '00000000  48 65 6c 6c 6f 2c 20 77  6f 72 6c 64 21 0a 00 ff  |Hello, world!...|\n'
    + '00000010  61 62                                             |ab|');
});
