// Dialogs that ask questions, and messages about results.

import { button, el, refill } from './dom.js';
import { count, many } from './format.js';

const NEWS_MILLIS = 6_000;
const OFFER_MILLIS = 15_000;

/** The most messages that are shown at once, besides faults. */
const NEWS_MAX = 3;

/** The number of fields created so far, from which each field gets a unique id. */
let made = 0;

/** The element that shows messages. Screen readers read them aloud. */
export const news = el('div', { class: 'news', role: 'status', 'aria-live': 'polite' });

/** Shows a message, which disappears by itself unless it reports a fault. An offer is a link or a button. */
export function tell(words, { fault = false, offer = false } = {}) {
  const item = el('p', { class: fault ? 'news-item bad' : 'news-item' }, words, offer,
    button('Dismiss', () => item.remove(), { look: 'plain' }));
  news.append(item);
  [...news.querySelectorAll('.news-item:not(.bad)')].slice(0, -NEWS_MAX).forEach((old) => old.remove());
  if (offer) {
    offer.addEventListener('click', () => item.remove());
  }
  if (!fault) {
    setTimeout(() => item.remove(), offer ? OFFER_MILLIS : NEWS_MILLIS);
  }
}

/** Runs a step and shows a message if it fails. */
export async function attempt(step) {
  try {
    return await step();
  } catch (fault) {
    tell(fault.message, { fault: true });
    return undefined;
  }
}

/** Works as attempt, and disables the pressed button meanwhile. */
export async function busy(pressed, step) {
  pressed.disabled = true;
  await attempt(step);
  pressed.disabled = false;
}

/**
 * Opens a dialog. The messages move into the dialog, because elements outside a modal dialog cannot
 * be used.
 *
 * @param close called when the dialog closes, for whatever reason
 */
export function open(title, close, ...content) {
  const dialog = el('dialog', { 'aria-label': title, close: () => {
    dialog.remove();
    ([...document.querySelectorAll('dialog')].at(-1) ?? document.body).append(news);
    close();
  } }, el('h2', {}, title), ...content);
  document.body.append(dialog);
  dialog.showModal();
  dialog.append(news);
  return dialog;
}

/**
 * Returns a form field with its label. The type is an input's type, "select" with choices, or
 * "lines".
 */
export function field({ name, label, type = 'text', choices = [], hint = null, value = '', ...more }) {
  made += 1;
  const id = `field-${made}`;
  const shared = { id, name, 'aria-describedby': hint && `${id}-hint`, ...more };
  let input;
  if (type === 'select') {
    input = el('select', shared,
      choices.map(([choice, words]) => el('option', { value: choice, selected: choice === value }, words)));
  } else if (type === 'lines') {
    input = el('textarea', { rows: 3, ...shared, value });
  } else {
    input = el('input', { type, autocomplete: 'off', spellcheck: 'false', ...shared, value });
  }
  return el('div', { class: 'field' },
    el('label', { for: id }, label), input, hint && el('p', { class: 'hint', id: `${id}-hint` }, hint));
}

/** Returns the values of a form's fields by their names. FormData would change the names of binary keys. */
export function valuesOf(form) {
  return Object.fromEntries([...form.querySelectorAll('[name]')].map(({ name, value }) => [name, value]));
}

/**
 * Asks a question in a dialog, and passes the values of its fields to act. If act fails, the dialog
 * shows the fault and keeps the values. Resolves to whether act succeeded, even if the dialog was
 * closed in the meantime.
 *
 * An act that is stoppable also gets {signal, report}. Closing the dialog aborts the signal, and
 * report(done, total) shows the progress. While any other act runs, the dialog offers no "Cancel".
 *
 * @param fields each the description of a field, or an element, or false
 */
export function confirm({ title, text = null, fields = [], yes, danger = false, stoppable = false, act = () => {} }) {
  return new Promise((answered) => {
    const fault = el('p', { class: 'fault', role: 'alert' });
    const go = el('button', { class: danger ? 'button danger' : 'button main' }, yes);
    const cancel = button('Cancel', () => dialog.close());
    const closing = new AbortController();
    const progress = el('div', { role: 'status' });
    const report = (done, total) => refill(progress,
      el('progress', { value: done, max: total, 'aria-label': 'Progress' }), `${count(done)} of ${many(total, 'key')}`);
    const form = el('form', { submit },
      text && el('p', {}, text), fields.map((each) => (!each || each instanceof Node ? each : field(each))), progress, fault,
      el('div', { class: 'actions' }, cancel, go));
    const dialog = open(title, () => {
      closing.abort();
      if (!go.disabled) {
        answered(false);
      }
    }, form);

    async function submit(event) {
      event.preventDefault();
      go.disabled = true;
      refill(fault);
      refill(cancel, stoppable ? 'Cancel' : 'Close');
      try {
        await act(valuesOf(form), { signal: closing.signal, report });
        answered(true);
        dialog.close();
      } catch (refused) {
        if (dialog.open) {
          refill(fault, refused.message);
        } else {
          tell(refused.message, { fault: true });
          answered(false);
        }
      } finally {
        go.disabled = false;
        refill(cancel, 'Cancel');
      }
    }
  });
}

/** Shows something in a dialog until the user closes it. */
export function show(title, ...content) {
  const dialog = open(title, () => {}, ...content,
    el('div', { class: 'actions' }, button('Done', () => dialog.close(), { look: 'main' })));
}

/** Returns a button that copies the current result of text() to the clipboard. */
export function copier(words, text) {
  return button(words, async () => {
    try {
      await navigator.clipboard.writeText(text());
      tell('Copied.');
    } catch {
      tell('The browser does not let the console copy here. Select the text and copy it.', { fault: true });
    }
  });
}
