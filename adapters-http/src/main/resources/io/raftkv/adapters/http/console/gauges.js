// Charts of this node's speed and load.

import { ask } from './api.js';
import { Spark } from './chart.js';
import { el, refill } from './dom.js';
import { bytes, latency, percent, rate } from './format.js';
import { between, sample } from './metrics.js';
import { every } from './poll.js';

const PAUSE_MILLIS = 2_000;

/** The number of samples over which the figures are computed, to smooth them. */
const SAMPLES = 5;

/** Returns the section with the charts, which are updated until the signal aborts. */
export function gauges(signal) {
  const sparks = {
    reads: new Spark('Reads a second', rate, { least: 10 }),
    readHigh: new Spark('Read latency, P99', latency, { least: 0.001 }),
    writes: new Spark('Writes a second', rate, { least: 10 }),
    writeHigh: new Spark('Write latency, P99', latency, { least: 0.01 }),
    syncHigh: new Spark('Sync to disk, P99', latency, { least: 0.01 }),
    failures: new Spark('Failures a second', rate, { least: 1, hint: 'What the store refused, or could not say the outcome of' }),
    cached: new Spark('Reads from the cache', percent, { least: 1 }),
    heap: new Spark('Heap in use', bytes, { least: 1 << 20 }),
  };
  const content = el('div', { class: 'sparks' }, Object.values(sparks).map((spark) => spark.node));
  const samples = [];
  let shut = false;
  every(PAUSE_MILLIS, signal, async () => {
    if (shut) {
      return;
    }
    try {
      const response = await ask('GET', 'metrics', { signal });
      samples.push(sample(await response.text(), performance.now()));
    } catch (fault) {
      shut = fault.status >= 400 && fault.status < 500;
      if (shut) {
        const reasons = {
          403: 'The metrics are about the whole store, so you may not read them.',
          404: 'This server keeps no metrics. It does with observability.metrics_enabled.',
        };
        refill(content, el('p', { class: 'empty' }, reasons[fault.status] ?? fault.message));
      }
      throw fault;
    }
    if (samples.length > 1) {
      show(sparks, between(samples[0], samples.at(-1)));
    }
    if (samples.length >= SAMPLES) {
      samples.shift();
    }
  });
  return el('section', { 'aria-labelledby': 'gauges' },
    el('h2', { id: 'gauges' }, 'This node, in the last two minutes'), content);
}

function show(sparks, now) {
  for (const [name, spark] of Object.entries(sparks)) {
    spark.show(now[name], beside(name, now));
  }
}

function beside(name, now) {
  if (name === 'readHigh' && now.readMedian !== null) {
    return `P50 ${latency(now.readMedian)}`;
  }
  return name === 'writeHigh' && now.writeMedian !== null ? `P50 ${latency(now.writeMedian)}` : '';
}
