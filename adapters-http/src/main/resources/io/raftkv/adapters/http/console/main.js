// Starts the console: handles the sign-in and switches between pages.

import { accessPage } from './access.js';
import { accountPage } from './account.js';
import { acceptStale, isLeft, whenever } from './api.js';
import { confirm, news, tell } from './dialogs.js';
import { button, el, icon, linkTo, refill } from './dom.js';
import { many } from './format.js';
import { importPage } from './import.js';
import { keyPage } from './key.js';
import { keysPage } from './keys.js';
import { leasePage, leasesPage } from './leases.js';
import { locksPage } from './locks.js';
import { fromQuery } from './names.js';
import { newKeyPage } from './new-key.js';
import { overviewPage } from './overview.js';
import { deletePlan, plansOfUser } from './plans.js';
import { wait } from './poll.js';
import { current, forget, resume, ROLE_CHANGED, signOut } from './session.js';
import { signInAgain, signInPage } from './sign-in.js';
import { topPage } from './top.js';
import { undoPage } from './undo.js';
import { isUnsaved, mayLeave } from './unsaved.js';
import { usagePage } from './usage.js';
import { watchPage } from './watch.js';

/**
 * The pages by their names in the address: the function that fills the page, and its menu entry.
 */
const PAGES = {
  overview: { make: overviewPage, under: 'overview' },
  keys: { make: keysPage, under: 'keys' },
  key: { make: keyPage, under: 'keys' },
  'new-key': { make: newKeyPage, under: 'keys' },
  import: { make: importPage, under: 'keys' },
  undo: { make: undoPage, under: 'undo' },
  usage: { make: usagePage, under: 'usage' },
  leases: { make: leasesPage, under: 'leases' },
  lease: { make: leasePage, under: 'leases' },
  locks: { make: locksPage, under: 'locks' },
  watch: { make: watchPage, under: 'watch' },
  top: { make: topPage, under: 'top' },
  access: { make: accessPage, under: 'access' },
  account: { make: accountPage, under: 'account' },
};

const MENU = [
  ['overview', 'Overview'], ['keys', 'Keys'], ['undo', 'Changes'], ['usage', 'Sizes'], ['leases', 'Leases'],
  ['locks', 'Locks'], ['watch', 'Watch'], ['top', 'Load'], ['access', 'Access'],
];
const THEMES = ['light', 'dark'];
const RETRY_MILLIS = 2_000;

const main = el('main', { id: 'main', tabindex: -1 });
const menu = el('nav', { 'aria-label': 'Pages' },
  MENU.map(([page, words]) => el('a', { href: linkTo(page), 'data-page': page }, icon(page), words)));
const whose = el('div', { class: 'whose' });
const lost = el('p', { class: 'lost', role: 'status' });
const stale = el('p', { class: 'lost', role: 'status' });

let leave = new AbortController();

/** The address of the current page. */
let shown = '';
let asking = false;

/** Shows who is signed in. */
function greet() {
  refill(whose,
    button('Theme', turnTheme, { look: 'plain', symbol: 'theme', title: 'Light or dark' }),
    current().open
      ? el('span', { class: 'quiet' }, 'No sign-in needed')
      : [
          el('a', { href: linkTo('account'), 'data-page': 'account', title: 'Your account' },
            icon('account'), el('span', {}, current().user.username, el('small', {}, current().role))),
          button('Sign out', leaveForGood, { look: 'plain', symbol: 'leave' }),
        ]);
}

function shell() {
  greet();
  refill(document.body,
    button('Skip to the page', () => main.focus(), { look: 'skip' }),
    el('header', { class: 'side' },
      el('a', { class: 'brand', href: linkTo('overview') },
        el('img', { src: 'ui/icon.svg', alt: '', width: 24, height: 24 }), 'RaftKV'),
      menu, whose),
    el('div', { class: 'banners' }, lost, stale), main, news);
}

/** Opens the page in the address, or restores the address if the user wants to stay. */
async function move() {
  if (current() === null || asking) {
    return; // wait for the answer to the open question
  }
  asking = true;
  const goes = await mayLeave();
  asking = false;
  if (goes) {
    turn();
  } else {
    history.pushState(null, '', shown);
  }
}

/** Shows the page in the address. */
function turn() {
  leave.abort();
  leave = new AbortController();
  shown = location.href;
  const { signal } = leave;
  const [name, query = ''] = location.hash.replace(/^#\/?/, '').split(/\?(.*)/);
  const page = PAGES[name] ?? PAGES.overview;
  for (const link of document.querySelectorAll('[data-page]')) {
    if (link.dataset.page === page.under) {
      link.setAttribute('aria-current', 'page');
    } else {
      link.removeAttribute('aria-current');
    }
  }
  refill(main);
  try {
    const title = page.make(main, fromQuery(query), signal);
    document.title = `${title.toWellFormed()} · RaftKV`;
  } catch (fault) {
    tell(fault.message, { fault: true });
  }
  const heading = main.querySelector('h1');
  if (!main.contains(document.activeElement) && heading) {
    heading.tabIndex = -1;
    heading.focus({ preventScroll: true });
  }
  scrollTo(0, 0);
}

async function start() {
  while (true) {
    try {
      if (await resume()) {
        enter();
      } else {
        askWho();
      }
      return;
    } catch (fault) {
      refill(document.body, el('main', { class: 'alone' },
        el('h1', {}, 'Waiting for the server'), el('p', {}, fault.message)));
      await wait(RETRY_MILLIS, new AbortController().signal);
    }
  }
}

function enter() {
  shell();
  turn();
}

/** Shows the sign-in page, and then the requested page. */
function askWho() {
  leave.abort();
  document.title = 'Sign in · RaftKV';
  refill(document.body, signInPage(enter), news);
  document.querySelector('input').focus();
}

/** Deletes the user's unfinished reverts, which have old values, if the user agrees. Returns whether none is left. */
async function discardReverts() {
  const plans = await plansOfUser().catch(() => []); // a browser without a database has none
  return plans.length === 0 || confirm({
    title: `Discard ${many(plans.length, 'unfinished revert')}?`,
    text: 'Signing out deletes their old values from this browser, and the store may no longer have them. '
      + 'To finish a revert first, open Changes.',
    yes: 'Discard and sign out',
    danger: true,
    act: () => Promise.all(plans.map(deletePlan)),
  });
}

async function leaveForGood() {
  if (!await mayLeave() || !await discardReverts()) {
    return;
  }
  leave.abort();
  refill(news); // the messages name keys, and offer to undo the user's changes
  try {
    await signOut();
  } catch (fault) {
    tell(`You are signed out here, but the server could not be told: ${fault.message}`, { fault: true });
  }
  askWho();
}

function turnTheme() {
  const root = document.documentElement;
  const shown = root.dataset.theme ?? (matchMedia('(prefers-color-scheme: dark)').matches ? 'dark' : 'light');
  const next = THEMES[1 - THEMES.indexOf(shown)];
  root.dataset.theme = next;
  localStorage.setItem('raftkv.theme', next);
}

whenever({
  signedOut() {
    if (current() === null) {
      return false;
    }
    forget();
    if (!isUnsaved()) {
      leave.abort(); // the page is created again after the sign-in
    }
    signInAgain(() => {
      greet();
      if (!isUnsaved() || location.href !== shown) {
        move();
      }
    });
    return true;
  },
  reachable(isSo) {
    refill(lost, isSo ? null : 'The server does not answer. What you see may be old; asking again…');
  },
  standby(isSo, showsStale) {
    const show = () => {
      acceptStale();
      move();
    };
    refill(stale, isSo && 'This cluster is a standby, or demoted. Its keys may be old. ',
      isSo && !showsStale && button('Show them anyway', show));
  },
});

addEventListener('hashchange', move);

addEventListener(ROLE_CHANGED, () => {
  greet();
  turn();
});

addEventListener('keydown', (event) => {
  const typing = event.target.closest('input, textarea, select, dialog');
  if (event.key === '/' && !typing && !event.ctrlKey && !event.metaKey && current() !== null) {
    event.preventDefault();
    const search = main.querySelector('input[type=search]');
    if (search) {
      search.focus();
    } else {
      location.hash = linkTo('keys', { search: '' });
    }
  }
});

addEventListener('unhandledrejection', ({ reason }) => {
  if (!isLeft(reason)) {
    tell(reason.message, { fault: true });
  }
});

start();
