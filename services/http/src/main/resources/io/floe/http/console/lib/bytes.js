// Binary data as hexadecimal and Base64.

const BYTES_PER_LINE = 16;

/** @param {string} base64 */
export function fromBase64(base64) {
  return Uint8Array.from(atob(base64), (character) => character.charCodeAt(0));
}

/** @param {Uint8Array} bytes */
export function toBase64(bytes) {
  return btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(''));
}

/**
 * Reads pairs of hexadecimal digits, with any white space between them; null if it is not that.
 * @param {string} text
 */
export function fromHex(text) {
  const digits = text.replace(/\s/g, '');
  if (digits.length % 2 !== 0 || /[^0-9a-f]/i.test(digits)) return null;
  return Uint8Array.from(digits.match(/../g) ?? [], (pair) => parseInt(pair, 16));
}

/** @param {Uint8Array} bytes */
export function toHex(bytes) {
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join(' ');
}

/**
 * Lines of position, bytes and ASCII, as `hexdump -C` prints them.
 * @param {Uint8Array} bytes
 */
export function hexDump(bytes) {
  const lines = [];
  for (let position = 0; position < bytes.length; position += BYTES_PER_LINE) {
    const line = bytes.subarray(position, position + BYTES_PER_LINE);
    const hex = `${toHex(line.subarray(0, 8)).padEnd(23)}  ${toHex(line.subarray(8)).padEnd(23)}`;
    const ascii = Array.from(line, (byte) => (byte >= 0x20 && byte < 0x7f ? String.fromCharCode(byte) : '.'));
    lines.push(`${position.toString(16).padStart(8, '0')}  ${hex}  |${ascii.join('')}|`);
  }
  return lines.join('\n');
}
