// The page that creates a key.

import { field } from './dialogs.js';
import { el, linkTo, refill } from './dom.js';
import { editor } from './editor.js';
import { trail } from './keys.js';
import { fromField, toField } from './names.js';

/** Fills the page and returns its title. */
export function newKeyPage(main, parameters) {
  const prefix = parameters.get('prefix') ?? '';
  const name = field({
    name: 'key', label: 'Key', value: toField(parameters.get('key') ?? prefix), required: true,
    hint: 'Any text. What stands before a slash is shown as a folder.',
  });
  const key = () => fromField(name.querySelector('input').value);
  refill(main,
    trail(prefix), el('div', { class: 'head' }, el('h1', {}, 'New key')),
    editor({
      entry: null,
      name: key,
      before: name,
      saved: () => location.replace(linkTo('key', { key: key() })),
      dropped: () => history.back(),
    }));
  return 'New key';
}
