// Numbers and times as people read them. An unknown value is shown as a dash.

export const UNKNOWN = '–';

/** @typedef {number | null | undefined} Amount */

const WHOLE = new Intl.NumberFormat('en-US', { maximumFractionDigits: 0 });
const SHORT = new Intl.NumberFormat('en-US', { maximumSignificantDigits: 3 });
const COMPACT = new Intl.NumberFormat('en-US', { maximumSignificantDigits: 3, notation: 'compact' });
const BYTE_UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB', 'EiB'];

/** @param {Amount} value */
export function count(value) {
  return value == null ? UNKNOWN : WHOLE.format(value);
}

/**
 * A number of records that was derived from offsets, of which compaction leaves some without one.
 * @param {Amount} offsets
 * @param {boolean | undefined} isSparse
 */
export function recordCount(offsets, isSparse) {
  return isSparse && offsets ? `≤ ${count(offsets)}` : count(offsets);
}

/** @param {Amount} fraction from 0 to 1 */
export function percent(fraction) {
  return fraction == null ? UNKNOWN : `${Math.round(fraction * 100)}%`;
}

/**
 * A count with its noun: "1 record", "2 records".
 * @param {number} value
 * @param {string} noun
 */
export function plural(value, noun) {
  return `${count(value)} ${noun}${value === 1 ? '' : 's'}`;
}

/**
 * Three significant digits: "12.3K".
 * @param {Amount} value
 */
export function compact(value) {
  if (value == null) return UNKNOWN;
  return COMPACT.format(Math.round(value * 100) / 100);
}

/** @param {Amount} value */
export function bytes(value) {
  if (value == null) return UNKNOWN;
  let unit = 0;
  let scaled = value;
  while (scaled >= 1023.5 && unit < BYTE_UNITS.length - 1) {
    scaled /= 1024;
    unit++;
  }
  return `${(unit === 0 || scaled >= 100 ? WHOLE : SHORT).format(scaled)} ${BYTE_UNITS[unit]}`;
}

/** @param {Amount} value bytes per second */
export function byteRate(value) {
  return value == null ? UNKNOWN : `${bytes(value)}/s`;
}

/** @param {Amount} value events per second */
export function rate(value) {
  return value == null ? UNKNOWN : `${compact(value)}/s`;
}

/**
 * A duration in its two largest units: "350 µs", "1.5 s", "2 h 5 min".
 * @param {Amount} seconds
 */
export function duration(seconds) {
  if (seconds == null) return UNKNOWN;
  if (seconds <= 0) return '0 s';
  if (seconds < 0.0009995) return `${SHORT.format(seconds * 1e6)} µs`;
  if (seconds < 0.9995) return `${SHORT.format(seconds * 1e3)} ms`;
  if (seconds < 59.5) return `${seconds < 10 ? Math.round(seconds * 10) / 10 : Math.round(seconds)} s`;
  const whole = Math.round(seconds);
  if (whole < 3600) return twoUnits(whole, 60, 'min', 's');
  if (whole < 86400) return twoUnits(Math.floor(whole / 60), 60, 'h', 'min');
  return twoUnits(Math.floor(whole / 3600), 24, 'd', 'h');
}

/**
 * @param {number} amount in the small unit
 * @param {number} perLarge
 * @param {string} large
 * @param {string} small
 */
function twoUnits(amount, perLarge, large, small) {
  const rest = amount % perLarge;
  return `${count(Math.floor(amount / perLarge))} ${large}${rest === 0 ? '' : ` ${rest} ${small}`}`;
}

/**
 * @param {number} value
 * @param {number} [digits]
 */
function padded(value, digits = 2) {
  return String(value).padStart(digits, '0');
}

/**
 * The local time of day: "14:03:09".
 * @param {number} millis since 1970
 */
export function clock(millis) {
  const date = new Date(millis);
  return [date.getHours(), date.getMinutes(), date.getSeconds()].map((part) => padded(part)).join(':');
}

/**
 * The local date and time: "2026-03-01 14:03:09".
 * @param {Amount} millis since 1970
 */
export function dateTime(millis) {
  if (millis == null) return UNKNOWN;
  const date = new Date(millis);
  // A producer may send any 64-bit timestamp, and a Date holds only some of them.
  if (Number.isNaN(date.getTime())) return String(millis);
  return `${date.getFullYear()}-${padded(date.getMonth() + 1)}-${padded(date.getDate())} ${clock(millis)}`;
}

/**
 * {@link dateTime} with milliseconds.
 * @param {Amount} millis since 1970
 */
export function timestamp(millis) {
  const fraction = new Date(millis ?? NaN).getMilliseconds();
  return Number.isNaN(fraction) ? dateTime(millis) : `${dateTime(millis)}.${padded(fraction, 3)}`;
}

/**
 * Adds up the known values; null if there are values and none is known.
 * @param {Amount[]} values
 */
export function sum(values) {
  const known = values.filter((value) => value != null);
  return known.length === 0 && values.length > 0 ? null : known.reduce((total, value) => total + value, 0);
}
