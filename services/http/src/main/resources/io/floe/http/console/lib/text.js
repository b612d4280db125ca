// Text from users, made safe to look at.

// Control characters other than tab and line feed, and characters that are invisible or reorder
// their neighbours. The joiners U+200C and U+200D stay: emoji and several scripts need them.
const HIDDEN = /(?![\t\n\u200C\u200D])[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu;

/**
 * Replaces each control, bidirectional or invisible character with a visible sign.
 * @param {string} text
 */
export function visible(text) {
  return text.replace(HIDDEN, sign);
}

/**
 * Like {@link visible}, for a name or a preview: tabs and line feeds become signs too.
 * @param {string} text
 */
export function oneLine(text) {
  return visible(text).replace(/[\t\n]/g, sign);
}

/** @param {string} character */
function sign(character) {
  const code = character.codePointAt(0) ?? 0;
  // Unicode has a picture for each C0 control character.
  if (code < 0x20) return String.fromCodePoint(0x2400 + code);
  return `‹U+${code.toString(16).toUpperCase().padStart(4, '0')}›`;
}

/**
 * Cuts a text to `length` UTF-16 units and an ellipsis, without splitting a surrogate pair.
 * @param {string} text
 * @param {number} length
 */
export function shorten(text, length) {
  if (text.length <= length) return text;
  return `${text.slice(0, length).replace(/[\uD800-\uDBFF]$/, '')}…`;
}

/**
 * Turns a constant such as `UNDER_REPLICATED` or `PreparingRebalance` into words.
 * @param {string} constant
 */
export function words(constant) {
  const lower = constant.replace(/([a-z])([A-Z])/g, '$1 $2').replace(/[_-]/g, ' ').toLowerCase();
  return capitalize(lower);
}

/**
 * Gives a message a capital and a full stop. A name such as `retention.ms` keeps its case.
 * @param {string} message
 */
export function sentence(message) {
  const text = /^[a-z]+[ ,:]/.test(message) ? capitalize(message) : message;
  return /[.?!]$/.test(text) ? text : `${text}.`;
}

/** @param {string} text */
export function capitalize(text) {
  return text.charAt(0).toUpperCase() + text.slice(1);
}
