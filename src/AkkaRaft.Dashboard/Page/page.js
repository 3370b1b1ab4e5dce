// The page: receives each new state, and shows the chosen group, with what matters most in an incident first.

import { buttonsOf, showCommands } from './acts.js';
import { showText, wireDialog } from './ask.js';
import { byId, say, set } from './dom.js';
import { showEvents, wireEvents } from './events.js';
import { showFindings, showHead } from './group.js';
import { choose, showGroups, wireGroups } from './groups.js';
import { fit, showNodes } from './nodes.js';
import { showTraffic, wirePlots } from './plots.js';
import { reportOf } from './report.js';
import { showRows, wireRows } from './rows.js';
import { follow } from './stream.js';
import { showTables } from './tables.js';
import { clock, isKnown, leaderOf, plain, state, time } from './words.js';

const base = document.documentElement.dataset.base;
const zone = new Intl.DateTimeFormat('en-GB', { timeZoneName: 'short' }).formatToParts(new Date())
  .find(part => part.type === 'timeZoneName').value;

let data = null;
let heardAt = 0;
let chosen = null;
let isHeld = false;

function hear(next) {
  if (isHeld) return;
  data = next;
  heardAt = Date.now();
  show();
  showAge(null);
}

function show() {
  chosen = choose(data.groups, location.hash, chosen?.id) ?? null;
  showGroups(data.groups, chosen);
  byId('empty').hidden = chosen !== null;
  byId('group').hidden = chosen === null;
  byId('copy').disabled = chosen === null;
  showOutside(chosen, data.groups.filter(group => group !== chosen && state(group).level !== 'good').length);
  if (chosen === null) return;
  showHead(data, chosen);
  showFindings(chosen);
  showNodes(chosen, node => buttonsOf(data, chosen, node));
  showCommands(data, chosen);
  showTables(chosen);
  showRows(data, chosen);
  showEvents(data, chosen);
  showTraffic(data, chosen);
}

// The status outside the page: the title and icon of its tab, and announcements for screen readers.
function showOutside(group, others) {
  const { level, word } = group === null ? { level: 'good', word: 'No group' } : state(group);
  set(byId('icon'), 'href', `${base}/${level === 'good' && others === 0 ? 'icon' : 'icon-trouble'}.svg`);
  const name = group === null ? '' : `: ${plain(group.id)}`;
  const more = others === 0 ? '' : `, and ${others} more unhealthy`;
  document.title = `${word}${name}${more}`;
  announce([`${word}${name}${more}.`, ...group === null ? [] : who(group)].join(' '));
}

function who(group) {
  const silent = group.nodes.filter(node => !node.answers).map(node => plain(node.node));
  return [
    `${leaderOf(group)}.`,
    ...silent.length > 0 && isKnown(group) ? [`Unreachable: ${silent.join(', ')}.`] : [],
  ];
}

/** Announces only changes: a screen reader ignores the same text again. */
const announce = words => say(byId('said'), words);

function tick(lost) {
  const broken = byId('broken');
  broken.hidden = lost === null;
  if (lost !== null) {
    const age = data && `Last update at ${clock(heardAt)}, ${ageNow()} ago.`;
    say(broken, ['Not receiving updates.', lost.why, age, 'Retrying.'].filter(Boolean).join(' '));
    announce(`Not receiving updates. ${lost.why}`);
  }
  if (data !== null) showAge(lost);
}

const ageNow = () => time(Math.max(1, Math.round((Date.now() - heardAt) / 1000)) * 1000);

function showAge(lost) {
  say(byId('stream'), isHeld ? `Paused at ${clock(heardAt)}, ${ageNow()} ago`
    : lost ? `Disconnected at ${clock(heardAt)}` : `Live, ${clock(heardAt)} ${zone}`);
}

async function copy() {
  const report = reportOf(data, chosen);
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
});
window.addEventListener('resize', fit);
window.addEventListener('hashchange', () => data && show());
wireDialog();
wireEvents();
wireGroups();
wirePlots();
wireRows();
follow(base, hear, tick);
