// The page: receives each new state, and shows the chosen group, with what matters most in an incident first.

import { buttonsOf, showCommands, showOutcome } from './acts.js';
import { showText, wireDialog } from './ask.js';
import { byId, say, set } from './dom.js';
import { showEvents, wireEvents } from './events.js';
import { showFindings, showHead, showUnknownHead } from './group.js';
import { choose, remember, showGroups, wireGroups } from './groups.js';
import { fit, showNodes } from './nodes.js';
import { showTraffic, wirePlots } from './plots.js';
import { reportOf, unknownReportOf } from './report.js';
import { forgetRows, showRows, wireRows } from './rows.js';
import { base } from './server.js';
import { follow } from './stream.js';
import { showTables } from './tables.js';
import { clock, isKnown, leaderOf, plain, state, time, unknown } from './words.js';

const zone = new Intl.DateTimeFormat('en-GB', { timeZoneName: 'short' }).formatToParts(new Date())
  .find(part => part.type === 'timeZoneName').value;

// Not a file, because the page needs this icon just when its server is gone.
const unknownIcon = `data:image/svg+xml,${encodeURIComponent(`
  <svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 32 32">
    <path d="M11 2h10l9 9v10l-9 9H11l-9-9V11z" fill="#c62f26"/>
    <path d="M11 12a5 5 0 1 1 7 4.6q-2 .9-2 2.4" fill="none" stroke="#fff" stroke-width="3.5" stroke-linecap="round"/>
    <circle cx="16" cy="25" r="2.2" fill="#fff"/>
  </svg>`.trim())}`;

let data = null;
let heardAt = 0;
let chosen = null;
let isHeld = false;

// Null while updates arrive, otherwise {why, needsSignIn}.
let lost = null;

function hear(next) {
  // A paused page that has been lost has no state worth keeping.
  if (isHeld && lost === null && data !== null) return;
  data = next;
  heardAt = Date.now();
  lost = null;
  show();
}

function tick(nowLost) {
  if (nowLost === null) {
    if (data !== null) showAge();
    return;
  }

  lost = nowLost;
  if (lost.needsSignIn) forgetRows();
  show();
}

/** The last state. Without updates, its groups are marked as outdated. */
function known() {
  if (lost === null) return data;
  return { ...data, groups: (data?.groups ?? []).map(group => ({ ...group, isOutdated: true })) };
}

function show() {
  const now = known();
  chosen = choose(now.groups, location.hash, chosen?.id) ?? null;
  if (chosen !== null) remember(chosen);
  const hasDetails = chosen !== null && !lost?.needsSignIn;
  showGroups(hasDetails ? now.groups : [], chosen);
  byId('empty').hidden = chosen !== null || lost !== null;
  byId('head').hidden = chosen === null && lost === null;
  byId('group').hidden = !hasDetails;
  byId('copy').disabled = !hasDetails;
  showConnection();
  if (lost !== null) {
    showUnknownHead(chosen, verdictOfLost());
    showUnknownOutside(chosen);
  } else {
    if (chosen !== null) showHead(now, chosen);
    showOutside(chosen, now.groups.filter(group => group !== chosen && state(group).level !== 'good').length);
  }

  if (!hasDetails) return;
  showFindings(chosen);
  showNodes(chosen, node => buttonsOf(now, chosen, node));
  showCommands(now, chosen);
  showOutcome(chosen);
  showTables(chosen);
  showRows(now, chosen);
  showEvents(now, chosen);
  showTraffic(now, chosen);
}

function verdictOfLost() {
  if (lost.needsSignIn) return `${lost.why} Until then, this page knows nothing about the group.`;
  return 'This page has lost its server, and knows nothing about the group. '
    + 'The other nodes may be working: open the dashboard of another one, or run akkaraft explain.';
}

// The status outside the page: the title and icon of its tab, and announcements for screen readers.
function showOutside(group, others) {
  const { level, word } = group === null ? { level: 'good', word: 'No group' } : state(group);
  set(byId('icon'), 'href', `${base}/${level === 'good' && others === 0 ? 'icon' : 'icon-trouble'}.svg`);
  const more = others === 0 ? '' : `, and ${others} more unhealthy`;
  document.title = `${isHeld ? '(Paused) ' : ''}${word}${suffixOf(group)}${more}`;
  announce([`${word}${suffixOf(group)}${more}.`, ...group === null ? [] : who(group)].join(' '));
}

function showUnknownOutside(group) {
  set(byId('icon'), 'href', unknownIcon);
  document.title = `${unknown.word}${suffixOf(group)}`;
  announce(`${unknown.word}. Not receiving updates. ${lost.why}`);
}

const suffixOf = group => group === null ? '' : `: ${plain(group.id)}`;

function who(group) {
  const silent = group.nodes.filter(node => !node.answers).map(node => plain(node.node));
  return [
    `${leaderOf(group)}.`,
    ...silent.length > 0 && isKnown(group) ? [`Unreachable: ${silent.join(', ')}.`] : [],
  ];
}

/** Announces only changes: a screen reader ignores the same text again. */
const announce = words => say(byId('said'), words);

function showConnection() {
  byId('broken').hidden = lost === null || lost.needsSignIn;
  byId('sign-in').hidden = !lost?.needsSignIn;
  byId('outdated').hidden = lost === null;
  set(byId('group'), 'data-outdated', lost !== null);
  if (lost !== null) {
    const age = data && `Last update at ${clock(heardAt)}, ${ageNow()} ago.`;
    say(byId('broken'), ['Not receiving updates.', lost.why, age, 'Retrying.'].filter(Boolean).join(' '));
    say(byId('outdated'), `Everything below is as of ${clock(heardAt)}, and may no longer be true.`);
  }
  showAge();
}

const ageNow = () => time(Math.max(1, Math.round((Date.now() - heardAt) / 1000)) * 1000);

function showAge() {
  if (lost !== null) say(byId('stream'), data === null ? 'Not connected' : `Disconnected at ${clock(heardAt)}`);
  else if (isHeld) say(byId('stream'), `Paused at ${clock(heardAt)}, ${ageNow()} ago`);
  else say(byId('stream'), `Live, ${clock(heardAt)} ${zone}`);
}

async function copy() {
  const report = lost === null ? reportOf(data, chosen) : unknownReportOf(data, chosen, verdictOfLost());
  try {
    await navigator.clipboard.writeText(report);
    say(byId('copy'), 'Copied');
    setTimeout(() => say(byId('copy'), 'Copy as text'), 2000);
  } catch {
    // Browsers give pages the clipboard only over HTTPS and on localhost.
    showText('Report', 'Press Ctrl+C or Cmd+C to copy it.', report);
  }
}

byId('copy').addEventListener('click', copy);
byId('hold').addEventListener('click', () => {
  isHeld = !isHeld;
  set(byId('hold'), 'aria-pressed', isHeld ? 'true' : 'false');
  if (data !== null) show();
});
// The application answers a request for the page with its own way to sign in.
byId('sign-in').addEventListener('click', () => location.reload());
window.addEventListener('resize', fit);
window.addEventListener('hashchange', () => data && show());
wireDialog();
wireEvents();
wireGroups();
wirePlots();
wireRows();
follow(hear, tick);
