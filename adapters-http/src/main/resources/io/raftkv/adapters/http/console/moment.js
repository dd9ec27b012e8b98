// A past state of the store, as a user names it.

const UNIT_MILLIS = { ms: 1, s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000, w: 604_800_000 };
const DAY_MILLIS = UNIT_MILLIS.d;
const TERM = /(\d+(?:\.\d*)?|\.\d+)(ms|[smhdw])/g;
const UNIT_WORD = / ?(sec(ond)?|min(ute)?|hour|day|week)s?(?![a-z])/gi;
const TIME = /^(?:(\d{4}-\d\d-\d\d)[ T])?(\d?\d)(:\d\d(?::\d\d(?:\.\d+)?)?) ?(Z|UTC|GMT|[+-]\d\d(?::?\d\d)?)?$/i;

/** Returns the query parameter of a diff for the user's text. A time of day means the day of now. */
export function pastOf(text, now) {
  if (/^(etcd:)?\d+$/.test(text)) {
    return { revision: text };
  }
  const duration = text.replace(UNIT_WORD, (word) => word.trim()[0].toLowerCase()).replaceAll(' ', '');
  const ago = duration !== '' && duration.replace(TERM, '') === '';
  const time = TIME.exec(text.replace(/^\d{4}-\d\d-\d\d$/, '$& 0:00'));
  const millis = ago ? now - durationMillis(duration) : time && millisOf(time, now);
  if (!(millis > 0)) {
    throw new Error('This is no duration, time or revision.');
  }
  return { since: new Date(millis).toISOString() };
}

/** Returns the milliseconds of a duration, such as 1d12h or 2m3.004s. */
export function durationMillis(duration) {
  return [...duration.matchAll(TERM)]
    .reduce((sum, [, number, unit]) => sum + Math.round(number * UNIT_MILLIS[unit]), 0);
}

/** Returns a result of pastOf in words. */
export function pastText({ since, revision }) {
  if (since) {
    return zonedTime(since);
  }
  const own = BigInt(revision.replace('etcd:', '')) - (revision.startsWith('etcd:') ? 1n : 0n);
  return `revision ${own} (${own + 1n} in etcd's API)`;
}

/** Returns a local time with its offset, which tells the two passes of a repeated hour apart. */
export function zonedTime(text) {
  return new Date(text).toLocaleString(undefined, { timeZoneName: 'shortOffset' });
}

function millisOf([, date, hour, rest, zone], now) {
  const day = date ?? dayOf(now + offsetAt(now));
  const local = `${day}T${hour.padStart(2, '0')}${rest}`;
  const asUtc = Date.parse(`${local}Z`);
  if (Number.isNaN(asUtc) || dayOf(Date.parse(day)) !== day) { // Date.parse takes 30 February for March
    return NaN;
  }
  if (zone) {
    return /\d/.test(zone) ? Date.parse(local + zone.padEnd(5, '0')) : asUtc;
  }
  const offsets = [...new Set([offsetAt(asUtc - DAY_MILLIS), offsetAt(asUtc + DAY_MILLIS)])];
  const valid = offsets.filter((offset) => offsetAt(asUtc - offset) === offset);
  if (valid.length !== 1) {
    throw new Error(`This time ${valid.length === 0 ? 'does not occur' : 'occurs twice'}, because the clocks change. `
      + `Give ${offsets.map((offset) => local + offsetText(offset)).join(' or ')}.`);
  }
  return asUtc - valid[0];
}

function dayOf(millis) {
  return new Date(millis).toISOString().slice(0, 10);
}

/** Returns the milliseconds by which the local time is ahead of UTC. */
function offsetAt(millis) {
  return -new Date(millis).getTimezoneOffset() * UNIT_MILLIS.m;
}

function offsetText(offset) {
  return (offset < 0 ? '-' : '+') + new Date(Math.abs(offset)).toISOString().slice(11, 16);
}
