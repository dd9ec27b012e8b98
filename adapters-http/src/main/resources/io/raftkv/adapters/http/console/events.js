// Watches changes. EventSource cannot be used, because it cannot send credentials.

import { ask, isLeft, sentence } from './api.js';
import { parseJson } from './names.js';
import { seen, wait } from './poll.js';

/** The longest silence of a working stream: the server sends a message every ten seconds. */
const SILENCE_MILLIS_MAX = 25_000;
const PAUSE_MILLIS = 1_000;
const PAUSE_MILLIS_MAX = 15_000;

/**
 * Watches until the signal aborts. After a broken connection, the watch resumes after the last
 * event. A hidden page holds no connection, because a browser opens only six for all its tabs.
 *
 * @param query the parameters of GET /watch
 * @param hear called with {change}, with {live: true or false}, and with {gap} if the history no
 *     longer has some changes: the first revision that it still has
 */
export async function follow(query, signal, hear) {
  let last = null;
  let from = {};
  let pause = PAUSE_MILLIS;
  while (!signal.aborted) {
    await seen(signal);
    try {
      const headers = last === null ? {} : { 'Last-Event-ID': last };
      await listen({ ...query, ...from }, headers, signal, (event) => {
        pause = PAUSE_MILLIS;
        last = event.id ?? last;
        hear(event.name === 'watch' ? { change: event.data } : { live: true });
      });
    } catch (fault) {
      if (signal.aborted) {
        return;
      }
      if (fault.code === 'compacted') {
        last = null;
        from = { start_revision: fault.details.oldest_revision };
        hear({ gap: fault.details.oldest_revision });
      } else if (fault.status >= 400 && fault.status < 500 && fault.status !== 401) {
        throw fault; // 401 is not final: the watch resumes after a new sign-in
      }
    }
    hear({ live: false });
    await wait(pause, signal);
    pause = Math.min(2 * pause, PAUSE_MILLIS_MAX);
  }
}

/**
 * Passes each key with the prefix to take, all as of one revision, as kvcli export reads them.
 * Resolves to that revision, or to null if the keys are in several shards, which each have their own.
 */
export async function readAll(prefix, take) {
  let last = null;
  await listen({ prefix, send_initial_value: true }, {}, new AbortController().signal, (event, end) => {
    if (last === null && event.name === 'watch') {
      take(event.data);
    } else if (last === null && event.name === 'progress') { // this event follows the last key
      last = event;
      end();
    }
  }, { evenHidden: true });
  if (last === null) {
    throw new Error('The connection broke before the last key was read. Try again.');
  }
  return last.id === String(last.data.revision) ? last.data.revision : null;
}

/** Passes each event of one connection to tell, with a function that ends the connection. */
async function listen(query, headers, signal, tell, { evenHidden = false } = {}) {
  const silent = new AbortController();
  const ended = () => silent.abort();
  const hidden = () => document.hidden && !evenHidden && ended();
  signal.addEventListener('abort', ended);
  document.addEventListener('visibilitychange', hidden);
  let timer = setTimeout(ended, SILENCE_MILLIS_MAX);
  try {
    const response = await ask('GET', 'watch', { query, headers, signal: silent.signal, patient: true });
    const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
    const lines = new Lines((event) => {
      if (event.name === 'error') {
        throw Object.assign(new Error(sentence(event.data.error)), { code: event.data.code, details: event.data });
      }
      tell(event, ended);
    });
    for (let part = await reader.read(); !part.done; part = await reader.read()) {
      clearTimeout(timer);
      timer = setTimeout(ended, SILENCE_MILLIS_MAX);
      lines.add(part.value);
    }
  } catch (fault) {
    if (!isLeft(fault) || signal.aborted) {
      throw fault;
    }
  } finally {
    clearTimeout(timer);
    signal.removeEventListener('abort', ended);
    document.removeEventListener('visibilitychange', hidden);
    silent.abort();
  }
}

/**
 * Parses server-sent events from text that arrives in parts (HTML Living Standard, section 9.2).
 */
class Lines {
  #tell;
  #rest = '';
  #event = {};

  constructor(tell) {
    this.#tell = tell;
  }

  add(text) {
    const lines = text.split('\n');
    lines[0] = this.#rest + lines[0];
    this.#rest = lines.pop();
    for (const line of lines) {
      this.#line(line);
    }
  }

  #line(line) {
    if (line === '') {
      const { event, id, data } = this.#event;
      this.#event = {};
      this.#tell({ name: event, id, data: parseJson(data) });
      return;
    }
    const colon = line.indexOf(': ');
    this.#event[line.slice(0, colon)] = line.slice(colon + 2);
  }
}
