// Repeats requests while the cluster chooses a leader, or their responses are lost.

const OUTAGE_MILLIS_MAX = 60_000;
const PAUSE_MILLIS = 500;

/** @typedef {{status?: number, code?: string}} Fault */

/** Returns a new idempotency key. crypto.randomUUID exists only with HTTPS. */
export function idempotencyKey() {
  return Array.from(crypto.getRandomValues(new Uint8Array(16)), (byte) => byte.toString(16).padStart(2, '0')).join('');
}

/**
 * Returns whether the server may have made a write in spite of its fault.
 * @param {Fault} fault
 */
export function isInDoubt({ status = 0, code = '' }) {
  return status < 400 || (status >= 500 && ['', 'internal', 'outcome_unknown'].includes(code));
}

/**
 * Sends a request until it has a final response, for a minute at most. A write must have an idempotency key.
 * @template T
 * @param {() => Promise<T>} send
 * @param {AbortSignal} signal ends the repetitions
 * @returns {Promise<T>}
 */
export async function patiently(send, signal) {
  const end = performance.now() + OUTAGE_MILLIS_MAX;
  for (;;) {
    try {
      return await send();
    } catch (fault) {
      const { status, code } = /** @type {Fault} */ (fault);
      const isPassing = [0, 429, 502, 503, 504].includes(status ?? -1) && !['standby', 'history_damaged'].includes(code ?? '');
      if (!isPassing || signal.aborted || performance.now() > end) {
        throw fault;
      }
      await new Promise((resolve) => setTimeout(resolve, PAUSE_MILLIS));
    }
  }
}
