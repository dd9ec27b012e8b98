// Formats numbers, times and sizes for people.

const NUMBER = new Intl.NumberFormat('en');
const RATE = new Intl.NumberFormat('en', { maximumSignificantDigits: 3 });
const TIME = new Intl.DateTimeFormat('en-GB', { timeStyle: 'medium' });
const MOMENT = new Intl.DateTimeFormat('en-GB', { dateStyle: 'medium', timeStyle: 'short' });
const SIZES = ['bytes', 'KiB', 'MiB', 'GiB', 'TiB'];
const SPANS = [['d', 86_400], ['h', 3_600], ['m', 60], ['s', 1]];

/** Formats a whole number, with commas. */
export function count(number) {
  return NUMBER.format(number);
}

/** Formats a number with its noun, in the singular or plural. */
export function many(number, one, several = `${one}s`) {
  return `${count(number)} ${number === 1 ? one : several}`;
}

/** Formats a number with three significant digits, or a dash for null. */
export function rate(number) {
  return number === null ? '–' : RATE.format(number);
}

/** Formats a share as a percentage. */
export function percent(share) {
  return share === null ? '–' : `${RATE.format(share * 100)} %`;
}

/** Formats a size in bytes with a suitable unit. */
export function bytes(number) {
  let unit = 0;
  let left = number;
  while (left >= 1024 && unit < SIZES.length - 1) {
    left /= 1024;
    unit += 1;
  }
  return unit === 0 ? many(number, 'byte') : `${RATE.format(left)} ${SIZES[unit]}`;
}

/** Formats a duration, given in seconds, in s, ms or µs. */
export function latency(seconds) {
  if (seconds === null) {
    return '–';
  }
  if (seconds >= 1) {
    return `${RATE.format(seconds)} s`;
  }
  return seconds >= 0.001 ? `${RATE.format(seconds * 1e3)} ms` : `${RATE.format(seconds * 1e6)} µs`;
}

/** Formats a remaining time with its two largest units. */
export function remaining(millis) {
  let seconds = Math.max(0, Math.ceil(millis / 1000));
  const parts = [];
  for (const [unit, length] of SPANS) {
    if (seconds >= length || parts.length > 0) {
      parts.push(`${Math.floor(seconds / length)}${unit}`);
      seconds %= length;
    }
  }
  return parts.length === 0 ? '0s' : parts.slice(0, 2).join(' ');
}

/** Describes how long a key lives, given its deadline and its lease. Each can be null. */
export function lifeOf({ deadline, lease }) {
  if (deadline !== null) {
    return remaining(deadline - Date.now());
  }
  return lease === null ? 'for ever' : 'as long as its lease';
}

/** Formats the author of a change: its user, and the API key after a slash. */
export function authorOf(change) {
  const { author, api_key: apiKey } = change;
  return apiKey === undefined ? author ?? '–' : `${author}/${apiKey}`;
}

/** Formats the time of day. */
export function time(millis) {
  return TIME.format(millis);
}

/** Formats an RFC 3339 time from the API, or "never" for null. */
export function moment(text) {
  return text === null ? 'never' : MOMENT.format(Date.parse(text));
}
