// Shows the differences between two values.

import { asJson, asText, equal } from './bytes.js';
import { el } from './dom.js';
import { bytes as size } from './format.js';

/** The largest number of line pairs to compare. Larger differences are shown as one block. */
const PAIRS_MAX = 4_000_000;

/** The number of unchanged lines to show before and after each change. */
const AROUND = 3;

/** Returns an element that shows the differences between the old and the new bytes. Absent ones are null. */
export function difference(old, now) {
  if (old === null || now === null) {
    const text = asText(old ?? now);
    const shown = text ? text.split('\n') : [`(${size((old ?? now).length)})`];
    return block(shown.map((line) => ({ kind: old === null ? 'ins' : 'del', text: line })));
  }
  if (equal(old, now)) {
    return el('p', { class: 'empty' }, 'The two are the same.');
  }
  const [before, after] = [asText(old), asText(now)];
  if (before === null || after === null) {
    return el('p', { class: 'empty' }, `They differ, and are not both text: ${size(old.length)} became ${size(now.length)}.`);
  }
  const laidOut = [asJson(before), asJson(after)];
  const [from, to] = laidOut.includes(null) || laidOut[0] === laidOut[1] ? [before, after] : laidOut;
  return block(near(compare(from.split('\n'), to.split('\n'))));
}

function block(lines) {
  return el('div', { class: 'diff', tabindex: 0, role: 'group', 'aria-label': 'Differences' },
    lines.map(({ kind, text }) => el(kind, {}, text === '' ? ' ' : text)));
}

/**
 * Returns lines as {kind, text}. The kind is the element: del for removed, ins for added and span
 * for unchanged lines.
 */
function compare(old, now) {
  let start = 0;
  while (start < old.length && start < now.length && old[start] === now[start]) {
    start += 1;
  }
  let end = 0;
  while (end < old.length - start && end < now.length - start && old.at(-1 - end) === now.at(-1 - end)) {
    end += 1;
  }
  return [
    ...old.slice(0, start).map(same),
    ...middle(old.slice(start, old.length - end), now.slice(start, now.length - end)),
    ...old.slice(old.length - end).map(same),
  ];
}

function same(text) {
  return { kind: 'span', text };
}

/** Compares lines by their longest common subsequence. */
function middle(old, now) {
  const gone = (text) => ({ kind: 'del', text });
  const come = (text) => ({ kind: 'ins', text });
  if (old.length * now.length > PAIRS_MAX) {
    return [...old.map(gone), ...now.map(come)];
  }
  const width = now.length + 1;
  const longest = new Uint32Array((old.length + 1) * width);
  for (let i = old.length - 1; i >= 0; i--) {
    for (let j = now.length - 1; j >= 0; j--) {
      longest[i * width + j] = old[i] === now[j]
        ? longest[(i + 1) * width + j + 1] + 1
        : Math.max(longest[(i + 1) * width + j], longest[i * width + j + 1]);
    }
  }
  const lines = [];
  let [i, j] = [0, 0];
  while (i < old.length && j < now.length) {
    if (old[i] === now[j]) {
      lines.push(same(old[i]));
      i += 1;
      j += 1;
    } else if (longest[(i + 1) * width + j] >= longest[i * width + j + 1]) {
      lines.push(gone(old[i]));
      i += 1;
    } else {
      lines.push(come(now[j]));
      j += 1;
    }
  }
  return [...lines, ...old.slice(i).map(gone), ...now.slice(j).map(come)];
}

/** Leaves out unchanged lines that are far from any change. */
function near(lines) {
  const kept = new Set();
  lines.forEach(({ kind }, i) => {
    if (kind !== 'span') {
      for (let at = i - AROUND; at <= i + AROUND; at++) {
        kept.add(at);
      }
    }
  });
  return lines.flatMap((line, i) => {
    if (kept.has(i)) {
      return [line];
    }
    return kept.has(i - 1) || i === 0 ? [{ kind: 'span', text: '⋯' }] : [];
  });
}
