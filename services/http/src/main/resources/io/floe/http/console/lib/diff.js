// The difference between two texts, line by line.

/** @typedef {{kind: 'same' | 'removed' | 'added', text: string}} Line */

/** Beyond this many pairs of lines, the changed part is shown as replaced whole. */
const PAIRS_MAX = 4_000_000;

/**
 * @param {string[]} before
 * @param {string[]} after
 * @returns {Line[]}
 */
export function diffLines(before, after) {
  const shorter = Math.min(before.length, after.length);
  let head = 0;
  while (head < shorter && before[head] === after[head]) head++;
  let tail = 0;
  while (head + tail < shorter && before.at(-1 - tail) === after.at(-1 - tail)) tail++;
  return [
    ...marked('same', before.slice(0, head)),
    ...changes(before.slice(head, before.length - tail), after.slice(head, after.length - tail)),
    ...marked('same', before.slice(before.length - tail)),
  ];
}

/**
 * @param {Line['kind']} kind
 * @param {string[]} texts
 */
function marked(kind, texts) {
  return texts.map((text) => ({ kind, text }));
}

/**
 * Keeps the longest common subsequence.
 * @param {string[]} before
 * @param {string[]} after
 */
function changes(before, after) {
  if (before.length * after.length > PAIRS_MAX) return [...marked('removed', before), ...marked('added', after)];
  const width = after.length + 1;
  const common = new Uint16Array((before.length + 1) * width);
  for (let i = before.length - 1; i >= 0; i--) {
    for (let j = after.length - 1; j >= 0; j--) {
      const at = i * width + j;
      common[at] = before[i] === after[j] ? common[at + width + 1] + 1 : Math.max(common[at + width], common[at + 1]);
    }
  }
  /** @type {Line[]} */
  const lines = [];
  for (let i = 0, j = 0; i < before.length || j < after.length;) {
    const at = i * width + j;
    if (i < before.length && before[i] === after[j]) {
      lines.push({ kind: 'same', text: before[i++] });
      j++;
    } else if (j === after.length || (i < before.length && common[at + width] >= common[at + 1])) {
      lines.push({ kind: 'removed', text: before[i++] });
    } else {
      lines.push({ kind: 'added', text: after[j++] });
    }
  }
  return lines;
}
